/**
 * The interfaces for saving and restoring a server's data. A test of the application's data runs
 * many trials, and all must start from the same state. So the test saves the data after `--setup`,
 * compares fingerprints after a trial, and restores the parts (tables or keys) that have changed.
 * Each product of `products.ts` implements this in `kinds/`.
 *
 * Id generators, such as sequences, are not a part of the data, and keep running. An instance may
 * hold a block of ids in memory. If a restore set the generator back, another instance would get
 * the same block, and their duplicate keys would hide the races that the test looks for.
 */

import type { Socket } from 'node:net';
import type { ReadChanges, TableChanges, TableColumns } from '../model/table-changes.ts';
import type { Millis } from '../model/time.ts';

/** Saved data is kept in memory. A store with more rows than this is set up anew for each trial. */
export const MOST_SAVED_ROWS = 200_000;

/**
 * The test cannot save this data, or bring it back. The message says what the server has, such as
 * "a second database".
 */
export class UnrestorableData extends Error {}

/** @throws UnrestorableData if there are too many rows or keys to keep in memory */
export const checkSize = (count: number, unit: 'rows' | 'keys' | 'documents'): void => {
  if (count <= MOST_SAVED_ROWS) return;
  throw new UnrestorableData(`over ${MOST_SAVED_ROWS.toLocaleString('en-US')} ${unit}`);
};

/**
 * Hibernate keeps its id generators in tables where it uses no sequences, as on MySQL. Such a table
 * has this column, and a name that matches this pattern, which is valid in both dialects of SQL.
 */
export const ID_TABLE = { column: 'next_val', name: '_seq$|^hibernate_sequences?$' } as const;

/**
 * `Saved` is the form in which the store keeps saved data. A store keeps connections open until it
 * is disposed of.
 */
export interface Store<Saved = unknown> extends Disposable {
  /**
   * A checksum of each table or key, by a name that is unique on this server.
   * @throws UnrestorableData
   */
  fingerprints(): Promise<ReadonlyMap<string, string>>;
  /**
   * Saves all data. An SQL database is read from one snapshot.
   * @param earlier a state that was saved before. The result reuses its unchanged parts.
   * @throws UnrestorableData
   */
  save(earlier?: Saved): Promise<Saved>;
  /**
   * Restores the changed tables or keys whose name `includes` accepts. A table's name is in lower
   * case, without its schema and quotes. A table that is newer than the saved data is emptied, and
   * such a key is deleted. The data may come from another server with the same tables.
   */
  restore(saved: Saved, includes: (name: string) => boolean): Promise<void>;
}

/** A store whose data consists of rows, which the test compares one by one. */
export interface RowStore<Saved = unknown> extends Store<Saved> {
  /** A collection of documents counts as a table, and each of its documents as a row. */
  readonly holds: 'tables' | 'documents';
  /** The rows by which two saved states differ. */
  changesBetween(before: Saved, after: Saved): TableChanges[];
  /**
   * The statements that are waiting for a lock of another session, without their values. A long one
   * may be cut at its end. `orders.…` stands for any statement on that collection. If the
   * server will not tell, this throws or gives undefined.
   */
  blockedStatements(): Promise<readonly string[] | undefined>;
  /**
   * Aborts the transactions whose connection has closed. Only for a server on which a transaction
   * outlives its connection.
   */
  endAbandonedTransactions?(): Promise<void>;
  /**
   * Remembers the committed rows as they are now, and returns a function that reads the changes
   * since then.
   *
   * Each read of an SQL database sees one snapshot, and waits for no transaction unless that has
   * locked a whole table against readers. Materialized views, large objects and id generators are
   * left out. The database need not be restorable. The server's other databases are included, each
   * with a snapshot of its own.
   * @throws UnrestorableData if the main database has too many rows, as does a read of the changes
   */
  watchRows(): Promise<ReadChanges>;
  /** The other databases, or time series, that `watchRows` has had to leave out so far. */
  readonly unreadDatabases: ReadonlySet<string>;
  /**
   * The tables and columns that `watchRows` sees.
   * @throws UnrestorableData if there are too many rows
   */
  columns(): Promise<readonly TableColumns[]>;
  /**
   * The lower-case names of the tables and views through which a statement may touch tables that it
   * does not name. These are views, partitions, both sides of an inheritance, tables with a trigger
   * or a rule, and tables to which a foreign key with a cascading action refers.
   */
  indirectNames(): Promise<readonly string[]>;
  /** Whether it has no table and no sequence. */
  isEmpty(): Promise<boolean>;
}

export interface SqlStore<Saved = unknown> extends RowStore<Saved> {
  readonly holds: 'tables';
  /** Tell it which tables the application writes, and the store leaves large other ones out. */
  readonly bulk: { isWritten: ((table: string) => boolean) | undefined };
  /**
   * The statements that advance the id generators of another server to the values that they have on
   * this one.
   */
  generators(): Promise<readonly string[]>;
  /** Runs the statements from another store's `generators`. They never move a generator back. */
  advanceGenerators(statements: readonly string[]): Promise<void>;
  /**
   * The statements that recreate this database in an empty one, with the values of its id
   * generators.
   * @throws UnrestorableData that names the part which they would miss
   */
  dump(): Promise<readonly string[]>;
  /** A text that changes when an account is added, which no dump would have. */
  accounts(): Promise<string>;
  /** Runs the statements of a dump. If one fails, the database stays empty. */
  load(statements: readonly string[]): Promise<void>;
  /**
   * Runs one statement of the user, such as an invariant, in a read-only transaction.
   * @returns each row as pairs of a column's name and its value
   */
  read(sql: string): Promise<readonly (readonly (readonly [string, unknown])[])[]>;
}

/** How long one statement may take, or wait for a lock of the application. */
export const STATEMENT_LIMIT: Millis = 10_000;

/**
 * A frozen server enforces no timeout, and a client's own one leaves the later statements of that
 * connection waiting. Only the end of the socket fails them all.
 */
export const closeWhenSilent = (socket: Socket): void => {
  socket.setTimeout(STATEMENT_LIMIT + 2_000, () => socket.destroy(new Error('it does not answer')));
};
