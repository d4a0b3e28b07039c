/**
 * Measures contention for scheduled work that is due once in each period, such as once a minute. A
 * period has tested the lock only if one instance of the scheduler began the work, and a second
 * instance wanted it too. That instance either entered as well, or was refused.
 *
 * The refusals of a self-driven program are unknown, so any query that it sends to the servers
 * counts as wanting the work.
 */
import type { RunPeriods } from '../../../history/run-periods.ts';
import type { HistoryEvent } from '../../../model/event.ts';
import { processOf } from '../../../model/incarnation.ts';

export class LateInstances {
  readonly #periods: RunPeriods;
  readonly #isSelfDriven: boolean;
  /** By period: the instances that wanted its work, and whether one has begun it. */
  readonly #byPeriod = new Map<number, { readonly instances: Set<string>; hasBegun: boolean }>();

  constructor(periods: RunPeriods, isSelfDriven: boolean) {
    this.#periods = periods;
    this.#isSelfDriven = isSelfDriven;
  }

  see(event: HistoryEvent): void {
    const asker = this.#askerOf(event);
    if (asker === undefined) return;
    const number = this.#periods.numberAt(event.at);
    const period = this.#byPeriod.getOrInsert(number, { instances: new Set(), hasBegun: false });
    period.instances.add(processOf(asker));
    period.hasBegun ||= event.type === 'enter';
  }

  /** The asker that wants the work, if this event shows one. */
  #askerOf(event: HistoryEvent): string | undefined {
    if (event.type === 'request') return this.#isSelfDriven ? event.by : undefined;
    return event.type === 'enter' || (event.type === 'fail' && event.f === 'acquire')
      ? event.writer
      : undefined;
  }

  get contendedPeriods(): number {
    return [...this.#byPeriod.values()].filter(
      ({ instances, hasBegun }) => hasBegun && instances.size > 1,
    ).length;
  }
}
