/**
 * Presents documents as the rows that the test compares. A collection is a table, and each top-level
 * field is a column. An embedded document or an array becomes JSON, whose parts the test compares
 * one by one.
 */

import { createHash } from 'node:crypto';
import { Binary, deserialize } from 'bson';
import { isRecord } from '../../../model/is-record.ts';
import { memoized } from '../../../model/memoized.ts';
import type { TableChanges, TableColumns, TableRow } from '../../../model/table-changes.ts';
import { netChanges } from '../../row-changes.ts';
import {
  bytesOf,
  type Collection,
  differingFrom,
  pairedCollections,
  type Snapshot,
} from './documents.ts';

/**
 * Mongoose counts its writes to arrays in this field. Two overlapping requests may both make a write
 * that the second of two serial ones skips, and that does no harm.
 */
export const VERSION_KEY = '__v';

/** The value as plain JSON, with sorted keys. An id or a time becomes a text. */
const plainValueOf = (value: unknown): unknown => {
  if (Array.isArray(value)) return value.map(plainValueOf);
  if (value instanceof Date) return value.toJSON();
  if (value instanceof Binary && value.sub_type !== Binary.SUBTYPE_UUID) {
    return value.toString('base64');
  }
  if (typeof value === 'number' && !Number.isFinite(value)) return String(value);
  if (!isRecord(value)) return value;
  const isOfOwnType = '_bsontype' in value && value.toString !== Object.prototype.toString;
  if (isOfOwnType) return String(value);
  const names = Object.keys(value).sort();
  return Object.fromEntries(names.map((name) => [name, plainValueOf(value[name])]));
};

const textOf = (value: unknown): string | null => {
  const plain = plainValueOf(value) ?? null;
  return plain === null || typeof plain === 'string' ? plain : JSON.stringify(plain);
};

const rowOf = (document: string): TableRow => {
  const options = { bsonRegExp: true, validation: { utf8: false } };
  const { [VERSION_KEY]: _, ...fields } = deserialize(bytesOf(document), options);
  return Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, textOf(value)]));
};

type CollectionName = Omit<Collection, 'documents'>;

/** The database is in front only if another one has a collection of the same name. */
const tableOf = ({ database, name }: CollectionName, all: readonly CollectionName[]): string => {
  const isAmbiguous = all.some((other) => other.name === name && other.database !== database);
  return (isAmbiguous ? `${database}.${name}` : name).toLowerCase();
};

export const changesBetween = (older: Snapshot, newer: Snapshot): TableChanges[] =>
  netChanges(
    pairedCollections(older, newer).map(({ before, after, ...collection }, _, all) => ({
      table: tableOf(collection, all),
      hasDocuments: true,
      key: ['_id'],
      added: differingFrom(before, after).map(rowOf),
      removed: differingFrom(after, before).map(rowOf),
    })),
  );

/** A collection has no schema, so its columns are the fields that its documents have now. */
export const columnsIn = (snapshot: Snapshot): TableColumns[] =>
  [...snapshot.values()].map((collection, _, all) => {
    const rows = [...collection.documents.values()].map(rowOf);
    return { table: tableOf(collection, all), columns: [...new Set(rows.flatMap(Object.keys))] };
  });

const checksumOf = memoized(({ documents }: Collection): string => {
  const hash = createHash('sha1');
  for (const id of [...documents.keys()].sort()) hash.update(documents.get(id) ?? '', 'latin1');
  return hash.digest('hex');
});

/** An empty collection is the same as none, since a restore only empties a new one. */
export const fingerprintsOf = (snapshot: Snapshot): Map<string, string> =>
  new Map(
    [...snapshot]
      .filter(([, { documents }]) => documents.size > 0)
      .map(([namespace, collection]) => [namespace, checksumOf(collection)]),
  );
