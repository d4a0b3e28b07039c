/**
 * Ties each hold of an application to the key of its lock on the servers. A hold that could rest on
 * several keys is tied to none.
 */

import type { FoundLock } from '../../model/found-lock.ts';
import { namingsIn } from '../../model/job-lock.ts';
import { BACKOFF, RECORDING_LAG } from '../../model/tolerances.ts';
import { type Entries, type Entry, endedWithoutRequest } from '../entries.ts';
import type { HeldTurn } from '../turns.ts';

export const serverKeysOf = (
  holds: readonly HeldTurn[],
  { keys, pattern }: FoundLock,
  entries: Entries,
): ReadonlyMap<HeldTurn, string> => {
  const known = new Map(keys);
  const recorded = new Set(entries.all.map(({ key }) => key));
  const claimed = new Set<Entry>();

  /**
   * The one grant of its process that no earlier hold has used. A delayed reply may deliver a grant
   * that has expired.
   */
  const grantedKeyOf = ({
    process,
    asker,
    key: word,
    entered: { at },
  }: HeldTurn): string | undefined => {
    const own = entries
      .ofProcess(process, at - BACKOFF, at + RECORDING_LAG)
      .filter(
        (entry) =>
          entry.created.earliestAt <= at &&
          (entry.to >= at || endedWithoutRequest(entry)) &&
          !claimed.has(entry),
      );
    const named = own.filter(
      ({ key }) => namingsIn([key], { writer: asker, key: word }).length > 0,
    );
    const [key, other] = new Set((named.length > 0 ? named : own).map((entry) => entry.key));
    return other === undefined ? key : undefined;
  };

  const serverKeys = new Map<HeldTurn, string>();
  for (const hold of holds) {
    const byName = pattern === undefined ? [] : [hold.key, pattern.replace('*', () => hold.key)];
    const key =
      known.get(hold.key) ??
      byName.find((name) => recorded.has(name)) ??
      (pattern && grantedKeyOf(hold));
    if (!key) continue;
    serverKeys.set(hold, key);
    for (const entry of entries.ofKey(key, hold.from - BACKOFF, hold.from + RECORDING_LAG)) {
      if (entry.owner === hold.process && entry.created.earliestAt <= hold.from) claimed.add(entry);
    }
  }
  return serverKeys;
};
