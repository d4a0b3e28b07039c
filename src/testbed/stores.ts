/**
 * Reads and resets the data on a run's servers, for the test of an application's data. That test
 * saves the data that `--setup` has left, restores it before each experiment, and compares
 * fingerprints (checksums) to tell whether a request has changed anything.
 *
 * A *store* is the client that does this for one PostgreSQL, MySQL or Redis server. Whatever cannot
 * be done ends in a StoreError with the reason, such as a denied permission.
 */

import { unescape as unescapeText } from 'node:querystring';
import { plainName } from '../history/queries/sql-names.ts';
import { DATA_NODE } from '../model/data.ts';
import { within } from '../model/deadline.ts';
import { firstLineOf, InfrastructureError } from '../model/errors.ts';
import type { ReadChanges, TableColumns } from '../model/table-changes.ts';
import type { Millis } from '../model/time.ts';
import {
  type Address,
  type Endpoint,
  hasAbility,
  type KnownServer,
  type TopologyKind,
} from '../model/topology.ts';
import { mysqlStore } from '../servers/kinds/mysql/store.ts';
import { postgresStore } from '../servers/kinds/postgresql/store.ts';
import { redisStore } from '../servers/kinds/redis/store.ts';
import { type SqlStore, type Store, UnrestorableData } from '../servers/store.ts';
import type { Shell } from './shell.ts';

/**
 * The data of a server could not be read, saved or restored. Its message is built to fit into
 * another sentence.
 */
export class StoreError extends InfrastructureError {}

/** A fault may have frozen the server, and a trial must not wait long for its list of locks. */
const BLOCKED_LIMIT: Millis = 2_000;

const POSTGRESQL = 'postgresql';

type ServerAccess = Pick<Shell, 'variables' | 'servers'>;

interface DataServer {
  readonly name: string;
  /** Undefined if the test has no client for this server. */
  readonly store: Store | SqlStore | undefined;
}

interface SqlServer extends DataServer {
  readonly store: SqlStore;
}

/** Only SQL stores have `read`. */
const isSql = (server: DataServer): server is SqlServer =>
  server.store !== undefined && 'read' in server.store;

/** Captures the kind and the rest of a URL such as `mysql+pymysql://app@host:3306/shop`. */
const URL_OF_STORE = /^(?:jdbc:)?(postgres|mysql|mariadb|redis)[\w+]*(:\/\/.+)/;

/** JDBC passes the credentials in the query of its URL. */
const endpointOf = ({ host, port }: Address, url: URL): Endpoint => {
  const username = unescapeText(url.username) || url.searchParams.get('user');
  const password = unescapeText(url.password) || url.searchParams.get('password');
  return { host, port, ...(username && { username }), ...(password && { password }) };
};

/**
 * Finds the kind of a server and its credentials in the values of the program's variables. Only a
 * URL with the server's address counts, so no database outside the test is ever touched.
 */
const storeAt = (address: Address, variables: readonly string[]): DataServer['store'] => {
  for (const text of variables.flatMap((value) => value.split(','))) {
    const [, kind, rest] = URL_OF_STORE.exec(text) ?? [];
    if (!kind || !URL.canParse(`db${rest}`)) continue;
    const url = new URL(`db${rest}`);
    const isThisServer =
      Number(url.port) === address.port && [address.host, 'localhost'].includes(url.hostname);
    if (!isThisServer) continue;
    const endpoint = endpointOf(address, url);
    if (kind === 'redis') return redisStore(endpoint);
    const database = unescapeText(url.pathname.slice(1)) || (endpoint.username ?? '');
    return kind === 'postgres'
      ? postgresStore({ endpoint, database, hasStandby: false })
      : mysqlStore(endpoint, database);
  }
  return undefined;
};

/** The store of a server that was recognised in the user's compose file. */
const storeOfKnown = (
  { host, port }: Address,
  { product, database, ...login }: KnownServer,
): Store => {
  const endpoint = { host, port, ...login };
  if (product === 'redis') return redisStore(endpoint);
  return product === 'postgresql'
    ? postgresStore({ endpoint, database, hasStandby: false })
    : mysqlStore(endpoint, database);
};

/**
 * The servers that may have data of the application. `nodes` are the lock's servers, and `data` is
 * the separate database of `--data`, if there is one. `on` is the kind of the lock's servers, or
 * `other` for the user's own.
 */
const dataServersOf = (
  { variables, servers: { nodes, data, known = {} } }: ServerAccess,
  on: TopologyKind,
): DataServer[] => {
  const values = Object.values(variables);
  const storeOf = (name: string, address: Address): DataServer['store'] =>
    storeAt(address, values) ?? (known[name] && storeOfKnown(address, known[name]));
  const ofDataOption = data ? [{ name: DATA_NODE, store: storeOf(DATA_NODE, data) }] : [];
  if (on.startsWith('postgresql')) {
    // A primary and its standby have one address.
    const address = { host: variables['PGHOST'] ?? '', port: Number(variables['PGPORT']) };
    const store = postgresStore({
      endpoint: address,
      database: 'postgres',
      hasStandby: hasAbility(on, 'succession'),
    });
    return [{ name: POSTGRESQL, store }, ...ofDataOption];
  }
  // With `--data`, a server such as our etcd is taken to hold only locks. Redis and the user's own
  // servers may still have data.
  const isRedis = hasAbility(on, 'redis');
  if (data && on !== 'other' && !isRedis) return ofDataOption;
  const lockServers = nodes.map(({ name, address }) => ({
    name,
    store: isRedis ? redisStore(address) : storeOf(name, address),
  }));
  return [...ofDataOption, ...lockServers];
};

