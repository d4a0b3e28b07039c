/**
 * Stores the readings of the lock's key. The test takes them over its own connections, for example
 * when a holder enters or a fault begins. They are the only evidence where there is no watch, and
 * they show what a restart or a failover has left.
 */

import type { EventOf } from '../model/event.ts';
import type { ObservedKey } from '../model/stored/conductor-lines.ts';
import type { Nanos } from '../model/time.ts';
import { SpanIndex } from './span-index.ts';
import type { Moment, TimeSpan } from './time-span.ts';

/** `from` is the time of its first query, and `to` that of its last answer. */
export interface KeyReading
  extends Pick<EventOf<'observed'>, 'key' | 'nodes' | 'deadInQueue'>,
    TimeSpan,
    Moment {}

/** A key that the server had, as opposed to a missing key or an error. */
export type StoredKey = Extract<ObservedKey, { readonly value: string }>;

export const isStored = (key: ObservedKey | undefined): key is StoredKey =>
  key !== null && key !== undefined && 'value' in key;

export const hasKey = ({ nodes }: KeyReading, node: string, token: string | undefined): boolean => {
  const key = nodes[node];
  return isStored(key) && key.value === token;
};

/** The keys with this value, one for each server that has it. */
export const keysWith = ({ nodes }: KeyReading, token: string | undefined): StoredKey[] =>
  Object.values(nodes)
    .filter(isStored)
    .filter(({ value }) => value === token);

/** Every server answered, and none has the key. */
export const isEmpty = ({ nodes }: KeyReading): boolean =>
  Object.values(nodes).every((key) => key === null);

export class KeyReadings {
  readonly all: KeyReading[] = [];
  readonly #byKey = new SpanIndex<KeyReading>();

  get wereTaken(): boolean {
    return this.all.length > 0;
  }

  add({ key, nodes, deadInQueue, from, at }: EventOf<'observed'>, line: number): KeyReading {
    const reading = { key, nodes, ...(deadInQueue && { deadInQueue }), from, to: at, at, line };
    this.#byKey.add(key, reading);
    this.all.push(reading);
    return reading;
  }

  /**
   * The readings that began and ended in this time. A reading that began earlier may have read a
   * server before the key was set there.
   */
  within(key: string, from: Nanos, to: Nanos): KeyReading[] {
    return this.#byKey
      .touching(key, from, to)
      .filter((reading) => reading.from >= from && reading.to <= to);
  }
}
