/**
 * Explains why a scenario cannot run with a certain lock, for example because it needs Sentinel.
 * Planning returns an `Objection`, and throws it as an `UnfitError` if the scenario has to be
 * refused.
 */

import { UsageError } from './errors.ts';

export interface Objection {
  /** Completes a sentence that begins with the scenario's name: `needs Sentinel`. */
  readonly why: string;
  readonly hint?: string;
  /**
   * The reason for the summary of the `test` command, which names no scenario. It follows "not
   * tested:". Default: "the test", and then `why`.
   */
  readonly inShort?: string;
}

/**
 * The objection for a program whose work the test can neither prolong nor make fail, because it
 * does not call the work address.
 */
export const needsWorkAddress = (why: string): Objection => ({
  why: `${why}. Let its work call $WORK_URL/KEY`,
  inShort: 'needs work that calls $WORK_URL/KEY',
});

/** The error for a scenario that was asked for, and cannot run with this lock. */
export class UnfitError extends UsageError {
  readonly inShort: string;

  constructor(scenario: string, { why, inShort = `the test ${why}`, ...hint }: Objection) {
    super(`${scenario} ${why}`, hint);
    this.inShort = inShort;
  }
}
