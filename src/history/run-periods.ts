/** Numbers the periods of a run whose work is due once in each. They follow the calendar in UTC. */
import type { Begin, EventOf } from '../model/event.ts';
import { type Period, periodOf, startOfPeriod } from '../model/period.ts';
import { type Millis, millis, type Nanos, nanos } from '../model/time.ts';
import { TIMER_ERROR } from '../model/tolerances.ts';

export class RunPeriods {
  readonly period: Period;
  readonly #wallAtOrigin: Millis;

  constructor(period: Period, { startedAt }: Pick<Begin, 'startedAt'>) {
    this.period = period;
    this.#wallAtOrigin = Date.parse(startedAt) || 0;
  }

  numberAt(at: Nanos): number {
    return periodOf(this.#wallAtOrigin + millis(at + TIMER_ERROR), this.period);
  }

  /** `NaN` if the line may have been written in an earlier period. That equals no other period. */
  numberOf({ at, since = at }: EventOf<'enter'>): number {
    return this.numberAt(since) === this.numberAt(at) ? this.numberAt(at) : Number.NaN;
  }

  startOf(number: number): Nanos {
    return nanos(startOfPeriod(number, this.period) - this.#wallAtOrigin) - TIMER_ERROR;
  }
}
