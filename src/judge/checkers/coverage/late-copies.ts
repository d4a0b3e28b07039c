/**
 * Counts the periods in which a second copy wanted the work. It entered too, or it was refused. A
 * self-driven program reports no refusal, so there any request to the servers counts.
 */
import type { RunPeriods } from '../../../history/run-periods.ts';
import type { HistoryEvent } from '../../../model/event.ts';
import { processOf } from '../../../model/life.ts';

export class LateCopies {
  readonly #periods: RunPeriods;
  readonly #isSelfDriven: boolean;
  /** By period: the copies that wanted its work, and whether one has begun it. */
  readonly #byPeriod = new Map<number, { readonly copies: Set<string>; hasBegun: boolean }>();

  constructor(periods: RunPeriods, isSelfDriven: boolean) {
    this.#periods = periods;
    this.#isSelfDriven = isSelfDriven;
  }

  see(event: HistoryEvent): void {
    const asker = this.#askerOf(event);
    if (asker === undefined) return;
    const number = this.#periods.numberAt(event.at);
    const period = this.#byPeriod.get(number) ?? { copies: new Set(), hasBegun: false };
    period.copies.add(processOf(asker));
    period.hasBegun ||= event.type === 'enter';
    this.#byPeriod.set(number, period);
  }

  #askerOf(event: HistoryEvent): string | undefined {
    if (event.type === 'request') return this.#isSelfDriven ? event.by : undefined;
    return event.type === 'enter' || (event.type === 'fail' && event.f === 'acquire')
      ? event.writer
      : undefined;
  }

  get contendedPeriods(): number {
    return [...this.#byPeriod.values()].filter(
      ({ copies, hasBegun }) => hasBegun && copies.size > 1,
    ).length;
  }
}
