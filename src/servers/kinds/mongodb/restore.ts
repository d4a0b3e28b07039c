/** Writes back the saved documents of one collection. Its indexes stay as they are. */

import type { BSON } from 'mongodb';
import { hasCode, type Session } from './client.ts';
import { bytesOf, type Collection, type Documents, fieldsOf } from './documents.ts';

/**
 * A query without a sort order returns documents in the order of their insertion. So the documents
 * behind a deleted one are inserted again after it, unless they are more than this.
 */
const MOST_REINSERTED = 1_000;
/** One command may have 16 MB. */
const BATCH = { bytes: 4_000_000, documents: 10_000 };
const DUPLICATE_KEY = 11_000;

type Fields = Map<string, unknown>;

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

/** @throws an error with the server's code. Its message is left out, since it may quote values. */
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
    if (code === undefined) continue;
    throw Object.assign(new Error(`error ${code} of ${command} in ${name}`), { code });
  }
};

/** The ids of the documents that must be inserted. */
const idsToInsert = (saved: Documents, current: Documents): Set<string> => {
  const ids = [...saved.keys()];
  const firstMissing = ids.findIndex((id) => !current.has(id));
  const behind = firstMissing === -1 ? [] : ids.slice(firstMissing);
  return new Set(behind.length > MOST_REINSERTED ? ids.filter((id) => !current.has(id)) : behind);
};

export const restoreCollection = async (
  session: Session,
  collection: Collection,
  current: Documents,
): Promise<void> => {
  const saved = collection.documents;
  if (saved === current) return;
  const inserted = idsToInsert(saved, current);
  const removed: string[] = [];
  const replaced: string[] = [];
  for (const [id, document] of current) {
    const original = saved.get(id);
    if (original === undefined || inserted.has(id)) removed.push(document);
    else if (original !== document) replaced.push(original);
  }
  await write(session, collection, 'delete', removed);
  await write(session, collection, 'update', replaced).catch(async (error: unknown) => {
    if (!hasCode(error, DUPLICATE_KEY)) throw error;
    // Two documents may have swapped the values of a unique index.
    await write(session, collection, 'delete', replaced);
    await write(session, collection, 'insert', replaced);
  });
  const missing = [...inserted].map((id) => saved.get(id) as string);
  await write(session, collection, 'insert', missing);
};
