/**
 * How long each workload waits for a takeover: if a holder's lock can end at all, another instance
 * has it within this time. The formulas differ, because each knows the lease from another source.
 */

import type { LeaseTiming } from './application.ts';
import type { CallProfile } from './stored/call-profile.ts';
import { type Millis, nanosToMillis } from './time.ts';
import { BACKOFF, BUSY_DELAY } from './tolerances.ts';

/** A correct waiter takes a free lock within this time, even if it backs off on a busy machine. */
const LONGEST_SLEEP: Millis = nanosToMillis(BACKOFF + BUSY_DELAY);

/** For a lock that takes orders. `expiry` is how long the servers may keep a dead holder's lock. */
export const patienceAfter = (expiry: Millis): Millis => expiry + LONGEST_SLEEP;

/** The wait for a takeover if no lease was measured. */
const LEAST_PATIENCE: Millis = 8_000;
/**
 * The allowance for a server that notices the end of a lease late, and for a rival that asks late.
 */
const LATE_TAKEOVER: Millis = 2_000;

/**
 * For an application. The factor 1.5 is there because a renewed lease may have been measured with
 * only two thirds left.
 */
export const patienceOf = ({ lease, interval, backOff = interval }: LeaseTiming): Millis =>
  Math.round((lease === undefined ? LEAST_PATIENCE : 1.5 * lease + LATE_TAKEOVER) + backOff);

/**
 * How long work must last to test whether the lock is renewed. When the lease ends, a queue may
 * hand the job to the busy instance again, where it waits unseen. So the work also outlasts a
 * second lease, though at most `LEAST_PATIENCE` is added for that.
 */
export const longWorkOf = (timing: LeaseTiming): Millis =>
  patienceOf(timing) + Math.round(Math.min(0.75 * (timing.lease ?? 0), LEAST_PATIENCE));

/** The time that the rival is given to notice that a lock has ended. */
export const RIVAL_DELAY: Millis = 1_500;

/** For the data: a measured time with a margin, and with time for the rival to make its call. */
export const wellPast = (time: Millis, { gap }: CallProfile): Millis =>
  Math.round(1.25 * time + RIVAL_DELAY + 2 * gap);
