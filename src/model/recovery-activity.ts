/** What each instance did around a failover, in a form that is small enough to store and draw. */

import { millisToNanos, type Nanos } from './time.ts';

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

export const TIME_BEFORE_FAULT: Nanos = millisToNanos(3_000);
/** A step is a multiple of this. Shorter ones would show the pauses between a stream's requests. */
export const SHORTEST_STEP: Nanos = millisToNanos(500);
/** A quicker reply is no wait, even on a busy machine. */
export const SHORTEST_WAIT: Nanos = millisToNanos(500);
