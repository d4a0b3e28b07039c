/** Writes back the saved documents of one collection. Its indexes stay as they are. */

import type { BSON } from 'mongodb';
import type { Session } from './client.ts';
import { bytesOf, type Collection, type Documents, type Fields, fieldsOf } from './documents.ts';
import { fetchDocuments } from './mirror.ts';

/**
 * A query without a sort order returns documents in the order of their insertion. So the documents
 * behind a deleted one are inserted again after it, unless they are more than this.
 */
const MOST_REINSERTED = 1_000;
/** One command may have 16 MB. */
const BATCH = { bytes: 4_000_000, documents: 10_000 };

/** For each command: the name of its list, and the entry that it has for a document. */
const WRITES = {
  insert: ['documents', (fields: Fields) => fields],
  update: ['updates', (fields: Fields) => ({ q: { _id: fields.get('_id') }, u: fields })],
  delete: ['deletes', (fields: Fields) => ({ q: { _id: fields.get('_id') }, limit: 1 })],
} as const;

const batchesOf = (documents: readonly string[]): string[][] => {
  const batches: string[][] = [];
  let bytes = 0;
  for (const document of documents) {
    const last = batches.at(-1);
    bytes += document.length;
    if (last && bytes <= BATCH.bytes && last.length < BATCH.documents) {
      last.push(document);
    } else {
      batches.push([document]);
      bytes = document.length;
    }
  }
  return batches;
};

/** It has the server's code. The server's message is left out, since it may quote values. */
class RefusedWrite extends Error {}

/** @throws RefusedWrite */
const write = async (
  { client, bson }: Session,
  { database, name }: Omit<Collection, 'documents'>,
  command: keyof typeof WRITES,
  documents: readonly string[],
): Promise<void> => {
  const [list, entryOf] = WRITES[command];
  for (const batch of batchesOf(documents)) {
    const reply: BSON.Document = await client.db(database).command({
      [command]: name,
      [list]: batch.map((document) => entryOf(fieldsOf(bytesOf(document), bson))),
      // A validator may be newer than the document.
      ...(command !== 'delete' && { bypassDocumentValidation: true }),
      // Otherwise the application's next read with the concern `majority` could miss the write.
      writeConcern: { w: 'majority' },
    });
    const code: number | undefined = reply['writeErrors']?.[0]?.code;
    if (code !== undefined) throw new RefusedWrite(`error ${code} of ${command} in ${name}`);
  }
};

/** A capped collection drops its oldest document to make room, so its order is a part of its data. */
const isCapped = async ({ client }: Session, { database, name }: Collection): Promise<boolean> => {
  const listed = client.db(database).listCollections({ name }, { nameOnly: false });
  const [collection] = await listed.toArray();
  return collection?.options?.['capped'] === true;
};

/** Inserts the saved documents that `needsInsert` chooses by their ids, and replaces other changed ones. */
const writeBack = async (
  session: Session,
  collection: Collection,
  current: Documents,
  needsInsert: (id: string) => boolean,
): Promise<void> => {
  const saved = collection.documents;
  const ids = [...saved.keys()];
  const first = ids.findIndex(needsInsert);
  const behind = first === -1 ? [] : ids.slice(first);
  const keepsOrder = behind.length <= MOST_REINSERTED || (await isCapped(session, collection));
  const inserted = new Set(keepsOrder ? behind : behind.filter(needsInsert));
  const removed: string[] = [];
  const replaced: string[] = [];
  for (const [id, document] of current) {
    const original = saved.get(id);
    if (original === undefined || inserted.has(id)) removed.push(document);
    else if (original !== document) replaced.push(original);
  }
  await write(session, collection, 'delete', removed);
  await write(session, collection, 'update', replaced);
  const missing = [...inserted].map((id) => saved.get(id) as string);
  await write(session, collection, 'insert', missing);
};

export const restoreCollection = async (
  session: Session,
  collection: Collection,
  current: Documents,
): Promise<void> => {
  const saved = collection.documents;
  if (saved === current) return;
  try {
    await writeBack(session, collection, current, (id) => !current.has(id));
  } catch (error) {
    if (!(error instanceof RefusedWrite)) throw error;
    // The server inserts documents that it refuses as replacements, such as two that have swapped
    // the values of a unique index, or one with a field named `$price`.
    const present = await fetchDocuments(session, collection);
    await writeBack(session, collection, present, (id) => present.get(id) !== saved.get(id));
  }
};
