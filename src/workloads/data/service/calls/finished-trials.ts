/**
 * Frees the traffic of finished trials, so that a run's memory does not grow with their number. The
 * history's file keeps all of it.
 *
 * These queries stay in memory:
 * - Those from before the first trial, since further pairs of a recording are learned from them.
 * - Those of the previous trial, since the next one looks for its late writes.
 * - Those that are still under way, such as a worker's wait for a job.
 * - One of each kind, so that the test can still tell whether an instance has ever sent it.
 */

import { signatureOf } from '../../../../history/call-queries.ts';
import type { RunState } from '../../../../history/run-state.ts';
import type { TimeSpan } from '../../../../history/time-span.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import type { Nanos } from '../../../../model/time.ts';
import { keyFamilyOf } from '../../../../model/trap.ts';

const kindOf = (query: Exchange): string => {
  const families = query.keys?.map((key) => keyFamilyOf({ keys: [key] }));
  return `${query.by} ${signatureOf(query)} ${families} ${query.changes[0]?.what}`;
};

export class FinishedTrials {
  /** The traffic is complete before and after this time. */
  forgotten: TimeSpan = { from: 0, to: 0 };
  readonly #run: Pick<RunState, 'traffic' | 'entries'>;
  readonly #kinds = new Set<string>();
  readonly #examples = new Set<Exchange>();
  /** When the first trial and the latest one began. Undefined before any trial. */
  #starts: { readonly from: Nanos; readonly to: Nanos } | undefined;

  constructor(run: Pick<RunState, 'traffic' | 'entries'>) {
    this.#run = run;
  }

  #isExample(query: Exchange): boolean {
    if (this.#examples.has(query)) return true;
    const kind = kindOf(query);
    if (this.#kinds.has(kind)) return false;
    this.#kinds.add(kind);
    this.#examples.add(query);
    return true;
  }

  /** Call it when a trial begins. */
  forget(now: Nanos): void {
    const finished = this.#starts;
    this.#starts = { from: finished?.from ?? now, to: now };
    if (!finished) return;
    this.#run.traffic.forget(finished, (query) => this.#isExample(query));
    this.#run.entries.forgetBefore(finished.to);
    this.forgotten = finished;
  }
}
