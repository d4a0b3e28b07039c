/** The folder below the working directory in which commands store their runs and other files. */
export const RUNS = '.redlock-chaos';
