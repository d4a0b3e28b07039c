/**
 * Converts between the times of a run and calendar periods, for a job that is due once in each
 * period (`--once-per 1m`). Times in a history count from the start of the run, while periods
 * follow the calendar in UTC and are numbered from 1970. A timer may fire slightly early, so each
 * period is taken to begin `TIMER_ERROR` sooner.
 */

import type { EventOf } from '../model/event.ts';
import { type Period, periodOf, startOfPeriod } from '../model/period.ts';
import type { Begin } from '../model/stored/begin-line.ts';
import { type Millis, millisToNanos, type Nanos, nanosToMillis } from '../model/time.ts';
import { TIMER_ERROR } from '../model/tolerances.ts';

export class RunPeriods {
  readonly period: Period;
  /** The wall-clock time at which the run's own clock was zero. */
  readonly #wallAtOrigin: Millis;

  constructor(period: Period, { startedAt }: Pick<Begin, 'startedAt'>) {
    this.period = period;
    this.#wallAtOrigin = Date.parse(startedAt) || 0;
  }

  numberAt(at: Nanos): number {
    return periodOf(this.#wallAtOrigin + nanosToMillis(at + TIMER_ERROR), this.period);
  }

  /**
   * The period in which a process entered the critical section. If the `enter` line was read late,
   * it was written at some time between `since` and `at`. If those lie in different periods, the
   * result is `NaN`, which equals no other period.
   */
  numberOf({ at, since = at }: EventOf<'enter'>): number {
    return this.numberAt(since) === this.numberAt(at) ? this.numberAt(at) : Number.NaN;
  }

  startOf(number: number): Nanos {
    return millisToNanos(startOfPeriod(number, this.period) - this.#wallAtOrigin) - TIMER_ERROR;
  }
}
