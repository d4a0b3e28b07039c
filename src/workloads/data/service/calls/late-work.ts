/**
 * Waits for work that is missing after a fault. It may only be late: a queue tries a stalled job
 * again, and a periodic task enqueues a lost one again. Nothing that an application does in a
 * shorter time shows that it has no such task.
 */

import { longestBackOffIn } from '../../../../history/failover/back-off.ts';
import { LATE_WORK_LIMIT } from '../../../../model/application.ts';
import { timeIn } from '../../../../model/service.ts';
import type { Millis } from '../../../../model/time.ts';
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
  const byDefault = isAsync ? LATE_WORK_LIMIT : 0;
  const deadline = timeIn('--job-deadline', bed.options.jobDeadline) ?? byDefault;
  const limit = Math.max(bed.invariants.settle, deadline, isAsync ? longestBackOffIn(bed.run) : 0);
  return (await bed.until(isDone, limit, LOOK_INTERVAL)) ? undefined : limit;
};

export interface NamedWork extends LateWork {
  /** Is equal for two trials that lack the same work for the same reason. */
  readonly nameOfMissing: () => string;
  /** False while the work cannot be done yet, as when no worker is back. */
  readonly hasChance?: () => boolean;
}

/**
 * Remembers which work has missed the deadline. Nothing in the application makes up for that work,
 * so a later trial that lacks it, such as the repeat that confirms a bug, waits only for `--settle`.
 */
export class OverdueWork {
  readonly #waits = new Map<string, Millis>();

  /** @returns how long this trial or an earlier one has waited in vain, or undefined if it is done */
  async await(bed: DataBed, work: NamedWork): Promise<Millis | undefined> {
    const { isAsync, isDone, nameOfMissing, hasChance = () => true } = work;
    let chanceSince = bed.now;
    let earlierWait: Millis | undefined;
    const isDecided = async (): Promise<boolean> => {
      if (await isDone()) return true;
      if (!hasChance()) chanceSince = bed.now;
      else if (bed.since(chanceSince) > bed.invariants.settle) {
        earlierWait = this.#waits.get(nameOfMissing());
      }
      return earlierWait !== undefined;
    };
    const waited = await awaitLateWork(bed, { isAsync, isDone: isDecided });
    if (waited !== undefined && hasChance()) this.#waits.set(nameOfMissing(), waited);
    return waited ?? earlierWait;
  }
}
