/**
 * Remembers when each copy (instance) of a queue worker last took a new job. work-coverage.ts uses
 * that as a sign of contention: a queue prefers released jobs to new ones, so a copy that took a
 * new job during another's hold would have taken the held job if its lock had been free.
 */
import type { Hold } from '../../../history/holds.ts';
import { processOf } from '../../../model/life.ts';
import type { Nanos } from '../../../model/time.ts';

export class NewWork {
  readonly #takenAt = new Map<string, Nanos>();

  taken({ contender, enterAt }: Hold): void {
    this.#takenAt.set(processOf(contender), enterAt);
  }

  /** Whether another copy took new work during this hold. Call it when the hold has just ended. */
  wasTakenDuring({ contender, enterAt }: Hold): boolean {
    return [...this.#takenAt].some(([copy, at]) => copy !== processOf(contender) && at > enterAt);
  }
}
