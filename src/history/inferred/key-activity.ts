/** Groups the queries, entries and holds of an application by process and by lock key. */

import type { RunSubject } from '../../model/run-subject.ts';
import type { Nanos } from '../../model/time.ts';
import type { Entries, Entry } from '../entries.ts';
import { keysAmong } from '../lock-uses.ts';
import { countBefore } from '../span-index.ts';
import { NEVER } from '../time-span.ts';
import type { Exchange, Traffic } from '../traffic.ts';
import type { HeldTurn } from '../turn.ts';
import type { Turns } from '../turns.ts';

/** What one process did about one key, in the order of time. */
export interface KeyActivity {
  readonly process: string;
  readonly key: string;
  readonly queries: Exchange[];
  readonly entries: Entry[];
  readonly holds: HeldTurn[];
}

/** The parts of `RunState` from which attempts and releases are inferred. */
export interface Evidence {
  readonly subject: RunSubject;
  readonly turns: Turns;
  readonly entries: Entries;
  readonly traffic: Traffic;
}

/** The `known` keys of a query. It may name a place in a key's queue, such as `/orders/lock-0001`. */
const keysOf = (query: Exchange, known: ReadonlySet<string>): Set<string> => {
  const queues = new Set(query.keys?.map((name) => name.replace(/\/[^/]*$/, '')));
  return keysAmong(known, query).union(queues.intersection(known));
};

/** One activity for each process and key. `serverKeys` has the key on the servers for each hold. */
export const activitiesOf = (
  processes: readonly string[],
  serverKeys: ReadonlyMap<HeldTurn, string>,
  { turns, entries, traffic }: Evidence,
): KeyActivity[] => {
  const activities = new Map<string, KeyActivity>();
  const activityOf = (process: string, key: string): KeyActivity => {
    const activity = activities.get(`${process} ${key}`) ?? {
      process,
      key,
      queries: [],
      entries: [],
      holds: [],
    };
    activities.set(`${process} ${key}`, activity);
    return activity;
  };
  const keys = new Set([...serverKeys.values(), ...entries.all.map(({ key }) => key)]);
  // A PostgreSQL statement, or a query about a session, names no key. If all holds use the same
  // key, every query of the lock must be about that key.
  const hasKeyForEveryHold = serverKeys.size === turns.held.length;
  const hasOneKey = keys.size === 1 && hasKeyForEveryHold;
  for (const [hold, key] of serverKeys) activityOf(hold.process, key).holds.push(hold);
  for (const entry of entries.all) {
    if (entry.owner !== undefined) activityOf(entry.owner, entry.key).entries.push(entry);
  }
  for (const query of processes.flatMap((process) => traffic.lockQueriesOf(process, 0, NEVER))) {
    for (const key of hasOneKey ? keys : keysOf(query, keys)) {
      activityOf(query.by, key).queries.push(query);
    }
  }
  return [...activities.values()];
};

/**
 * The last entry whose query the process had sent by this time. The entry itself may be recorded
 * later.
 */
export const lastGrantOf = ({ entries }: KeyActivity, at: Nanos): Entry | undefined => {
  // Count the entries that were recorded before `at`, and then those whose query was sent by then.
  let count = countBefore(entries, at);
  while ((entries[count]?.created.earliestAt ?? NEVER) <= at) count += 1;
  return entries[count - 1];
};

export const firstQueryOf = (
  { queries }: KeyActivity,
  from: Nanos,
  to: Nanos,
  fits: (query: Exchange) => boolean,
): Exchange | undefined => {
  for (let index = countBefore(queries, from); index < queries.length; index += 1) {
    const query = queries[index] as Exchange;
    if (query.at > to) break;
    if (fits(query)) return query;
  }
  return undefined;
};
