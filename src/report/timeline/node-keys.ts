/**
 * Works out, for the HTML timeline, whose lock key each node stored, and when. The test reads the
 * key on every server, and logs `observed` events. If two successive readings have the same value,
 * the key is assumed to have stayed in between.
 */
import type { Grant } from '../../history/holds.ts';
import { isStored } from '../../history/key-readings.ts';
import type { HistoryEvent } from '../../model/event.ts';
import type { Nanos } from '../../model/time.ts';

export interface NodeKey {
  readonly node: string;
  readonly key: string;
  /** The process whose successful acquire wrote this value. Absent if none did. */
  readonly contender?: string;
  readonly from: Nanos;
  readonly to: Nanos;
}

export const nodeKeysIn = (
  events: readonly HistoryEvent[],
  grants: readonly Grant[],
): NodeKey[] => {
  // A grant's token is the value that it wrote into the key.
  const owners = new Map(grants.map(({ token, contender }) => [token, contender]));
  const sightings: {
    readonly node: string;
    readonly key: string;
    readonly value: string;
    readonly from: Nanos;
    to: Nanos;
  }[] = [];
  /** The current sighting for each server and key. */
  const latest = new Map<string, (typeof sightings)[number]>();
  // Each reading was taken between `from` and `at`.
  for (const { key, from, at, nodes } of events.filter((event) => event.type === 'observed')) {
    for (const [node, stored] of Object.entries(nodes)) {
      const id = `${node} ${key}`;
      const last = latest.get(id);
      if (!isStored(stored)) {
        // The server had no such key, or did not answer.
        latest.delete(id);
      } else if (last?.value === stored.value) {
        last.to = at;
      } else {
        const sighting = { node, key, value: stored.value, from, to: at };
        sightings.push(sighting);
        latest.set(id, sighting);
      }
    }
  }
  return sightings.map(({ value, ...sighting }) => {
    const contender = owners.get(value);
    return { ...sighting, ...(contender !== undefined && { contender }) };
  });
};
