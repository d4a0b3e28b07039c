/**
 * Waits for work that is missing after a failover. It may only be late: a queue tries a stalled job
 * again, and an outbox enqueues a lost one again. What the instances are seen to do decides how
 * long that is worth waiting for.
 */

import { usesRows } from '../../../history/call-queries.ts';
import { WORK_LIMIT } from '../../../model/application.ts';
import { timeIn } from '../../../model/service.ts';
import type { Millis } from '../../../model/time.ts';
import type { DataBed } from './data-bed.ts';

/** If no instance asks the database anything for this long, none seems to look for lost work. */
const SHORTEST_WATCH: Millis = 20_000;
/** Each look reads the data, and runs the user's invariants. */
const LOOK_INTERVAL: Millis = 400;

export interface LateWork {
  /** The application does some of its work after its reply. */
  readonly isAsync: boolean;
  /** Whether a server may still have the job, or an idle instance is known to poll the database. */
  readonly mayBeResumed: () => boolean | Promise<boolean>;
  readonly isDone: () => Promise<boolean>;
}

/** @returns how long it has waited in vain, or undefined if the work is done */
export const awaitLateWork = async (
  bed: DataBed,
  { isAsync, mayBeResumed, isDone }: LateWork,
): Promise<Millis | undefined> => {
  const began = bed.now;
  const { settle } = bed.invariants;
  const statedDeadline = timeIn('--job-deadline', bed.options.jobDeadline);
  const currentLimit = async (): Promise<Millis> => {
    if (statedDeadline !== undefined || !isAsync) return statedDeadline ?? 0;
    const hasAskedDatabase = bed.queriesOf(bed.instances, began).some(usesRows);
    return hasAskedDatabase || (await mayBeResumed()) ? WORK_LIMIT : SHORTEST_WATCH;
  };

  let waitedInVain: Millis | undefined;
  const isDecided = async (): Promise<boolean> => {
    const waited = bed.since(began);
    if (await isDone()) return true;
    const limit = waited < settle ? settle : Math.max(settle, await currentLimit());
    if (waited >= limit) waitedInVain = limit;
    return waitedInVain !== undefined;
  };
  await bed.until(isDecided, Number.POSITIVE_INFINITY, LOOK_INTERVAL);
  return waitedInVain;
};
