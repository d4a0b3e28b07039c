/**
 * Reads the other databases of a PostgreSQL server. Each read has a new connection, because an open
 * one would keep the application from dropping that database, or from using it as a template.
 */

import { within } from '../../../model/deadline.ts';
import type { OtherTables } from '../../other-databases.ts';
import { STATEMENT_LIMIT, UnrestorableData } from '../../store.ts';
import { OTHER_DATABASES } from './catalog.ts';
import { Mirror, type Reading } from './mirror.ts';
import { isSameMoment, type Moment } from './moment.ts';
import { Session } from './session.ts';
import { MAINTENANCE, type StoreTarget, withNewClient } from './store-connection.ts';
import type { DatabaseState, TableState } from './table-state.ts';
import { withSnapshot } from './transaction.ts';

/** The code of the error for a database that does not exist. */
const NO_DATABASE = '3D000';

const DATABASES = `select oid, datname as name,
    case when datname = '${MAINTENANCE}' and has_database_privilege(oid, 'connect')
      then pg_database_size(oid) end as size
  from ${OTHER_DATABASES} order by datname`;

interface Database {
  readonly oid: number;
  readonly name: string;
  /** In bytes. It is only measured for the maintenance database, `postgres`. */
  readonly size: string | null;
}

export class OtherDatabases {
  readonly unread = new Set<string>();
  readonly #target: StoreTarget;
  /** By oid, since a database may be dropped and created again under its name. */
  readonly #mirrors = new Map<number, Mirror>();
  /**
   * The oids of the databases with too many rows, for which the mirror has thrown UnrestorableData.
   * Counting their rows again would take long.
   */
  readonly #tooLarge = new Set<number>();
  /**
   * The size at which the maintenance database was last seen without tables. It is not read again
   * until its size changes, as it does with the first row of a table. That saves a connection on
   * nearly every server.
   */
  #emptyMaintenanceSize: string | undefined;
  #listed: { readonly moment: Moment; readonly databases: readonly Database[] } | undefined;

  constructor(target: StoreTarget) {
    this.#target = target;
  }

  /**
   * A database that cannot be read is undefined in the result, and is added to `unread`. The
   * databases are read in turn, so that only one connection is needed. `main` is a current reading
   * of the main database, to which `session` is connected.
   */
  async read(session: Session, main: Reading): Promise<OtherTables<TableState>> {
    const databases = await this.#list(session, main);
    for (const oid of this.#mirrors.keys()) {
      if (!databases.some((database) => database.oid === oid)) this.#mirrors.delete(oid);
    }
    const states = new Map<string, DatabaseState | undefined>();
    for (const database of databases) {
      const tables = await this.#tablesOf(database, main.moment);
      if (!tables) this.unread.add(database.name);
      states.set(database.name, tables);
    }
    return states;
  }

  /** Whether some of the data may be outside the main database. */
  async #mayHaveData(session: Session, main?: Reading): Promise<boolean> {
    const databases = await (main ? this.#list(session, main) : session.query<Database>(DATABASES));
    if (databases.some(({ name }) => name !== MAINTENANCE)) return true;
    const [maintenance] = databases;
    if (!maintenance) return false;
    const tables = await this.#tablesOf(maintenance, main?.moment);
    // A maintenance database that could not be read counts only if it had too many rows.
    return tables ? tables.size > 0 : this.#tooLarge.has(maintenance.oid);
  }

  /** @throws UnrestorableData if the other databases may have data, since they are not restored */
  async checkUnused(session: Session, main?: Reading): Promise<void> {
    if (await this.#mayHaveData(session, main))
      throw new UnrestorableData('a second PostgreSQL database');
  }

  async #list(session: Session, { catalog, moment }: Reading): Promise<readonly Database[]> {
    if (!catalog.hasOtherDatabases) return [];
    if (!this.#listed || !isSameMoment(this.#listed.moment, moment)) {
      this.#listed = { moment, databases: await session.query<Database>(DATABASES) };
    }
    return this.#listed.databases;
  }

  async #tablesOf(
    { oid, name, size }: Database,
    moment: Moment | undefined,
  ): Promise<DatabaseState | undefined> {
    if (size === this.#emptyMaintenanceSize) return new Map();
    if (this.#tooLarge.has(oid)) return undefined;
    const mirror = this.#mirrors.getOrInsertComputed(oid, () => new Mirror());
    try {
      const { tables } =
        mirror.at(moment) ??
        (await withNewClient({ ...this.#target, database: name }, (client) => {
          const session = new Session(client);
          const reading = withSnapshot(session, () => mirror.read(session));
          // PgBouncer lets a query wait for minutes if it gets no connection to the database.
          return within(STATEMENT_LIMIT, name, reading);
        }));
      if (size !== null) this.#emptyMaintenanceSize = tables.size === 0 ? size : undefined;
      return tables;
    } catch (error) {
      if (error instanceof UnrestorableData) this.#tooLarge.add(oid);
      return (error as { code?: string }).code === NO_DATABASE ? new Map() : undefined;
    }
  }
}
