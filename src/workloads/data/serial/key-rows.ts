/** Turns the changed keys of Redis into row changes, without those of locks and queues. */

import { type CallProfile, profilesIn } from '../../../model/data.ts';
import { KEY_PREFIX } from '../../../model/data-names.ts';
import { grouped } from '../../../model/grouped.ts';
import type { KeyChange, StoredKey, TableRow } from '../../../model/table-changes.ts';
import { keyFamilyOf } from '../../../model/trap.ts';
import type { RowChange } from '../facts/row-changes.ts';

/** A library such as BullMQ has at least this many keys for each queue, all with one prefix. */
const KEYS_OF_LIBRARY = 3;

/** The patterns of the keys in which jobs wait, and of those that idle instances use. */
export const backgroundKeysOf = (profile: CallProfile): string[] => {
  const found = new Set(
    profilesIn(profile).flatMap(({ queues = [], idleKeys = [] }) => [...queues, ...idleKeys]),
  );
  const byPrefix = grouped([...found], (pattern) => /^.+:.+:/.exec(pattern)?.[0] ?? '');
  const prefixes = [...byPrefix].flatMap(([prefix, { length }]) =>
    prefix && length >= KEYS_OF_LIBRARY ? `${prefix}**` : [],
  );
  return [...found, ...prefixes];
};

/** A `*` in these patterns stands for an id, and a final `**` for anything. */
export const patternAmong = (patterns: readonly string[], key: string): string | undefined => {
  const own = keyFamilyOf({ keys: [key] });
  return patterns.find(
    (pattern) =>
      pattern === own || (pattern.endsWith(':**') && own.startsWith(pattern.slice(0, -2))),
  );
};

const rowOf = ({ value, ttl }: StoredKey): TableRow => ({
  value,
  expiry: ttl === undefined ? 'no expiry' : 'an expiry',
});

export const rowChangeOfKey = ({ key, before, after }: KeyChange): RowChange => {
  const change = { table: KEY_PREFIX + key, id: {} };
  if (before && after) {
    return { ...change, kind: 'changed', values: rowOf(after), before: rowOf(before) };
  }
  const values = rowOf((before ?? after) as StoredKey);
  return { ...change, kind: after ? 'new' : 'removed', values };
};
