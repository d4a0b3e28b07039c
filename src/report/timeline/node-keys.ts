/**
 * Which contender's key each node had. Between two equal observations, the key is assumed to have
 * stayed.
 */
import type { Grant } from '../../history/holds.ts';
import { isStored } from '../../history/snapshots.ts';
import type { HistoryEvent } from '../../model/event.ts';
import type { Nanos } from '../../model/time.ts';

export interface NodeKey {
  readonly node: string;
  readonly key: string;
  /** Absent if no grant had this value. */
  readonly contender?: string;
  readonly from: Nanos;
  readonly to: Nanos;
}

export const nodeKeysIn = (
  events: readonly HistoryEvent[],
  grants: readonly Grant[],
): NodeKey[] => {
  const owners = new Map(grants.map(({ token, contender }) => [token, contender]));
  const seen: {
    readonly node: string;
    readonly key: string;
    readonly value: string;
    readonly from: Nanos;
    to: Nanos;
  }[] = [];
  /** By node and key. */
  const latest = new Map<string, (typeof seen)[number]>();
  for (const { key, from, at, nodes } of events.filter((event) => event.type === 'observed')) {
    for (const [node, stored] of Object.entries(nodes)) {
      const id = `${node} ${key}`;
      const last = latest.get(id);
      if (!isStored(stored)) {
        latest.delete(id);
      } else if (last?.value === stored.value) {
        last.to = at;
      } else {
        const sighting = { node, key, value: stored.value, from, to: at };
        seen.push(sighting);
        latest.set(id, sighting);
      }
    }
  }
  return seen.map(({ value, ...sighting }) => {
    const contender = owners.get(value);
    return { ...sighting, ...(contender !== undefined && { contender }) };
  });
};
