/** The folder below the working directory that has everything that a command keeps. */
export const RUNS = '.redlock-chaos';
