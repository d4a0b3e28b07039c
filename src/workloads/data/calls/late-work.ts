/**
 * Waits for work that is missing after a failover. It may only be late: a queue tries a stalled job
 * again, and a periodic task enqueues a lost one again. Nothing that an application does in a
 * shorter time shows that it has no such task.
 */

import { longestBackOffIn } from '../../../history/failover/back-off.ts';
import { WORK_LIMIT } from '../../../model/application.ts';
import { timeIn } from '../../../model/service.ts';
import type { Millis } from '../../../model/time.ts';
import type { DataBed } from './data-bed.ts';

/** Each look reads the data, and runs the user's invariants. */
const LOOK_INTERVAL: Millis = 400;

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
  return (await bed.until(isDone, limit, LOOK_INTERVAL)) ? undefined : limit;
};
