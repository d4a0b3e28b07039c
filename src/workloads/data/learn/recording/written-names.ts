/** Says what a request has written, in terms that stay the same when it is sent again. */

import { type Background, withoutBackground } from '../../../../history/background.ts';
import { lastingWrites } from '../../../../history/call-effects.ts';
import { usesRows } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { namesIn } from '../../service/rows/data-access.ts';
import type { Activity } from './recording.ts';

const KEYS = 'the keys ';
/** The serial check does not compare how long a key has to live. */
const RENEWS_KEY = /^P?EXPIRE(?:AT)?$/;

/** A key may end with any random text, so only its first word counts. */
const nameOfKeys = ({ keys: [key = ''] = [] }: Exchange): string =>
  `${KEYS}${/^[a-z]+(?=[:./]|$)/i.exec(key)?.[0] ?? ''}*`;

/** The tables and keys that these writes name. */
export const namesOfWrites = (writes: readonly Exchange[]): string[] => [
  ...new Set(writes.flatMap((write) => (usesRows(write) ? namesIn(write) : nameOfKeys(write)))),
];

/** With this, every write counts as the request's own. */
export const NO_BACKGROUND: Background = { background: [] };

/** The changed tables and keys. A table or key that only background work wrote is left out. */
export const writtenIn = ({ sent, tables }: Activity, background: Background): string[] => {
  const own = new Set(withoutBackground(sent, background));
  const writes = lastingWrites(sent).filter(({ traits }) => !RENEWS_KEY.test(traits.verb));
  const ownWrites = writes.filter((write) => own.has(write));
  const ownNames = namesOfWrites(ownWrites);
  const ofBackground = namesOfWrites(writes).filter((name) => !ownNames.includes(name));
  // A trigger or a cascade changes tables that no query names.
  const ownTables = ownWrites.some(usesRows)
    ? tables.filter((table) => !ofBackground.includes(table))
    : [];
  return [...ownTables, ...ownNames.filter((name) => name.startsWith(KEYS))];
};

/**
 * The tables, or the keys if there is no table. Beside a table, keys mostly belong to caches and
 * queues, which a replay need not write again.
 */
export const essentialAmong = (names: readonly string[]): string[] => {
  const tables = names.filter((name) => !name.startsWith(KEYS));
  return tables.length > 0 ? tables : [...names];
};
