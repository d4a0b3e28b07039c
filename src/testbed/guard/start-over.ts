/** Lets a guard end all runs of a command, such as `test`, and have that command begin again. */

import { BypassError, errorsIn } from '../../model/errors.ts';

export class StartOverError extends BypassError {
  /** Removes the cause of this error, or throws. It is called when all runs have ended. */
  readonly prepare: () => Promise<void>;

  constructor(message: string, prepare: () => Promise<void>) {
    super(message);
    this.prepare = prepare;
  }
}

/** Runs the command, and runs it again after each StartOverError. */
export const withStartOver = async <T>(command: () => Promise<T>): Promise<T> => {
  try {
    return await command();
  } catch (thrown) {
    // If the refusal of a guard is among the errors, it has caused the others.
    const error = errorsIn(thrown).find((one) => one instanceof BypassError) ?? thrown;
    if (!(error instanceof StartOverError)) throw error;
    await error.prepare();
    return await withStartOver(command);
  }
};
