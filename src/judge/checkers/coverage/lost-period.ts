/**
 * Checks that a failover has really tested the lock of scheduled work, which is due once in each
 * period. The scenario cuts replication, lets one instance take the period's lock, and promotes a
 * replica that lacks that lock. The work could then run twice, but only if another instance asks
 * the new primary within the same period. If none does, `isUntested` is true, and the run is
 * inconclusive.
 */
import type { RunPeriods } from '../../../history/run-periods.ts';
import type { RunState } from '../../../history/run-state.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { processOf } from '../../../model/incarnation.ts';
import { lateTimerOf } from '../../../model/period.ts';
import { millisToNanos, type Nanos } from '../../../model/time.ts';
import { BUSY_DELAY } from '../../../model/tolerances.ts';
import type { Handlers } from '../checker.ts';
import { mustMeet } from './coverage-rule.ts';

/** The number of queries that one acquire may take, such as BEGIN, UPDATE and COMMIT. */
const QUERIES_OF_ACQUIRE = 3;

export class LostPeriod {
  readonly #run: RunState;
  readonly #periods: RunPeriods;
  /** The period of the first job that began while replication was cut. */
  #period: number | undefined;
  /** The shapes of the queries that let that job in. Empty if they are unknown. */
  #acquireShapes: readonly string[] = [];
  #isPromoted = false;
  #wasNewPrimaryAsked = false;

  constructor(run: RunState, periods: RunPeriods) {
    this.#run = run;
    this.#periods = periods;
  }

  readonly on: Handlers = {
    enter: ({ at, writer }) => {
      const { begin, faults, traffic } = this.#run;
      // Only a cut that the scenario depends on (`mustMeet`) matters.
      const isCut = faults.all.some(
        ({ kind, step }) => effectsOf(kind).cutsReplication && mustMeet(begin.coverage, step),
      );
      // An instance that enters has asked for the lock.
      this.#noteAttempt(at);
      if (!isCut || this.#isPromoted || this.#period !== undefined) return;
      this.#period = this.#periods.numberAt(at);
      this.#acquireShapes = traffic
        .lockQueriesOf(processOf(writer), 0, at)
        .slice(-QUERIES_OF_ACQUIRE)
        .map(({ shape }) => shape);
    },
    milestone: ({ what }) => {
      this.#isPromoted ||= what === 'promoted';
    },
    'fail acquire': ({ at }) => this.#noteAttempt(at),
    // A self-driven program reports no refusals, so its attempts are read from its queries. But it
    // also sends queries as it starts. To leave those out, a query counts only right after the
    // middle of the period, when the test lets one instance's timer fire.
    request: ({ at, shape }) => {
      if (!this.#run.subject.isSelfDriven || this.#period === undefined) return;
      const sinceTimer =
        at - this.#periods.startOf(this.#period) - millisToNanos(lateTimerOf(this.#periods.period));
      const isTimerDue = sinceTimer >= 0 && sinceTimer < BUSY_DELAY;
      const mayBeAcquire = this.#acquireShapes.length === 0 || this.#acquireShapes.includes(shape);
      if (isTimerDue && mayBeAcquire) this.#noteAttempt(at);
    },
  };

  #noteAttempt(at: Nanos): void {
    this.#wasNewPrimaryAsked ||= this.#isPromoted && this.#periods.numberAt(at) === this.#period;
  }

  get isUntested(): boolean {
    return this.#isPromoted && this.#period !== undefined && !this.#wasNewPrimaryAsked;
  }
}
