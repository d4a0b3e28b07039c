/**
 * A failover may lose the lock of a period. Only a copy that asks the new primary within that
 * period can show it.
 */
import type { RunPeriods } from '../../../history/run-periods.ts';
import type { RunState } from '../../../history/run-state.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { processOf } from '../../../model/life.ts';
import { lateTimerOf } from '../../../model/period.ts';
import { type Nanos, nanos } from '../../../model/time.ts';
import { BUSY_DELAY } from '../../../model/tolerances.ts';
import type { Handlers } from '../checker.ts';
import { mustMeet } from './coverage-rule.ts';

/** Such as BEGIN, UPDATE and COMMIT. */
const REQUESTS_OF_ACQUIRE = 3;

export class LostPeriod {
  readonly #run: RunState;
  readonly #periods: RunPeriods;
  /** The period of the first job that began while replication was cut. */
  #period: number | undefined;
  /** The shapes of the requests that let that job in. Empty if the tap cannot tell. */
  #acquire: readonly string[] = [];
  #isPromoted = false;
  #wasAsked = false;

  constructor(run: RunState, periods: RunPeriods) {
    this.#run = run;
    this.#periods = periods;
  }

  readonly on: Handlers = {
    enter: ({ at, writer }) => {
      const { begin, faults, traffic } = this.#run;
      const isCut = faults.all.some(
        ({ kind, step }) => effectsOf(kind).cutsReplication && mustMeet(begin.coverage, step),
      );
      this.#asked(at);
      if (!isCut || this.#isPromoted || this.#period !== undefined) return;
      this.#period = this.#periods.numberAt(at);
      this.#acquire = traffic
        .lockRequestsOf(processOf(writer), 0, at)
        .slice(-REQUESTS_OF_ACQUIRE)
        .map(({ shape }) => shape);
    },
    milestone: ({ what }) => {
      this.#isPromoted ||= what === 'promoted';
    },
    'fail acquire': ({ at }) => this.#asked(at),
    // A self-driven program reports no refusal, and also sends requests as it starts. So only an
    // acquire at the late timer counts.
    request: ({ at, shape }) => {
      if (!this.#run.begin.work || this.#period === undefined) return;
      const delay =
        at - this.#periods.startOf(this.#period) - nanos(lateTimerOf(this.#periods.period));
      if (
        delay >= 0 &&
        delay < BUSY_DELAY &&
        (this.#acquire.length === 0 || this.#acquire.includes(shape))
      ) {
        this.#asked(at);
      }
    },
  };

  #asked(at: Nanos): void {
    this.#wasAsked ||= this.#isPromoted && this.#periods.numberAt(at) === this.#period;
  }

  get isUntested(): boolean {
    return this.#isPromoted && this.#period !== undefined && !this.#wasAsked;
  }
}
