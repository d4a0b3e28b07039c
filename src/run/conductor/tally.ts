/**
 * Counts lines, grants and faults while a run's history is being written. The counts feed the live
 * progress display, the summary of the report, and the last line of the history.
 */

import { isGrant } from '../../history/is-grant.ts';
import type { EventOf, HistoryEvent } from '../../model/event.ts';
import { incarnationOf } from '../../model/incarnation.ts';
import type { RunProgress } from '../../model/run-progress.ts';
import type { RunSubject } from '../../model/run-subject.ts';
import { nanosToMillis } from '../../model/time.ts';
import type { Phase } from '../../model/verdict.ts';

export class Tally {
  readonly #progress: RunProgress;
  readonly #subject: RunSubject;
  /**
   * The highest line number of each writing process, by names such as `c1#2` (c1 after one
   * restart). A process that has died cannot report that number itself.
   */
  readonly lines = new Map<string, number>();
  /** Each step's `inject` line. */
  readonly #injected = new Map<string, EventOf<'fault'>>();
  readonly #faults = { injected: 0, proved: 0, healed: 0, timeToProve: 0 };
  grants = 0;

  constructor(progress: RunProgress, subject: RunSubject) {
    this.#subject = subject;
    this.#progress = progress;
  }

  observe(event: HistoryEvent): void {
    this.lines.set(incarnationOf(event), event.seq);
    if (isGrant(event, this.#subject)) {
      this.grants += 1;
      this.#progress.granted();
    }
    if (event.type === 'fault') this.#fault(event);
  }

  #fault(event: EventOf<'fault'>): void {
    const { phase, step, at } = event;
    if (phase === 'inject') {
      this.#faults.injected += 1;
      this.#injected.set(step, event);
    }
    if (phase === 'proved') {
      this.#faults.proved += 1;
      const injected = this.#injected.get(step) ?? event;
      this.#faults.timeToProve += at - injected.at;
      this.#progress.happened(injected.detail);
    }
    if (phase === 'healed') this.#faults.healed += 1;
  }

  /** A fault has begun. */
  get faulted(): boolean {
    return this.#faults.injected > 0;
  }

  /** The report's summary of the faults. Undefined if there was no fault. */
  get faultPhase(): Phase | undefined {
    const { injected, proved, healed, timeToProve } = this.#faults;
    if (injected === 0) return undefined;
    return {
      name: 'faults',
      ok: proved === injected && healed === injected,
      summary: `${injected} injected, ${proved} proved, ${healed} healed`,
      took: nanosToMillis(timeToProve),
    };
  }
}
