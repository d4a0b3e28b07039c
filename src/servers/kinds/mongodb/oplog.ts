/** Asks a replica set's log of operations, the *oplog*, which documents have been written. */

import type { BSON, Timestamp } from 'mongodb';
import type { Session } from './client.ts';
import { type Fields, fieldsOf, isSystemDatabase } from './documents.ts';

/** With more entries, it is quicker to read all documents again. */
const MOST_ENTRIES = 5_000;

export interface Write {
  readonly namespace: string;
  /** The document's `_id`, in a form that the driver serializes to the same bytes. */
  readonly id: unknown;
  readonly isInsert: boolean;
}

/**
 * An entry has these fields:
 * - `op` is `i` for an insert, `u` for an update, `d` for a deletion, `c` for a command, and `n` for
 *   nothing. `ns` is the namespace.
 * - `o` is the document, except for an update, whose document is `o2`.
 * - `o.applyOps` has the entries of a transaction, or of one batch.
 */
type Entry = Fields;

const FIELDS = ['op', 'ns', 'o._id', 'o2._id'];
const PROJECTION: BSON.Document = Object.fromEntries(
  ['ts', ...FIELDS, ...FIELDS.map((field) => `o.applyOps.${field}`)].map((field) => [field, 1]),
);

const documentOf = (entry: Entry): Fields | undefined =>
  entry.get(entry.get('op') === 'u' ? 'o2' : 'o') as Fields | undefined;

const partsOf = (entry: Entry): Entry[] =>
  (entry.get('op') === 'c' && (documentOf(entry)?.get('applyOps') as Entry[])) || [entry];

const namespaceOf = (entry: Entry): string => entry.get('ns') as string;

const concernsData = (entry: Entry): boolean =>
  entry.get('op') !== 'n' && !isSystemDatabase(namespaceOf(entry).replace(/\..*/s, ''));

const positionOf = (entry: Entry | undefined) => entry?.get('ts') as Timestamp | undefined;

/**
 * The writes after the entry `position`, in their order, and the position of the last entry.
 * Undefined if the log cannot tell what has changed: it has lost that entry, or has a command such
 * as `drop`.
 */
export const writesSince = async (
  { client, bson }: Session,
  position: Timestamp,
): Promise<{ writes: Write[]; position: Timestamp } | undefined> => {
  const found = await client
    .db('local')
    .collection('oplog.rs')
    .find<Uint8Array>({ ts: { $gte: position } }, { raw: true, projection: PROJECTION })
    .limit(MOST_ENTRIES + 1)
    .toArray();
  const [first, ...entries] = found.map((bytes) => fieldsOf(Buffer.from(bytes), bson));
  if (!positionOf(first)?.equals(position) || entries.length === MOST_ENTRIES) return undefined;
  const operations = entries.flatMap(partsOf).filter(concernsData);
  if (operations.some((entry) => entry.get('op') === 'c')) return undefined;
  return {
    writes: operations.map((entry) => ({
      namespace: namespaceOf(entry),
      id: documentOf(entry)?.get('_id'),
      isInsert: entry.get('op') === 'i',
    })),
    position: positionOf(entries.at(-1)) ?? position,
  };
};
