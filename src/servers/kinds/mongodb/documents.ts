/**
 * The form in which the store keeps documents: their BSON, as a text with one character for each
 * byte. Such texts are compact, can be compared at once, and keep every type and every order of
 * fields.
 */

import type { BSON } from 'mongodb';

type Bson = typeof BSON;

/** The documents of one collection by their ids, in the order in which a scan returns them. */
export type Documents = ReadonlyMap<string, string>;

export interface Collection {
  readonly database: string;
  readonly name: string;
  readonly documents: Documents;
}

/** By namespace, such as `shop.orders`. An unchanged collection is the same object in each. */
export type Snapshot = ReadonlyMap<string, Collection>;

export const NO_DOCUMENTS: Documents = new Map();

/**
 * The server keeps its own state in these, under names that change with its version, so a restore
 * must not touch them. In `admin` all its collections begin with `system.`, as everywhere else.
 */
export const isSystemDatabase = (name: string): boolean => name === 'config' || name === 'local';

export const textOfBytes = (bytes: Uint8Array): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');

export const bytesOf = (document: string): Buffer => Buffer.from(document, 'latin1');

/** Where the first field begins, behind the document's length. */
const FIRST_FIELD = 4;

/** The key of a document in `Documents`. The server stores `_id` as the first field. */
export const idOf = (bytes: Uint8Array, bson: Bson): string => {
  const [[, , , offset = 0, length = 0] = []] = bson.onDemand.parseToElements(bytes);
  return textOfBytes(bytes.subarray(FIRST_FIELD, offset + length));
};

/** Keeps the types of numbers and of regular expressions. */
const EXACT_TYPES = { promoteValues: false, bsonRegExp: true } as const;

const EMBEDDED_DOCUMENT = 3;
const ARRAY = 4;

/** The value of one field, given with its type and its name. */
const scalarOf = (field: Buffer, bson: Bson): unknown => {
  const document = Buffer.alloc(FIRST_FIELD + field.length + 1);
  document.writeInt32LE(document.length);
  field.copy(document, FIRST_FIELD);
  return Object.values(bson.deserialize(document, EXACT_TYPES))[0];
};

/** A plain object would not do, since it moves fields with names such as `2024` to its front. */
export type Fields = ReadonlyMap<string, unknown>;

/** A document that the driver serializes to these very bytes. */
export const fieldsOf = (bytes: Buffer, bson: Bson): Fields => {
  const fields = new Map<string, unknown>();
  for (const [type, nameAt, nameLength, at, length] of bson.onDemand.parseToElements(bytes)) {
    const name = bytes.toString('utf8', nameAt, nameAt + nameLength);
    if (type === EMBEDDED_DOCUMENT || type === ARRAY) {
      const members = fieldsOf(bytes.subarray(at, at + length), bson);
      fields.set(name, type === ARRAY ? [...members.values()] : members);
    } else {
      fields.set(name, scalarOf(bytes.subarray(nameAt - 1, at + length), bson));
    }
  }
  return fields;
};

/** The documents of `documents` that `other` lacks, or has with other contents. */
export const differingFrom = (other: Documents, documents: Documents): string[] => {
  const differing: string[] = [];
  if (documents === other) return differing;
  for (const [id, document] of documents) if (other.get(id) !== document) differing.push(document);
  return differing;
};

/** Each collection that either snapshot has, with its documents in both. */
export const pairedCollections = (before: Snapshot, after: Snapshot) =>
  [...new Map([...before, ...after])].map(([namespace, { database, name }]) => ({
    database,
    name,
    before: before.get(namespace)?.documents ?? NO_DOCUMENTS,
    after: after.get(namespace)?.documents ?? NO_DOCUMENTS,
  }));
