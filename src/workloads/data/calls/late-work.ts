/**
 * Waits for work that is missing after a failover. It may only be late: a queue tries a stalled job
 * again, and a periodic task enqueues a lost one again. Nothing that an application does in a
 * shorter time shows that it has no such task.
 */

import { longestBackOffIn } from '../../../history/failover/back-off.ts';
import { WORK_LIMIT } from '../../../model/application.ts';
import { pause } from '../../../model/deadline.ts';
import { timeIn } from '../../../model/service.ts';
import type { Millis } from '../../../model/time.ts';
import type { DataBed } from './data-bed.ts';

/** Each look reads the data, and runs the user's invariants. */
const LOOK_INTERVAL: Millis = 400;
/**
 * A look also goes through all queries since the failover. It is followed by this many times as long
 * a pause, so that the other runs keep most of the test's own thread.
 */
const REST_PER_LOOK = 4;
const LONGEST_REST: Millis = 4_000;

export interface LateWork {
  /** The application may do some of its work after its reply. */
  readonly isAsync: boolean;
  readonly isDone: () => Promise<boolean>;
}

/** @returns how long it has waited in vain, or undefined if the work is done */
export const awaitLateWork = async (
  bed: DataBed,
  { isAsync, isDone }: LateWork,
): Promise<Millis | undefined> => {
  const deadline = timeIn('--job-deadline', bed.options.jobDeadline) ?? (isAsync ? WORK_LIMIT : 0);
  const limit = Math.max(bed.invariants.settle, deadline, isAsync ? longestBackOffIn(bed.run) : 0);
  const began = bed.now;
  for (;;) {
    const lookedAt = bed.now;
    if (await isDone()) return undefined;
    if (bed.since(began) > limit) return limit;
    const rest = Math.min(REST_PER_LOOK * bed.since(lookedAt), LONGEST_REST);
    await pause(Math.max(LOOK_INTERVAL, rest), bed.signal);
  }
};
