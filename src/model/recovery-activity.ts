/** What each instance did around a failover, in a form that is small enough to store and draw. */

import { type Millis, millisToNanos, type Nanos } from './time.ts';

/** With its name and its figures, a lane of so many steps fits a terminal of 80 columns. */
export const MOST_STEPS = 48;

/**
 * The states of a lane in one step, with their words in a legend. They are no counts, because the
 * proxy records only a sample of the commands that repeat.
 */
export const ACTIVITY_STATES = {
  works: 'works',
  partly: 'works in part',
  fails: 'fails',
  waits: 'waits for a reply',
  idle: 'no work seen',
  crashes: 'crashes',
  stopped: 'held back or stopped by the test',
} as const;
export type ActivityState = keyof typeof ACTIVITY_STATES;

export interface ActivityLane {
  /** The name that it has among the instances of the result. */
  readonly instance: string;
  /** The second lane of a web service: what it does between requests, such as taking jobs. */
  readonly isBackground?: true;
  /** They follow each other without a gap, and all lanes have the same number of steps. */
  readonly periods: readonly { readonly state: ActivityState; readonly steps: number }[];
}

/** Times count from the moment at which the server was ready again, so a fault's is negative. */
export interface RecoveryActivity {
  readonly fromMillis: Millis;
  readonly stepMillis: Millis;
  readonly faultsAtMillis: readonly Millis[];
  /** Empty for a server without a replica, which is itself back at the time 0. */
  readonly promotionsAtMillis: readonly Millis[];
  readonly lanes: readonly ActivityLane[];
}

export const TIME_BEFORE_FAULT: Nanos = millisToNanos(3_000);
/** A step is a multiple of this. Shorter ones would show the pauses between a stream's requests. */
export const SHORTEST_STEP: Nanos = millisToNanos(500);
/** A quicker reply is no wait, even on a busy machine. */
export const SHORTEST_WAIT: Nanos = millisToNanos(500);
