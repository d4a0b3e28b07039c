/** How a test of a lock fails, as a test suite tells the cases apart. */
import type { RunResult } from '../../model/verdict.ts';

abstract class LockTestError extends Error {
  /** All runs of the test, including the ones that passed. */
  readonly runs: readonly RunResult[];

  constructor(message: string, runs: readonly RunResult[]) {
    super(message);
    this.name = new.target.name;
    this.runs = runs;
  }
}

/**
 * The lock failed: two were inside at once, it was lost, or nobody got it any more. Do not repeat
 * the test: a later run that passes proves nothing.
 */
export class LockFailedError extends LockTestError {}

/**
 * The runs proved nothing, for example because the machine was too busy. The test may be repeated.
 * The message begins with `Inconclusive:`, since some test runners choose by the message what they
 * repeat.
 */
export class InconclusiveError extends LockTestError {
  constructor(message: string, runs: readonly RunResult[]) {
    super(`Inconclusive: ${message}`, runs);
  }
}
