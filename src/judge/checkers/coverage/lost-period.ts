/** A failover may lose the lock of a period. Only a copy that asks the new primary within that period can show it. */
import type { RunPeriods } from '../../../history/run-periods.ts';
import type { RunState } from '../../../history/run-state.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { lateTimerOf } from '../../../model/period.ts';
import { type Nanos, nanos } from '../../../model/time.ts';
import { BUSY_DELAY } from '../../../model/tolerances.ts';
import type { Handlers } from '../checker.ts';
import { mustMeet } from './coverage-rule.ts';

export class LostPeriod {
  readonly #run: RunState;
  readonly #periods: RunPeriods;
  /** The period of the first job that began while replication was cut. */
  #period: number | undefined;
  #isPromoted = false;
  #wasAsked = false;

  constructor(run: RunState, periods: RunPeriods) {
    this.#run = run;
    this.#periods = periods;
  }

  readonly on: Handlers = {
    enter: ({ at }) => {
      const { begin, faults } = this.#run;
      const isCut = faults.all.some(({ kind, step }) => effectsOf(kind).cutsReplication && mustMeet(begin.coverage, step));
      this.#asked(at);
      if (isCut && !this.#isPromoted) this.#period ??= this.#periods.numberAt(at);
    },
    milestone: ({ what }) => {
      this.#isPromoted ||= what === 'promoted';
    },
    'fail acquire': ({ at }) => this.#asked(at),
    // A self-driven program reports no refusal, and also sends requests as it starts. So only those at the late timer count.
    request: ({ at }) => {
      if (!this.#run.begin.work || this.#period === undefined) return;
      const delay = at - this.#periods.startOf(this.#period) - nanos(lateTimerOf(this.#periods.period));
      if (delay >= 0 && delay < BUSY_DELAY) this.#asked(at);
    },
  };

  #asked(at: Nanos): void {
    this.#wasAsked ||= this.#isPromoted && this.#periods.numberAt(at) === this.#period;
  }

  get isUntested(): boolean {
    return this.#isPromoted && this.#period !== undefined && !this.#wasAsked;
  }
}
