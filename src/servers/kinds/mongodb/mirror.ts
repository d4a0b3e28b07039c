/**
 * Keeps a copy of the committed documents of all databases but the server's own. On a replica set,
 * a read fetches only the documents that the oplog names. A standalone server has no oplog, so
 * there each read fetches all of them. No read waits for a transaction.
 */

import type { Filter, Timestamp } from 'mongodb';
import { grouped } from '../../../model/grouped.ts';
import { sum } from '../../../model/sum.ts';
import { checkSize } from '../../store.ts';
import { helloOf, type Session } from './client.ts';
import {
  type Collection,
  type Documents,
  idOf,
  isSystemDatabase,
  type Snapshot,
  textOfBytes,
} from './documents.ts';
import { type Write, writesSince } from './oplog.ts';

type CollectionName = Omit<Collection, 'documents'>;

/** `type` is `collection`, `view` or `timeseries`. */
export const listCollections = async ({
  client,
}: Session): Promise<(CollectionName & { type: string | undefined })[]> => {
  const { databases } = await client.db().admin().listDatabases({ nameOnly: true });
  const lists = databases
    .filter(({ name }) => !isSystemDatabase(name))
    .map(async ({ name: database }) => {
      const listed = await client.db(database).listCollections({}, { nameOnly: true }).toArray();
      return listed.map(({ name, type }) => ({ database, name, type }));
    });
  return (await Promise.all(lists)).flat().filter(({ name }) => !name.startsWith('system.'));
};

export const fetchDocuments = async (
  { client, bson }: Session,
  { database, name }: CollectionName,
  filter: Filter<object> = {},
): Promise<Documents> => {
  const documents = new Map<string, string>();
  const cursor = client.db(database).collection(name).find<Uint8Array>(filter, { raw: true });
  for await (const bytes of cursor) {
    documents.set(idOf(bytes, bson), textOfBytes(bytes));
    checkSize(documents.size, 'documents');
  }
  return documents;
};

const areSame = (one: Documents, other: Documents): boolean => {
  const others = other.values();
  return one.size === other.size && [...one.values()].every((text) => text === others.next().value);
};

const readAll = async (
  session: Session,
  names: readonly CollectionName[],
  earlier: Snapshot,
): Promise<Snapshot> => {
  const collections = names.map(async ({ database, name }): Promise<[string, Collection]> => {
    const namespace = `${database}.${name}`;
    const documents = await fetchDocuments(session, { database, name });
    const known = earlier.get(namespace);
    const isUnchanged = known && areSame(known.documents, documents);
    return [namespace, isUnchanged ? known : { database, name, documents }];
  });
  return new Map(await Promise.all(collections));
};

const withWrites = async (
  session: Session,
  collection: Collection,
  writes: readonly Write[],
): Promise<Collection> => {
  const { bson } = session;
  const filter = { _id: { $in: writes.map(({ id }) => id) } } as Filter<object>;
  const current = await fetchDocuments(session, collection, filter);
  const documents = new Map(collection.documents);
  for (const write of writes) {
    const id = idOf(bson.serialize({ _id: write.id }), bson);
    const document = current.get(id);
    // An insert puts the document at the end, even if it has been there before.
    if (document === undefined || write.isInsert) documents.delete(id);
    if (document !== undefined) documents.set(id, document);
  }
  return { ...collection, documents };
};

export class Mirror {
  /** The namespaces that are left out, since a restore could not replace their documents. */
  readonly timeSeries = new Set<string>();
  #snapshot: Snapshot = new Map();
  /** The entry of the oplog up to which the snapshot has every write. */
  #position: Timestamp | undefined;

  /**
   * The documents as they are now. Reads must not overlap.
   * @throws UnrestorableData if there are too many
   */
  async read(session: Session): Promise<Snapshot> {
    const hello = await helloOf(session);
    // The store of the primary has the same data.
    if (hello['secondary'] || hello['arbiterOnly']) return new Map();
    if (!(await this.#catchUp(session))) {
      const byType = grouped(await listCollections(session), ({ type }) => type);
      for (const { database, name } of byType.get('timeseries') ?? []) {
        this.timeSeries.add(`${database}.${name}`);
      }
      this.#snapshot = await readAll(session, byType.get('collection') ?? [], this.#snapshot);
      // A later entry may be visible before an earlier one, but not before this one.
      this.#position = hello['lastWrite']?.majorityOpTime?.ts;
    }
    const sizes = [...this.#snapshot.values()].map(({ documents }) => documents.size);
    checkSize(sum(sizes), 'documents');
    return this.#snapshot;
  }

  /** @returns false if the oplog does not tell what has changed */
  async #catchUp(session: Session): Promise<boolean> {
    // The user of a compose file's server may not be allowed to read the oplog.
    const news = this.#position && (await writesSince(session, this.#position).catch(() => {}));
    if (!news) return false;
    const written = [...grouped(news.writes, ({ namespace }) => namespace)];
    if (written.some(([namespace]) => !this.#snapshot.has(namespace))) return false;
    const updated = written.map(async ([namespace, writes]) => {
      const collection = this.#snapshot.get(namespace) as Collection;
      return [namespace, await withWrites(session, collection, writes)] as const;
    });
    this.#snapshot = new Map([...this.#snapshot, ...(await Promise.all(updated))]);
    this.#position = news.position;
    return true;
  }
}
