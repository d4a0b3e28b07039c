/**
 * The interfaces for saving and restoring a server's data. A test of the application's data runs
 * many trials (each tries one race or fault), and all must start from the same state. So the test
 * saves the data after `--setup`, compares fingerprints after a trial, and restores the parts
 * (tables or keys) that have changed. Redis, PostgreSQL and MySQL implement this in `kinds/`.
 */

import type { Millis } from '../model/time.ts';

/** Saved data is kept in memory. A store with more rows than this is set up anew for each trial. */
export const MOST_SAVED_ROWS = 200_000;

export interface Store {
  /**
   * A checksum of each table or key, by its name. Undefined if the test cannot see or save all of
   * the data.
   */
  fingerprints(): Promise<ReadonlyMap<string, string> | undefined>;
  /** A table's name in lower case, without its schema and quotes, or a key without its database. */
  nameOf(part: string): string;
  /**
   * Saves all data.
   * @returns a function that restores the named tables or keys, and empties those of them that did
   *   not exist when the data was saved
   */
  save(): Promise<(changed: readonly string[]) => Promise<void>>;
}

export interface SqlStore extends Store {
  /**
   * The statements that are waiting for a lock of another session, without their values. A long one
   * may be cut at its end. If the server will not tell, this throws or gives undefined.
   */
  blockedStatements(): Promise<readonly string[] | undefined>;
  /** Whether it has no table. */
  isEmpty(): Promise<boolean>;
  /**
   * The statements that recreate this database in an empty one. Undefined if they would miss a part
   * of it.
   */
  dump(): Promise<readonly string[] | undefined>;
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
