/** The reason why a scenario cannot run with a lock. */

import { UsageError } from './errors.ts';

export interface Objection {
  /** Follows the scenario's name: `needs Sentinel`. */
  readonly why: string;
  readonly hint?: string;
  /**
   * Follows "not tested:" in the answer of `test`, which names no scenario. Default: "the test",
   * and then `why`.
   */
  readonly inShort?: string;
}

/** For a program whose work the test can neither prolong nor make fail. */
export const needsWorkAddress = (why: string): Objection => ({
  why: `${why}. Let its work call $WORK_URL/KEY`,
  inShort: 'needs work that calls $WORK_URL/KEY',
});

export class UnfitError extends UsageError {
  readonly inShort: string;

  constructor(scenario: string, { why, inShort = `the test ${why}`, ...hint }: Objection) {
    super(`${scenario} ${why}`, hint);
    this.inShort = inShort;
  }
}
