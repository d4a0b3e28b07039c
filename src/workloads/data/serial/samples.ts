/**
 * Keeps the *samples* of the serial check, which are the results of calls one after the other, and
 * derives from them what can be compared. It leaves out the rows of background jobs
 * (background-rows.ts) and the values that differ anyway (varying-columns.ts). All samples must
 * have begun with the same data.
 */

import type { Pair } from '../../../model/app-request.ts';
import { grouped } from '../../../model/grouped.ts';
import { appRequestsOf, type ServiceOptions } from '../../../model/service.ts';
import { withoutJobsOf } from './background-rows.ts';
import type { ClientOf, Result } from './comparison.ts';
import type { Observation, ObservedCall, PlannedCall, SerialOrder } from './observation.ts';
import { type RowChange, rowChangesOf, tablesOf, textOfChange } from './row-changes.ts';
import {
  clockColumnsIn,
  maskOf,
  referenceColumnsIn,
  type VaryingColumn,
  varyingColumnsIn,
} from './varying-columns.ts';

/** The name of an `Irregularity` that concerns no table. */
export const THE_REPLIES = 'the replies';

interface Sample extends Result {
  readonly order: SerialOrder;
  /** Equal for samples that should have the same result. */
  readonly kind: string;
  /** It has changed something that the user ignores. */
  readonly hasIgnoredChanges: boolean;
}

/** Samples of the same order have differed, even after all that varies anyway was left out. */
export interface Irregularity {
  /** A table, or `THE_REPLIES`. */
  readonly what: string;
  readonly order: SerialOrder;
  /** A single odd sample may be the work of a rare background job. */
  readonly oddSamples: number;
}

/** What is known about one pair of requests. */
export interface Reference {
  /** The results of whole calls one after the other. */
  readonly serial: readonly Result[];
  /** The results of commands whose HTTP requests took turns, and of calls whose job came late. */
  readonly interleaved: readonly Result[];
  readonly irregularities: readonly Irregularity[];
  /** The columns whose values are not compared, such as `orders.id`. */
  readonly varying: readonly string[];
  /** Whether any call has changed any row, even in a column that is not compared. */
  readonly hasChanges: boolean;
  readonly clientOf: ClientOf;
  resultOf(observation: Observation): Result;
}

const irregularitiesIn = (alike: readonly [Sample, ...Sample[]]): Irregularity[] => {
  const textOf = ({ calls, changes }: Sample, what: string): string =>
    what === THE_REPLIES
      ? calls.map(({ outcome }) => outcome).join()
      : changes
          .filter(({ table }) => table === what)
          .map(textOfChange)
          .sort()
          .join();
  return [THE_REPLIES, ...tablesOf(alike.flatMap(({ changes }) => changes))].flatMap((what) => {
    const agreeing = [...grouped(alike, (sample) => textOf(sample, what)).values()];
    const oddSamples = alike.length - Math.max(...agreeing.map(({ length }) => length));
    return oddSamples > 0 ? { what, order: alike[0].order, oddSamples } : [];
  });
};

/**
 * A service may answer 202 and do nothing, because another request is doing the work. So a status
 * that no serial order has does not show that the request has had its effect.
 */
const hasNewStatus = (call: ObservedCall, samples: readonly Result[]): boolean =>
  call.outcome === 'accepted' &&
  !samples.some(({ calls }) =>
    calls.some(({ side, inShort }) => side === call.side && inShort === call.inShort),
  );

export class Samples {
  readonly #options: ServiceOptions;
  /** In milliseconds since 1970. */
  readonly #now: () => number;
  readonly #began: number;
  readonly #samples: Sample[] = [];
  /** What background jobs have written in each time without requests. */
  readonly #watches: RowChange[][] = [];
  /** By the pair. It is emptied whenever something is added. */
  readonly #references = new Map<string, Reference>();

  constructor(options: ServiceOptions, now: () => number) {
    this.#options = options;
    this.#now = now;
    this.#began = now();
  }

  get watches(): number {
    return this.#watches.length;
  }

  /** The tables that background jobs write. */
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

  /** How often this order has been played. */
  countOf(order: SerialOrder): number {
    const kind = this.#kindOf(order, order.calls);
    return this.#samples.filter((sample) => sample.kind === kind).length;
  }

  add(order: SerialOrder, observations: readonly Observation[]): void {
    this.#references.clear();
    for (const { calls, changes: tables } of observations) {
      const changes = rowChangesOf(tables, this.#options.ignoredData);
      const hasIgnoredChanges = rowChangesOf(tables).length > changes.length;
      const kind = this.#kindOf(order, calls);
      if (calls.length === 0) this.#watches.push(changes);
      else this.#samples.push({ calls, changes, order, kind, hasIgnoredChanges });
    }
  }

  #clockColumnsIn(changes: readonly RowChange[]): VaryingColumn[] {
    return clockColumnsIn(changes, { from: this.#began, to: this.#now() });
  }

  referenceOf(pair: Pair): Reference {
    const reference = this.#references.get(pair.join()) ?? this.#derive(pair);
    this.#references.set(pair.join(), reference);
    return reference;
  }

  /**
   * A column may be random for one request, and a counter for another. So only the samples of this
   * pair say what varies.
   */
  #derive(pair: Pair): Reference {
    const withoutJobs = withoutJobsOf(this.#watches);
    const own = this.#samples
      .filter(({ order }) => order.pair.join() === pair.join())
      .map((sample) => ({ ...sample, changes: withoutJobs(sample.changes) }));
    const columns: VaryingColumn[] = [
      ...own.flatMap(({ changes }) => this.#clockColumnsIn(changes)),
      ...[...grouped(own, ({ kind }) => kind).values()].flatMap(([first, ...repeats]) =>
        repeats.flatMap(({ changes }) => varyingColumnsIn(first.changes, changes)),
      ),
      ...referenceColumnsIn(own.map(({ changes }) => changes)),
    ];
    const mask = maskOf(columns);
    const masked = own.map((sample) => ({ ...sample, changes: mask(sample.changes) }));
    const serial = masked.filter(({ order }) => !order.turns && !order.lateJob);
    return {
      serial,
      interleaved: masked.filter((sample) => !serial.includes(sample)),
      irregularities: [...grouped(serial, ({ kind }) => kind).values()].flatMap(irregularitiesIn),
      varying: [...new Set(columns.map(({ table, column }) => `${table}.${column}`))],
      hasChanges: own.some(
        ({ changes, hasIgnoredChanges }) => changes.length > 0 || hasIgnoredChanges,
      ),
      clientOf: this.clientsOf(pair),
      resultOf: ({ calls: observed, changes: tables }) => {
        const calls = observed.map((call) =>
          hasNewStatus(call, serial) ? { ...call, outcome: 'unknown' as const } : call,
        );
        const changes = withoutJobs(rowChangesOf(tables, this.#options.ignoredData));
        // An existing row that only a trial has touched has not changed either.
        const touches = changes.filter(({ kind }) => kind === 'changed');
        const clocks = this.#clockColumnsIn(touches);
        return {
          calls,
          changes: (clocks.length > 0 ? maskOf([...columns, ...clocks]) : mask)(changes),
        };
      },
    };
  }
}
