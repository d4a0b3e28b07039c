/**
 * Turns the changed keys of Redis into row changes, and finds the keys of queues and heartbeats,
 * which are not compared.
 */

import { mayWrite } from '../../../../history/call-effects.ts';
import { signatureOf, usesRows } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { profilesIn } from '../../../../model/call-profile.ts';
import { nameOfFamily } from '../../../../model/data-names.ts';
import type { KeyPattern } from '../../../../model/key-pattern.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { KeyChange, StoredKey, TableRow } from '../../../../model/table-changes.ts';
import { keyFamilyOf } from '../../../../model/trap.ts';
import type { RowChange } from '../../learn/facts/row-changes.ts';
import { namesIn } from '../../service/rows/data-access.ts';

/**
 * If one query names this many keys with a queue's prefix, as a script of BullMQ does, all keys
 * with that prefix are taken for the library's.
 */
const KEYS_OF_LIBRARY = 3;

/**
 * The key patterns of job queues, and of keys that an idle instance writes, such as a heartbeat.
 */
export const backgroundKeysOf = (profile: CallProfile, sent: readonly Exchange[]): string[] => {
  // A worker within the web process has no queues in the profile, but its blocking reads name them.
  const awaited = sent.filter((query) => query.listens && !usesRows(query)).flatMap(namesIn);
  const isOnlyRead = (pattern: string): boolean => {
    const idleQueries = sent.filter(
      (query) => keyFamilyOf(query) === pattern && profile.background.includes(signatureOf(query)),
    );
    return idleQueries.length > 0 && !idleQueries.some(mayWrite);
  };
  const learned = profilesIn(profile).flatMap(({ queues = [], idleKeys = [] }) => [
    ...queues,
    ...idleKeys.filter((pattern) => !isOnlyRead(pattern)),
  ]);
  const found = [...new Set([...learned, ...awaited])];
  const isOfLibrary = (prefix: string): boolean =>
    sent.some(
      ({ keys = [] }) => keys.filter((key) => key.startsWith(prefix)).length >= KEYS_OF_LIBRARY,
    );
  const prefixes = new Set(found.flatMap((pattern) => /^.+:.+:/.exec(pattern)?.[0] ?? []));
  return [...found, ...[...prefixes].filter(isOfLibrary).map((prefix) => `${prefix}**`)];
};

/** A `*` in these patterns stands for an id, and a final `**` for anything. */
export const patternAmong = (patterns: readonly string[], key: string): string | undefined => {
  const patternOfKey = keyFamilyOf({ keys: [key] });
  return patterns.find(
    (pattern) =>
      pattern === patternOfKey ||
      (pattern.endsWith(':**') && patternOfKey.startsWith(pattern.slice(0, -2))),
  );
};

/** The column that has the ids in a key's name. */
export const KEY_ID = 'id';
export const EXPIRES = 'an expiry';

const rowOf = ({ value, ttl }: StoredKey): TableRow => ({
  value,
  expiry: ttl === undefined ? 'no expiry' : EXPIRES,
});

/** A family of keys is a table. For example, `cart:7f` is the row with the id `7f` in `key:cart:*`. */
export const rowChangeOfKey = ({ before, after }: KeyChange, family: KeyPattern): RowChange => {
  const table = nameOfFamily(family);
  const id: TableRow = family.ids.length > 0 ? { [KEY_ID]: family.ids.join(':') } : {};
  if (before && after) {
    return {
      table,
      kind: 'changed',
      id,
      values: rowOf(after),
      before: { ...id, ...rowOf(before) },
    };
  }
  const values = { ...id, ...rowOf((before ?? after) as StoredKey) };
  return { table, kind: after ? 'new' : 'removed', id: {}, values };
};
