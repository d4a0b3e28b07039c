/**
 * Reads, saves and restores the other databases of a MySQL server. Many projects have one that the
 * application never uses, such as `app_test`. So empty tables are not read, and a database that
 * cannot be restored is only an error once it has changed.
 */

import type { TableColumns } from '../../../model/table-changes.ts';
import type { KeptConnection } from '../../kept-connection.ts';
import { nameInDatabase, type OtherTables } from '../../other-databases.ts';
import { UnrestorableData } from '../../store.ts';
import { restoreRows } from './restore.ts';
import { type Session, SYSTEM_DATABASES } from './session.ts';
import {
  type CheckedRows,
  type DatabaseRows,
  quotedName,
  RowCache,
  saveTables,
} from './table-rows.ts';
import { checkRowCount, checksumsOf, EMPTY_CHECKSUM, watchedTablesOf } from './tables.ts';
import { withSnapshot } from './transaction.ts';

const DATABASES = `select schema_name, database() from information_schema.schemata
  where schema_name not in ${SYSTEM_DATABASES} order by schema_name`;
/**
 * The error numbers for denied access to a database, a table or a column, and for a database that
 * has just been dropped.
 */
const OUT_OF_REACH = [1044, 1142, 1143, 1049];

type Checksums = ReadonlyMap<string, string>;

interface SavedDatabase {
  readonly checksums: Checksums;
  /** The rows, or the reason why they were not saved. */
  readonly rows: DatabaseRows | UnrestorableData;
}

/** By name. A database that the account may not read is undefined. */
export type SavedDatabases = ReadonlyMap<string, SavedDatabase | undefined>;

const EMPTY_DATABASE: SavedDatabase = { checksums: new Map(), rows: new Map() };

export interface DatabaseNames {
  readonly main: string;
  readonly others: readonly string[];
}

/** The server lists only the databases on which the account has some privilege. */
export const listDatabases = async ({ query }: Session): Promise<DatabaseNames> => {
  const rows = await query(DATABASES);
  const main = String(rows[0]?.[1] ?? '');
  return { main, others: rows.map(([name]) => String(name)).filter((name) => name !== main) };
};

const allChecksums = async (session: Session): Promise<Checksums> =>
  checksumsOf(session, await watchedTablesOf(session));

const nonEmptyChecksums = async (session: Session): Promise<Checksums> =>
  new Map([...(await allChecksums(session))].filter(([, sum]) => sum !== EMPTY_CHECKSUM));

const skipIfOutOfReach = (error: { errno?: number }): undefined => {
  if (!OUT_OF_REACH.includes(error.errno ?? 0)) throw error;
};

const rowsOf = (saved: SavedDatabase | undefined): DatabaseRows | undefined =>
  saved?.rows instanceof UnrestorableData ? undefined : saved?.rows;

export const savedTablesOf = (saved: SavedDatabases): OtherTables<CheckedRows> =>
  new Map([...saved].map(([name, database]) => [name, rowsOf(database)]));

const saveDatabase = (
  session: Session,
  earlier: DatabaseRows | undefined,
): Promise<SavedDatabase> =>
  withSnapshot(session, async () => {
    const checksums = await nonEmptyChecksums(session);
    try {
      await checkRowCount(session);
      return { checksums, rows: await saveTables(session, checksums, earlier) };
    } catch (error) {
      if (error instanceof UnrestorableData) return { checksums, rows: error };
      throw error;
    }
  });

export class OtherDatabases implements Disposable {
  readonly unread = new Set<string>();
  readonly #connection: KeptConnection<Session>;
  readonly #caches = new Map<string, RowCache>();

  /**
   * Takes over `connection`, and switches it from one database to the next. It can stay open, since
   * MySQL lets the application drop a database that another session has selected.
   */
  constructor(connection: KeptConnection<Session>) {
    this.#connection = connection;
  }

  #inDatabase<T>(
    name: string,
    work: (session: Session, cache: RowCache) => Promise<T>,
  ): Promise<T> {
    const cache = this.#caches.getOrInsertComputed(name, () => new RowCache());
    return this.#connection.use(async (session) => {
      await session.query(`use ${quotedName(name)}`);
      return work(session, cache);
    });
  }

  #checksumsOf(name: string): Promise<Checksums | undefined> {
    return this.#inDatabase(name, (session) =>
      withSnapshot(session, () => nonEmptyChecksums(session)),
    ).catch(skipIfOutOfReach);
  }

  /**
   * A database that cannot be read is undefined in the result, and is added to `unread`. That
   * includes one with too many rows, for which `checkRowCount` throws.
   */
  async read(
    names: readonly string[],
    checksumsOfTablesToRead = nonEmptyChecksums,
  ): Promise<OtherTables<CheckedRows>> {
    const databases = new Map<string, DatabaseRows | undefined>();
    for (const name of names) {
      const tables = await this.#inDatabase(name, async (session, cache) => {
        await checkRowCount(session);
        return withSnapshot(session, async () =>
          cache.read(session, await checksumsOfTablesToRead(session)),
        );
      }).catch(() => undefined);
      if (!tables) this.unread.add(name);
      databases.set(name, tables);
    }
    return databases;
  }

  async columns(names: readonly string[]): Promise<TableColumns[]> {
    return [...(await this.read(names, allChecksums))].flatMap(([name, tables = []]) =>
      [...tables].map(([table, { columns }]) => ({ table: nameInDatabase(name, table), columns })),
    );
  }

  async fingerprints(names: readonly string[]): Promise<Checksums> {
    const fingerprints = new Map<string, string>();
    for (const name of names) {
      for (const [table, checksum] of (await this.#checksumsOf(name)) ?? []) {
        fingerprints.set(`${name}.${table}`, checksum);
      }
    }
    return fingerprints;
  }

  async save(names: readonly string[], earlier?: SavedDatabases): Promise<SavedDatabases> {
    const saved = new Map<string, SavedDatabase | undefined>();
    for (const name of names) {
      const save = (session: Session) => saveDatabase(session, rowsOf(earlier?.get(name)));
      saved.set(name, await this.#inDatabase(name, save).catch(skipIfOutOfReach));
    }
    return saved;
  }

  /**
   * `names` are the databases that exist now. A database that was created after the save is
   * emptied, and one that the account could not read is left alone.
   * @throws UnrestorableData
   */
  async restore(
    names: readonly string[],
    saved: SavedDatabases,
    shouldRestore: (table: string) => boolean,
  ): Promise<void> {
    for (const name of new Set([...names, ...saved.keys()])) {
      const database = saved.has(name) ? saved.get(name) : EMPTY_DATABASE;
      if (database) await this.#restoreDatabase(name, database, shouldRestore);
    }
  }

  async #restoreDatabase(
    name: string,
    { checksums, rows }: SavedDatabase,
    shouldRestore: (table: string) => boolean,
  ): Promise<void> {
    const current = await this.#checksumsOf(name);
    const changed = [...checksums.keys(), ...(current?.keys() ?? [])]
      .filter((table) => checksums.get(table) !== current?.get(table))
      .map((table) => table.toLowerCase());
    if (!changed.some(shouldRestore)) return;
    if (!current) throw new UnrestorableData(`lost the database ${name}`);
    if (rows instanceof UnrestorableData) throw rows;
    await this.#inDatabase(name, async (session, cache) => {
      await restoreRows(session, rows, shouldRestore, async (tables) =>
        cache.read(session, await checksumsOf(session, tables)),
      );
      cache.expect(rows);
    });
  }

  [Symbol.dispose](): void {
    this.#connection[Symbol.dispose]();
  }
}
