/** A server's data, which the test saves after `--setup` and restores before each trial. */

import type { Millis } from '../model/time.ts';

/** Saved data is kept in memory. A larger store is set up anew for each trial. */
export const MOST_SAVED_ROWS = 200_000;

export interface Store {
  /**
   * A fingerprint of each table or key. Undefined if the test cannot see or keep all of the data.
   */
  fingerprints(): Promise<ReadonlyMap<string, string> | undefined>;
  /** @returns a function that restores the named parts, and empties those that did not exist */
  save(): Promise<(changed: readonly string[]) => Promise<void>>;
}

export interface SqlStore extends Store {
  /** Whether it has no table. */
  isEmpty(): Promise<boolean>;
  /**
   * The statements that make this database from an empty one. Undefined if they would miss a part
   * of it.
   */
  dump(): Promise<readonly string[] | undefined>;
  /** Runs the statements of a dump. If one fails, the database stays empty. */
  load(statements: readonly string[]): Promise<void>;
  /**
   * Runs one statement of the user, which cannot write.
   * @returns each row as pairs of a column's name and its value
   */
  read(sql: string): Promise<readonly (readonly (readonly [string, unknown])[])[]>;
}

/** How long one statement may take, or wait for a lock of the application. */
export const STATEMENT_LIMIT: Millis = 10_000;
