/** Asks a replica set's log of operations, the *oplog*, which documents have been written. */

import type { BSON, Timestamp } from 'mongodb';
import type { Session } from './client.ts';
import { EXACT_TYPES, isSystemDatabase } from './documents.ts';

/** With more entries, it is quicker to read all documents again. */
const MOST_ENTRIES = 5_000;

export interface Write {
  readonly namespace: string;
  /** The document's `_id`. */
  readonly id: unknown;
  readonly isInsert: boolean;
}

interface Entry {
  /** An insert, an update, a deletion, a command, or nothing. */
  readonly op: 'i' | 'u' | 'd' | 'c' | 'n';
  readonly ns: string;
  /** The command `applyOps` has the writes of a transaction, or of one batch. */
  readonly o?: { readonly _id?: unknown; readonly applyOps?: readonly Entry[] };
  /** The document of an update. */
  readonly o2?: { readonly _id?: unknown };
}

const FIELDS = ['op', 'ns', 'o._id', 'o2._id'];
const PROJECTION: BSON.Document = Object.fromEntries(
  ['ts', ...FIELDS, ...FIELDS.map((field) => `o.applyOps.${field}`)].map((field) => [field, 1]),
);

const concernsData = ({ op, ns }: Entry): boolean =>
  op !== 'n' && !isSystemDatabase(ns.slice(0, ns.indexOf('.')));

/**
 * The writes after the entry `position`, in their order, and the position of the last entry.
 * Undefined if the log cannot tell what has changed: it has lost that entry, or has a command such
 * as `drop`.
 */
export const writesSince = async (
  { client }: Session,
  position: Timestamp,
): Promise<{ writes: Write[]; position: Timestamp } | undefined> => {
  const [first, ...entries] = await client
    .db('local')
    .collection<Entry & { ts: Timestamp }>('oplog.rs')
    .find({ ts: { $gte: position } }, { ...EXACT_TYPES, projection: PROJECTION })
    .limit(MOST_ENTRIES + 1)
    .toArray();
  if (!first?.ts.equals(position) || entries.length === MOST_ENTRIES) return undefined;
  const operations = entries
    .flatMap((entry) => (entry.op === 'c' && entry.o?.applyOps) || entry)
    .filter(concernsData);
  if (operations.some(({ op }) => op === 'c')) return undefined;
  return {
    writes: operations.map(({ op, ns, o, o2 }) => ({
      namespace: ns,
      id: (op === 'u' ? o2 : o)?._id,
      isInsert: op === 'i',
    })),
    position: entries.at(-1)?.ts ?? position,
  };
};
