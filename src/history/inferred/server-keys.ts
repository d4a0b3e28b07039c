/**
 * Finds the key on the servers for each hold of an application. The application names a hold after
 * its work, such as `42`, while its lock may be `lock:order:42`.
 *
 * Three ways are tried in order: the pairs of names that the preflight has found, the key pattern
 * with the work's name filled in, and the one key that the process had just been granted. The last
 * two need a pattern. A hold that could belong to several keys gets none.
 */

import { namingsIn } from '../../model/job-lock.ts';
import type { FoundLock } from '../../model/stored/found-lock.ts';
import { BACKOFF, RECORDING_LAG } from '../../model/tolerances.ts';
import { type Entry, endedWithoutQuery } from '../entries.ts';
import type { HeldTurn } from '../turn.ts';
import type { Evidence } from './key-activity.ts';

export const serverKeysOf = (
  holds: readonly HeldTurn[],
  { keys, pattern }: FoundLock,
  { subject, entries }: Pick<Evidence, 'subject' | 'entries'>,
): ReadonlyMap<HeldTurn, string> => {
  const keysFromPreflight = new Map(keys);
  const recordedKeys = new Set(entries.all.map(({ key }) => key));
  const usedByEarlierHolds = new Set<Entry>();

  /**
   * The key of the one grant of this process that no earlier hold has used. Undefined if there is
   * none, or several. Expired grants count, since a delayed reply may deliver one.
   */
  const grantedKeyOf = ({
    process,
    asker,
    key: workName,
    entered: { at },
  }: HeldTurn): string | undefined => {
    // The grant may be a few seconds older than the hold (`BACKOFF`), or be recorded just after it
    // (`RECORDING_LAG`). In any case its query was sent before the hold (`earliestAt`).
    const unusedGrants = entries
      .ofProcess(process, at - BACKOFF, at + RECORDING_LAG)
      .filter(
        (entry) =>
          entry.created.earliestAt <= at &&
          (entry.to >= at || endedWithoutQuery(entry)) &&
          !usedByEarlierHolds.has(entry),
      );
    // Keys that contain the name of the work or of its thread are preferred, as `lock:7` does for
    // `c1/7`. But at the work address, the 2 of `c1/2` only numbers the calls that are open at
    // once, so the thread's name is left out there.
    const job = { writer: subject.holdsAreCalls ? '' : asker, key: workName };
    const grantsNamingJob = unusedGrants.filter(({ key }) => namingsIn([key], job).length > 0);
    const [key, secondKey] = new Set(
      (grantsNamingJob.length > 0 ? grantsNamingJob : unusedGrants).map((entry) => entry.key),
    );
    return secondKey === undefined ? key : undefined;
  };

  const serverKeys = new Map<HeldTurn, string>();
  for (const hold of holds) {
    const likelyKeys =
      pattern === undefined ? [] : [hold.key, pattern.replace('*', () => hold.key)];
    const key =
      keysFromPreflight.get(hold.key) ??
      likelyKeys.find((name) => recordedKeys.has(name)) ??
      (pattern && grantedKeyOf(hold));
    if (!key) continue;
    serverKeys.set(hold, key);
    // The grants of this hold must not be taken for those of a later one.
    for (const entry of entries.ofKey(key, hold.from - BACKOFF, hold.from + RECORDING_LAG)) {
      if (entry.owner === hold.process && entry.created.earliestAt <= hold.from)
        usedByEarlierHolds.add(entry);
    }
  }
  return serverKeys;
};
