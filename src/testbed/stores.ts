/**
 * Reads and resets the data on a run's servers, for the test of an application's data. That test
 * saves the data that `--setup` has left, restores it before each trial, and compares fingerprints
 * (checksums) to tell whether a request has changed anything.
 *
 * Whatever cannot be done ends in a StoreError with the reason, such as a denied permission.
 */

import { plainName } from '../history/queries/sql-names.ts';
import { within } from '../model/deadline.ts';
import { firstLineOf, InfrastructureError } from '../model/errors.ts';
import type { KeyChange, ReadChanges, TableChanges, TableColumns } from '../model/table-changes.ts';
import type { Millis } from '../model/time.ts';
import type { TopologyKind } from '../model/topology.ts';
import { keyChangesBetween, type Primaries } from '../servers/kinds/redis/key-changes.ts';
import { NO_KEYS, type RedisStore } from '../servers/kinds/redis/store.ts';
import {
  type RowStore,
  type SqlStore,
  STATEMENT_LIMIT,
  type Store,
  UnrestorableData,
} from '../servers/store.ts';
import {
  type DataServer,
  dataServersOf,
  hasRows,
  isRedis,
  isSql,
  POSTGRESQL,
  type ServerAccess,
} from './stores-servers.ts';

/**
 * The data of a server could not be read, saved or restored. Its message is built to fit into
 * another sentence.
 */
export class StoreError extends InfrastructureError {}

/** A fault may have frozen the server, and a trial must not wait long for its list of locks. */
const BLOCKED_LIMIT: Millis = 2_000;
/** One of several Redis servers counts as down if it is silent for this long. */
const SILENCE_LIMIT: Millis = 2_000;

/** Runs an action on a server's store, and names the action and the server if it fails. */
const withStore = async <T>(
  { name, store }: DataServer,
  action: 'reading' | 'saving' | 'restoring' | 'comparing',
  use: (store: Store) => Promise<T>,
): Promise<T> => {
  if (!store) {
    throw new StoreError(
      `no variable has a PostgreSQL, MySQL, MongoDB or Redis URL of the server "${name}"`,
    );
  }
  try {
    return await use(store);
  } catch (cause) {
    if (cause instanceof UnrestorableData) {
      const verb = action === 'comparing' ? 'compare' : 'restore';
      const reason = `the server "${name}" has ${cause.message}, which the test cannot ${verb}`;
      throw new StoreError(reason, { cause });
    }
    throw new StoreError(`${action} the data on "${name}" failed (${firstLineOf(cause)})`, {
      cause,
    });
  }
};

/** What each store has saved, by the name of its server. */
export type SavedData = ReadonlyMap<string, unknown>;

/**
 * For each SQL server by name, the statements that bring another run's id generators, such as
 * sequences, up to the values in this run.
 */
export type Generators = ReadonlyMap<string, readonly string[]>;

/** What the servers store at one moment. */
export interface StoredParts {
  /** A checksum of each key, and of each table by its name without schema and quotes. */
  readonly checksums: ReadonlyMap<string, string>;
  /** The servers whose data could not be read. */
  readonly unreadServers: readonly string[];
}

const watchServer = async (server: DataServer<RowStore>): Promise<ReadChanges> => {
  const readChanges = await withStore(server, 'comparing', () => server.store.watchRows());
  return () => withStore(server, 'comparing', readChanges);
};

/** The keys of each Redis primary that answers. */
const readPrimaries = async (
  servers: readonly DataServer<RedisStore>[],
  limit = servers.length > 1 ? SILENCE_LIMIT : STATEMENT_LIMIT,
): Promise<Primaries> => {
  const answers = servers.map(async (server) => {
    const keys = await withStore(server, 'comparing', () => server.store.readKeys(limit));
    return keys ? [[server.name, keys] as const] : [];
  });
  const primaries = new Map((await Promise.all(answers)).flat());
  if (primaries.size > 0) return primaries;
  // On a busy machine, a primary that runs may miss the short limit that is meant for a frozen one.
  if (limit === SILENCE_LIMIT) return readPrimaries(servers, STATEMENT_LIMIT);
  const names = servers.map(({ name }) => `"${name}"`).join(', ');
  throw new StoreError(`comparing the data on ${names} failed (no Redis primary answers)`);
};

