/** What each planner of a fault returns. */

import type { DataCase } from './plan-data.ts';

export interface FaultPlan {
  /** The trials that the fault needs for an answer. There are none if it does not apply. */
  readonly cases: readonly DataCase[];
  /**
   * Why the fault is not tried. If the plan has cases all the same, they count as trials without an
   * answer.
   */
  readonly skipped?: string;
  /** The skipped fault has nothing to test. */
  readonly isMoot?: true;
  /** Why the fault is left out on one server, although another gets it. */
  readonly untried?: string;
  /** How many places do not get the fault, because there are too many. */
  readonly leftOut?: number;
  /** See `LOCK_LOSING_FAULTS`. */
  readonly isMain?: boolean;
}
