/**
 * Keeps the samples of the serial check, and the reference that each pair derives from its own. All
 * samples must have begun with the same data.
 */

import type { Pair } from '../../../../model/app-request.ts';
import { appRequestsOf, recordsClient, type ServiceOptions } from '../../../../model/service.ts';
import { type RowChange, rowChangesOf, tablesOf } from '../../learn/facts/row-changes.ts';
import type { KeyRules } from '../../service/rows/compared-data.ts';
import type {
  Observation,
  PlannedCall,
  Sample,
  SerialOrder,
} from '../../service/rows/observation.ts';
import type { ClientOf } from './comparison.ts';
import { hasFollowUp } from './orders.ts';
import { type Eviction, type Reference, referenceFrom } from './reference.ts';
import { SharedRepeats } from './shared-repeats.ts';

const withSidesSwapped = <Whole extends { readonly calls: readonly PlannedCall[] }>(
  whole: Whole,
): Whole => ({
  ...whole,
  calls: whole.calls.map((call) => ({ ...call, side: call.side === 1 ? 2 : 1 })),
});

const keysMovedBetween = (
  earlier: Observation | undefined,
  { keys = [] }: Observation,
): string[] => {
  const values = new Map(earlier?.keys?.map(({ key, after }) => [key, after?.value]));
  return keys.flatMap(({ key, after }) =>
    values.has(key) && values.get(key) !== after?.value ? key : [],
  );
};

interface PairSamples {
  readonly samples: Sample[];
  /** The orders that were played without some keys. They explain no trial. */
  readonly evictions: Eviction[];
  /** The repeats that it has taken over from other pairs. */
  borrowed: readonly (readonly Sample[])[];
  /** It is dropped whenever something is added. */
  reference?: Reference | undefined;
}

export class Samples {
  readonly #options: ServiceOptions;
  readonly #keys: KeyRules;
  /** In milliseconds since 1970. */
  readonly #now: () => number;
  readonly #began: number;
  readonly #pairs = new Map<string, PairSamples>();
  readonly #shared = new SharedRepeats();
  /** What background jobs have written in each watch. */
  readonly #watches: RowChange[][] = [];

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

  /** Whether both sides send the very same bytes, so that a sample also stands for its mirror image. */
  isSymmetric([first, second]: Pair): boolean {
    return first === second && recordsClient(this.#options);
  }

  #of(pair: Pair): PairSamples {
    return this.#pairs.getOrInsert(pair.join(), { samples: [], evictions: [], borrowed: [] });
  }

  #kindOf(
    { pair, followUp, turns = [], lateJob, idleFor, isIdleAtEnd }: SerialOrder,
    calls: readonly PlannedCall[],
  ): string {
    // An instance with a cache may treat a second call differently than the other instance does.
    const sameInstance = calls.map(({ instance }) => instance === calls[0]?.instance);
    return [
      pair,
      calls.map(this.clientsOf(pair)),
      hasFollowUp(calls) ? followUp : undefined,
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
    return this.#of(order.pair)
      .samples.filter((sample) => sample.kind === kind)
      .map(({ endedAt }) => endedAt);
  }

  countOf(order: SerialOrder): number {
    return this.timesOf(order).length;
  }

  #addSample(sample: Omit<Sample, 'kind' | 'endedAt'>): void {
    const { order, observation } = sample;
    const kind = this.#kindOf(order, observation.calls);
    this.#of(order.pair).samples.push({ ...sample, kind, endedAt: this.#now() });
  }

  add(order: SerialOrder, observations: readonly Observation[]): void {
    const ofPair = this.#of(order.pair);
    ofPair.reference = undefined;
    if (order.evicted) {
      ofPair.evictions.push(...observations.map((observation) => ({ order, observation })));
      return;
    }
    for (const [index, observation] of observations.entries()) {
      if (observation.calls.length > 0) {
        const movedKeys = keysMovedBetween(observations[index - 1], observation);
        this.#addSample({ observation, order, movedKeys });
        if (!this.isSymmetric(order.pair)) continue;
        this.#addSample({
          observation: withSidesSwapped(observation),
          order: withSidesSwapped(order),
          isMirrored: true,
        });
      } else {
        this.#watches.push(rowChangesOf(observation.changes, this.#options.ignoredData));
        for (const other of this.#pairs.values()) other.reference = undefined;
      }
    }
  }

  forget(pair: Pair): void {
    this.#pairs.delete(pair.join());
  }

  /** Call it when the orders of a pair have been repeated, so that later pairs can learn from it. */
  lendRepeats(pair: Pair): void {
    const areHttp = pair.every(
      (index) => !('command' in (appRequestsOf(this.#options)[index] ?? {})),
    );
    if (areHttp && this.referenceOf(pair).irregularities.length === 0) {
      this.#shared.add(this.#of(pair).samples);
    }
  }

  /** @returns whether the repeats of other pairs show what varies in the orders of this one */
  borrowRepeats(pair: Pair): boolean {
    // Only a pair's own repeats tell its rows from those of a background job.
    if (pair[0] === pair[1] || this.tablesOfJobs.length > 0) return false;
    const ofPair = this.#of(pair);
    const repeats = this.#shared.repeatsFor(ofPair.samples);
    if (!repeats) return false;
    ofPair.borrowed = repeats;
    ofPair.reference = undefined;
    return true;
  }

  /**
   * A column may be random for one request, and a counter for another. So only the samples of this
   * pair's own requests say what varies.
   */
  referenceOf(pair: Pair): Reference {
    const ofPair = this.#of(pair);
    ofPair.reference ??= referenceFrom(ofPair.samples, {
      pair,
      borrowed: ofPair.borrowed,
      evictions: ofPair.evictions,
      ignored: this.#options.ignoredData ?? [],
      keys: this.#keys,
      watches: this.#watches,
      clientOf: this.clientsOf(pair),
      period: () => ({ from: this.#began, to: this.#now() }),
    });
    return ofPair.reference;
  }
}