/**
 * Gives the name of each first primary to the Redis that has taken over from it, and the other way
 * round. What was saved before a failover can then be restored, and compared with later states.
 */
const byPresentRole = async (servers: readonly DataServer[]): Promise<DataServer[]> => {
  const members = servers.filter(isRedis).filter(({ firstPrimary }) => firstPrimary !== undefined);
  const arePrimary = await Promise.all(members.map(({ store }) => store.isPrimary()));
  const primaries = members.filter((_, index) => arePrimary[index]);
  return servers.map((server) => {
    const { name, firstPrimary } = server;
    const [primary, rival] = primaries.filter((one) => one.firstPrimary === firstPrimary);
    const first = members.find((one) => one.name === firstPrimary);
    if (!primary || rival || !first) return server;
    if (name === first.name) return { name, store: primary.store };
    return name === primary.name ? { name, store: first.store } : server;
  });
};

export class Stores implements AsyncDisposable {
  /** The names of the document stores that a command or a compose file of the user starts. */
  readonly usersDocumentServers: readonly string[];
  readonly #servers: readonly DataServer[];

  /**
   * @param shell must reach the servers directly, so that no fault affects the stores
   * @param isWritten whether the application has written to a table. With it, large other tables
   *   are left out.
   */
  constructor(shell: ServerAccess, on: TopologyKind, isWritten?: (table: string) => boolean) {
    this.#servers = dataServersOf(shell, on);
    for (const { store } of this.#servers.filter(isSql)) store.bulk.isWritten = isWritten;
    this.usersDocumentServers = this.#servers
      .filter(
        ({ name, store }) =>
          store?.holds === 'documents' && !shell.servers.known?.[name]?.isBuiltIn,
      )
      .map(({ name }) => name);
  }

  #serversWithRows(except: readonly string[]): DataServer<RowStore>[] {
    return this.#servers.filter(hasRows).filter(({ name }) => !except.includes(name));
  }

