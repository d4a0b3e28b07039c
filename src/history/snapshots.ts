/**
 * The lock's keys as the conductor read them from all servers. They stand in for entries.ts where
 * nothing watches, and show what a restart or a failover left.
 */
import type { EventOf, ObservedKey } from '../model/event.ts';
import type { Nanos } from '../model/time.ts';
import { SpanIndex } from './span-index.ts';
import type { Moment, TimeSpan } from './time-span.ts';

/** Its span lasts from its first request to its last answer. */
export interface Snapshot extends Pick<EventOf<'observed'>, 'key' | 'nodes'>, TimeSpan, Moment {}

export type StoredKey = Extract<ObservedKey, { readonly value: string }>;

export const isStored = (key: ObservedKey | undefined): key is StoredKey =>
  key !== null && key !== undefined && 'value' in key;

export const hasKey = ({ nodes }: Snapshot, node: string, token: string | undefined): boolean => {
  const key = nodes[node];
  return isStored(key) && key.value === token;
};

/** The keys with this value, one for each server that has it. */
export const keysWith = ({ nodes }: Snapshot, token: string | undefined): StoredKey[] =>
  Object.values(nodes)
    .filter(isStored)
    .filter(({ value }) => value === token);

/** Every server answered, and none has the key. */
export const isEmpty = ({ nodes }: Snapshot): boolean =>
  Object.values(nodes).every((key) => key === null);

export class Snapshots {
  readonly #byKey = new SpanIndex<Snapshot>();

  add({ key, nodes, from, at }: EventOf<'observed'>, line: number): Snapshot {
    const snapshot = { key, nodes, from, to: at, at, line };
    this.#byKey.add(key, snapshot);
    return snapshot;
  }

  /**
   * The snapshots that began and ended in this time. One that began earlier may have read a server
   * before the key was set there.
   */
  within(key: string, from: Nanos, to: Nanos): Snapshot[] {
    return this.#byKey
      .touching(key, from, to)
      .filter((snapshot) => snapshot.from >= from && snapshot.to <= to);
  }
}
