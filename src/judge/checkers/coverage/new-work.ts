/**
 * Finds evidence that a queue's lock on a job has kept other workers out. Workers do not report
 * their attempts at the lock, so work-coverage.ts has to infer that they competed for it.
 *
 * A queue hands out a job whose lock is free before it hands out a new one. Suppose that worker c1
 * is doing job 7, and c2 takes the new job 8 meanwhile. Then c2 was looking for work, and would
 * have got job 7 if its lock had failed.
 */
import type { Hold } from '../../../history/hold.ts';
import { processOf } from '../../../model/incarnation.ts';
import type { Nanos } from '../../../model/time.ts';

export class NewWork {
  /** By worker: when it last began a new job. */
  readonly #lastNewJobAt = new Map<string, Nanos>();

  taken({ contender, enterAt }: Hold): void {
    this.#lastNewJobAt.set(processOf(contender), enterAt);
  }

  /**
   * Whether another worker began a new job during this hold. Call it when the hold has just ended.
   */
  wasTakenDuring({ contender, enterAt }: Hold): boolean {
    const holder = processOf(contender);
    return [...this.#lastNewJobAt].some(([worker, at]) => worker !== holder && at > enterAt);
  }
}