  get #databases(): RowStore[] {
    return this.#servers.filter(hasRows).map(({ store }) => store);
  }

  get redis(): DataServer<RedisStore>[] {
    return this.#servers.filter(isRedis);
  }

  /** The names of the servers that `watchKeys` sees. */
  get redisServers(): string[] {
    return this.redis.map(({ name }) => name);
  }

  /** The names of the data servers for which the test has no client. */
  get unreadableServers(): string[] {
    return this.#servers.filter(({ store }) => !store).map(({ name }) => name);
  }

  /** The databases that `watchRows` has left out so far, because it could not read them. */
  get unreadDatabases(): string[] {
    return [...new Set(this.#databases.flatMap((store) => [...store.unreadDatabases]))].sort();
  }

  /** Whether the server of this name, as the history has it, is a database with rows. */
  isDatabase(node: string): boolean {
    const server = this.#servers.find(({ name, nodes }) => name === node || nodes?.includes(node));
    // The nodes of our PostgreSQL are not listed by their names, since they share one store.
    return server ? hasRows(server) : this.#servers.some(({ name }) => name === POSTGRESQL);
  }

  /** The SQL database, or else the first other one with rows. */
  get database(): RowStore | undefined {
    return this.sql ?? this.#databases[0];
  }

  /** The first SQL database, in which `--verify-sql` runs. */
  get sql(): SqlStore | undefined {
    return this.#servers.find(isSql)?.store;
  }

  /**
   * The statements that are waiting for a lock of another session right now, in all databases.
   * Each is without its values, as the proxy records it, and a long one may be cut at its end.
   * Undefined if there is no such database, or if one does not tell in time. It never throws.
   */
  async blockedStatements(): Promise<readonly string[] | undefined> {
    const asked = Promise.all(this.#databases.map((store) => store.blockedStatements()));
    const lists = await within(BLOCKED_LIMIT, 'blocked statements', asked).catch(() => undefined);
    if (!lists?.length || lists.includes(undefined)) return undefined;
    return lists.flatMap((list) => list ?? []);
  }

  /** Call this when an instance has died, so that the others need not wait for its transactions. */
  async endAbandonedTransactions(): Promise<void> {
    // If that fails, the server ends them itself in the end.
    await Promise.allSettled(this.#databases.map((store) => store.endAbandonedTransactions?.()));
  }

  /**
   * A text that is equal for equal data, on all servers but those of `except`.
   * @throws StoreError if the test cannot see all of that data
   */
  async fingerprint(except: readonly Store[] = []): Promise<string> {
    // A server without a store stays in the list, so that `withStore` throws for it.
    const servers = (await byPresentRole(this.#servers)).filter(
      ({ store }) => !store || !except.includes(store),
    );
    const fingerprints = await Promise.all(
      servers.map((server) => withStore(server, 'reading', (store) => store.fingerprints())),
    );
    return JSON.stringify(fingerprints.map((ofServer) => [...ofServer].sort()));
  }

  async parts(): Promise<StoredParts> {
    const checksums = new Map<string, string>();
    const unreadServers: string[] = [];
    for (const server of this.#servers) {
      const parts = await withStore(server, 'reading', (store) => store.fingerprints()).catch(
        asStoreError,
      );
      if (parts instanceof StoreError) unreadServers.push(server.name);
      for (const [part, checksum] of parts instanceof StoreError ? [] : parts) {
        // A Redis store puts the number of the database before each key, as in `0:orders`.
        const name = hasRows(server) ? plainName(part) : part.replace(/^\d+:/, '');
        // Tables or keys of the same name, in several schemas or servers, share one entry.
        checksums.set(name, `${checksums.get(name) ?? ''}${checksum}`);
      }
    }
    return { checksums, unreadServers };
  }

  /**
   * Remembers the committed rows of all databases, so that their changes can be listed.
   * @param except the names of servers to leave out
   * @throws StoreError, as does a read of the changes
   */
  async watchRows(except: readonly string[] = []): Promise<ReadChanges> {
    const watches = await Promise.all(this.#serversWithRows(except).map(watchServer));
    return async () => (await Promise.all(watches.map((readChanges) => readChanges()))).flat();
  }

  /**
   * Remembers the keys of all Redis primaries, so that their changes can be listed. A key that is
   * only on servers that are down counts as unchanged. A name is listed once for each database
   * number in which it has changed.
   * @throws StoreError if no primary answers, or if one refuses or has too many keys. So does a
   *   read of the changes.
   */
  async watchKeys(): Promise<() => Promise<KeyChange[]>> {
    const servers = this.redis;
    if (servers.length === 0) return async () => [];
    const before = await readPrimaries(servers);
    return async () => keyChangesBetween(before, await readPrimaries(servers));
  }

  /**
   * The tables and columns that `watchRows` sees.
   * @throws StoreError
   */
  async columns(except: readonly string[] = []): Promise<TableColumns[]> {
    const lists = this.#serversWithRows(except).map((server) =>
      withStore(server, 'comparing', () => server.store.columns()),
    );
    return (await Promise.all(lists)).flat();
  }

  /**
   * The lower-case names of the views and tables, in all databases, on which a statement may
   * touch other tables than it names.
   * @throws StoreError
   */
  async indirectNames(): Promise<readonly string[]> {
    const lists = await Promise.all(
      this.#servers
        .filter(hasRows)
        .map((server) => withStore(server, 'reading', () => server.store.indirectNames())),
    );
    return [...new Set(lists.flat())].sort();
  }

  /**
   * @param earlier an earlier result, whose unchanged parts are reused
   * @throws StoreError if the test cannot save all of the data
   */
  async save(earlier?: SavedData): Promise<SavedData> {
    const saved = (await byPresentRole(this.#servers)).map(async (server) => {
      const save = (store: Store) => store.save(earlier?.get(server.name));
      return [server.name, await withStore(server, 'saving', save)] as const;
    });
    return new Map(await Promise.all(saved));
  }

  /**
   * Restores the tables and keys that have changed, or only those whose name `includes` accepts. A
   * table's name is in lower case, without its schema and quotes. Id generators keep running, so
   * call `advanceGenerators` before restoring the data of another run.
   * @throws StoreError
   */
  async restore(saved: SavedData, includes = (_name: string): boolean => true): Promise<void> {
    await Promise.all(
      (await byPresentRole(this.#servers)).map((server) =>
        withStore(server, 'restoring', (store) => store.restore(saved.get(server.name), includes)),
      ),
    );
  }

  /** A former primary may be down, so only the present ones are asked. */
  async #redisPrimaries(): Promise<DataServer[]> {
    const servers = (await byPresentRole(this.redis)).filter(isRedis);
    const arePrimary = await Promise.all(servers.map(({ store }) => store.isPrimary()));
    return servers.filter((_, index) => arePrimary[index]);
  }

  /**
   * Like `save`, but only for Redis.
   * @throws StoreError
   */
  async saveKeys(): Promise<SavedData> {
    const saved = (await this.#redisPrimaries()).map(
      async (server) =>
        [server.name, await withStore(server, 'saving', (store) => store.save())] as const,
    );
    return new Map(await Promise.all(saved));
  }

  /**
   * Like `restore`, but leaves the tables alone, whose names may equal those of keys.
   * @throws StoreError
   */
  async restoreKeys(saved: SavedData, includes: (key: string) => boolean): Promise<void> {
    for (const server of await this.#redisPrimaries()) {
      await withStore(server, 'restoring', (store) =>
        store.restore(saved.get(server.name), includes),
      );
    }
  }

  /** @throws StoreError */
  async removeKeys(includes: (key: string) => boolean): Promise<void> {
    for (const server of await this.#redisPrimaries()) {
      await withStore(server, 'restoring', (store) => store.restore(NO_KEYS, includes));
    }
  }

  /** The rows of the databases by which two saved states differ. */
  changesBetween(before: SavedData, after: SavedData): TableChanges[] {
    return this.#servers
      .filter(hasRows)
      .flatMap(({ name, store }) => store.changesBetween(before.get(name), after.get(name)));
  }

  /** The keys of Redis by which two saved states differ. */
  keysChangedBetween(before: SavedData, after: SavedData): string[] {
    return this.redis.flatMap(({ name, store }) =>
      store.keysChangedBetween(before.get(name), after.get(name)),
    );
  }

  /** @throws StoreError */
  async generators(): Promise<Generators> {
    const ofServers = this.#servers.filter(isSql).map(async (server) => {
      const statements = await withStore(server, 'saving', () => server.store.generators());
      return [server.name, statements] as const;
    });
    return new Map(await Promise.all(ofServers));
  }

  /**
   * Keeps new rows from getting the ids that another run has given out.
   * @throws StoreError
   */
  async advanceGenerators(generators: Generators): Promise<void> {
    for (const server of this.#servers.filter(isSql)) {
      const statements = generators.get(server.name) ?? [];
      await withStore(server, 'restoring', () => server.store.advanceGenerators(statements));
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { store } of this.#servers) store?.[Symbol.dispose]();
  }
}

/** For `catch`: returns a StoreError as a value, and throws any other error on. */
export const asStoreError = (error: unknown): StoreError => {
  if (error instanceof StoreError) return error;
  throw error;
};
