/**
 * The errors that `testLock` throws. They let a test suite tell a lock that failed from a test that
 * proved nothing and may be retried.
 */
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
 * The lock failed: two processes held it at once, it was lost, or nobody could acquire it any more.
 * Do not retry the test, because a later run that passes proves nothing.
 */
export class LockFailedError extends LockTestError {}

/**
 * The runs proved nothing, for example because the machine was too busy. The test may be retried.
 * The message begins with `Inconclusive:`, because some test runners decide by the message which
 * tests to retry.
 */
export class InconclusiveError extends LockTestError {
  constructor(message: string, runs: readonly RunResult[]) {
    super(`Inconclusive: ${message}`, runs);
  }
}