/** Runs an action on a server's store, and names the action and the server if it fails. */
const withStore = async <T>(
  { name, store }: DataServer,
  action: 'reading' | 'saving' | 'restoring' | 'comparing',
  use: (store: Store) => Promise<T>,
): Promise<T> => {
  if (!store) {
    throw new StoreError(
      `no variable has a PostgreSQL, MySQL or Redis URL of the server "${name}"`,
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

export interface SavedData {
  /**
   * Restores the tables and keys that have changed, or only those whose name `includes` accepts. A
   * table's name is in lower case, without its schema and quotes. Id generators keep running.
   * @throws StoreError
   */
  restore(includes?: (name: string) => boolean): Promise<void>;
}

/** What the servers store at one moment. */
export interface StoredParts {
  /** A checksum of each key, and of each table by its name without schema and quotes. */
  readonly checksums: ReadonlyMap<string, string>;
  /** The servers whose data could not be read. */
  readonly unreadServers: readonly string[];
}

const saveServer = async (server: DataServer): Promise<SavedData> => {
  const restore = await withStore(server, 'saving', (store) => store.save());
  return {
    restore: (includes = () => true) => withStore(server, 'restoring', () => restore(includes)),
  };
};

const watchServer = async (server: SqlServer): Promise<ReadChanges> => {
  const readChanges = await withStore(server, 'comparing', () => server.store.watchRows());
  return () => withStore(server, 'comparing', readChanges);
};

export class Stores implements AsyncDisposable {
  readonly #servers: readonly DataServer[];

  /** `shell` must reach the servers directly, so that no fault affects the stores. */
  constructor(shell: ServerAccess, on: TopologyKind) {
    this.#servers = dataServersOf(shell, on);
  }

  get #databases(): SqlStore[] {
    return this.#servers.filter(isSql).map(({ store }) => store);
  }

  /** The names of the data servers that are no SQL database, and that `watchRows` does not see. */
  get serversWithoutRows(): string[] {
    return this.#servers.filter((server) => !isSql(server)).map(({ name }) => name);
  }

  /** Whether the server of this name, as the history has it, is an SQL database. */
  isSqlServer(node: string): boolean {
    const server = this.#servers.find(({ name }) => name === node);
    // The nodes of our PostgreSQL share one store.
    return server ? isSql(server) : this.#servers.some(({ name }) => name === POSTGRESQL);
  }

  /** The first SQL database, in which `--verify-sql` runs. */
  get sql(): SqlStore | undefined {
    return this.#databases[0];
  }

  /**
   * The statements that are waiting for a lock of another session right now, in all SQL databases.
   * Each is without its values, as the proxy records it, and a long one may be cut at its end.
   * Undefined if there is no such database, or if one does not tell in time. It never throws.
   */
  async blockedStatements(): Promise<readonly string[] | undefined> {
    const asked = Promise.all(this.#databases.map((store) => store.blockedStatements()));
    const lists = await within(BLOCKED_LIMIT, 'blocked statements', asked).catch(() => undefined);
    if (!lists?.length || lists.includes(undefined)) return undefined;
    return lists.flatMap((list) => list ?? []);
  }

  /**
   * A text that is equal for equal data, on all servers but that of `except`.
   * @throws StoreError if the test cannot see all of that data
   */
  async fingerprint(except?: Store): Promise<string> {
    // A server without a store stays in the list, so that it causes the error.
    const servers = this.#servers.filter(({ store }) => !store || store !== except);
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
        // The name of a key begins with the number of its database.
        const name = isSql(server) ? plainName(part) : part.replace(/^\d+:/, '');
        checksums.set(name, `${checksums.get(name) ?? ''}${checksum}`);
      }
    }
    return { checksums, unreadServers };
  }

  /**
   * Remembers the committed rows of all SQL databases, so that their changes can be listed.
   * @throws StoreError, as does a read of the changes
   */
  async watchRows(): Promise<ReadChanges> {
    const watches = await Promise.all(this.#servers.filter(isSql).map(watchServer));
    return async () => (await Promise.all(watches.map((readChanges) => readChanges()))).flat();
  }

  /**
   * The tables and columns that `watchRows` sees.
   * @throws StoreError
   */
  async columns(): Promise<TableColumns[]> {
    const lists = this.#servers
      .filter(isSql)
      .map((server) => withStore(server, 'comparing', () => server.store.columns()));
    return (await Promise.all(lists)).flat();
  }

  /**
   * The lower-case names of the views and tables, in all SQL databases, on which a statement may
   * touch other tables than it names.
   * @throws StoreError
   */
  async indirectNames(): Promise<readonly string[]> {
    const lists = await Promise.all(
      this.#servers
        .filter(isSql)
        .map((server) => withStore(server, 'reading', () => server.store.indirectNames())),
    );
    return [...new Set(lists.flat())].sort();
  }

  /** @throws StoreError if the test cannot save all of the data */
  async save(): Promise<SavedData> {
    const saved = await Promise.all(this.#servers.map(saveServer));
    return {
      async restore(includes) {
        await Promise.all(saved.map((ofServer) => ofServer.restore(includes)));
      },
    };
  }

  /** Closes the connections to the SQL databases. */
  async [Symbol.asyncDispose](): Promise<void> {
    for (const store of this.#databases) store[Symbol.dispose]();
  }
}

/** For `catch`: returns a StoreError as a value, and throws any other error on. */
export const asStoreError = (error: unknown): StoreError => {
  if (error instanceof StoreError) return error;
  throw error;
};
