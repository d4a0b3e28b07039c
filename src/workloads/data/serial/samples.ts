/**
 * Keeps the samples of the serial check, and the reference that each pair derives from its own. All
 * samples must have begun with the same data.
 */

import type { Pair } from '../../../model/app-request.ts';
import { appRequestsOf, type ServiceOptions } from '../../../model/service.ts';
import { type RowChange, rowChangesOf, tablesOf } from '../facts/row-changes.ts';
import type { ClientOf } from './comparison.ts';
import type { Observation, PlannedCall, SerialOrder } from './observation.ts';
import { type KeyRules, type Reference, referenceFrom, type Sample } from './reference.ts';

export class Samples {
  readonly #options: ServiceOptions;
  readonly #keys: KeyRules;
  /** In milliseconds since 1970. */
  readonly #now: () => number;
  readonly #began: number;
  #samples: (Sample & { readonly at: number })[] = [];
  /** What background jobs have written in each watch. */
  readonly #watches: RowChange[][] = [];
  /** By the pair. An entry is dropped whenever something is added to its samples. */
  readonly #references = new Map<string, Reference>();

  constructor(options: ServiceOptions, keys: KeyRules, now: () => number) {
    this.#keys = keys;
    this.#options = options;
    this.#now = now;
    this.#began = now();
  }

  get watches(): number {
    return this.#watches.length;
  }

  /** Whether the latest watch was the first to see a job write to some table. */
  get hasNewJob(): boolean {
    return this.tablesOfJobs.length > tablesOf(this.#watches.slice(0, -1).flat()).length;
  }

  get tablesOfJobs(): string[] {
    return tablesOf(this.#watches.flat());
  }

  /**
   * The test sends an HTTP request alike to either instance. A command may depend on its instance,
   * through `$CONTENDER`.
   */
  clientsOf(pair: Pair): ClientOf {
    const requests = pair.map((index) => appRequestsOf(this.#options)[index] ?? {});
    return ({ side, instance }) =>
      'command' in (requests[side - 1] ?? {}) ? `${side} ${instance}` : `${side}`;
  }

  #kindOf(
    { pair, turns = [], lateJob, idleFor, isIdleAtEnd }: SerialOrder,
    calls: readonly PlannedCall[],
  ): string {
    // An instance with a cache may treat a second call differently than the other instance does.
    const sameInstance = calls.map(({ instance }) => instance === calls[0]?.instance);
    return [
      pair,
      calls.map(this.clientsOf(pair)),
      sameInstance,
      turns,
      lateJob?.worker,
      idleFor,
      isIdleAtEnd,
    ].join(';');
  }

  /** When this order has been played. */
  timesOf(order: SerialOrder): number[] {
    const kind = this.#kindOf(order, order.calls);
    return this.#samples.filter((sample) => sample.kind === kind).map(({ at }) => at);
  }

  countOf(order: SerialOrder): number {
    return this.timesOf(order).length;
  }

  add(order: SerialOrder, observations: readonly Observation[]): void {
    this.#references.delete(order.pair.join());
    for (const observation of observations) {
      if (observation.calls.length > 0) {
        const kind = this.#kindOf(order, observation.calls);
        this.#samples.push({ observation, order, kind, at: this.#now() });
      } else {
        this.#watches.push(rowChangesOf(observation.changes, this.#options.ignoredData));
        this.#references.clear();
      }
    }
  }

  forget(pair: Pair): void {
    this.#references.delete(pair.join());
    this.#samples = this.#samples.filter(({ order }) => order.pair.join() !== pair.join());
  }

  /**
   * A column may be random for one request, and a counter for another. So only the samples of this
   * pair say what varies.
   */
  referenceOf(pair: Pair): Reference {
    const reference =
      this.#references.get(pair.join()) ??
      referenceFrom(
        this.#samples.filter(({ order }) => order.pair.join() === pair.join()),
        {
          pair,
          ignored: this.#options.ignoredData ?? [],
          keys: this.#keys,
          watches: this.#watches,
          clientOf: this.clientsOf(pair),
          period: () => ({ from: this.#began, to: this.#now() }),
        },
      );
    this.#references.set(pair.join(), reference);
    return reference;
  }
}
