/**
 * The rows by which a table differs between two moments. The serial check compares these changes
 * after two requests at once with the changes after the same requests one after the other. They
 * contain the user's values, so they stay in memory and never enter a run's history.
 */

import type { Millis } from './time.ts';

/** The value of each column as text, by the column's name. Equal values have equal texts. */
export type TableRow = Readonly<Record<string, string | null>>;

/** Equal for equal rows, whatever the order of their columns. */
export const textOfRow = (row: TableRow): string =>
  JSON.stringify(
    Object.keys(row)
      .sort()
      .map((column) => [column, row[column]]),
  );

export interface TableChanges {
  /** Its name in lower case and without quotes. Its schema is in front only if it is needed. */
  readonly table: string;
  /** Set if it is not in the application's main database. Its name is then `database.table`. */
  readonly isInOtherDatabase?: true;
  /** It is a collection, so a report calls its rows documents. */
  readonly hasDocuments?: true;
  /** The columns of its primary key. Empty if it has none. */
  readonly key: readonly string[];
  /** For each column that is a foreign key by itself, the table to which it refers. */
  readonly references?: Readonly<Record<string, string>>;
  /** An updated row is in both lists: its new form is `added`, and its old form is `removed`. */
  readonly added: readonly TableRow[];
  readonly removed: readonly TableRow[];
}

/** A table, named as in its changes, with the names of its columns. */
export interface TableColumns {
  readonly table: string;
  readonly columns: readonly string[];
}

/** Lists the tables whose rows differ from those at the moment when this function was made. */
export type ReadChanges = () => Promise<TableChanges[]>;

export interface StoredKey {
  /** A string as it is, and any other type as JSON. */
  readonly value: string;
  /** Its remaining time to live. Absent if it does not expire. */
  readonly ttl?: Millis;
}

/** A key of Redis that has come or gone, has another value, or has gained or lost its expiry. */
export interface KeyChange {
  readonly key: string;
  readonly before?: StoredKey;
  readonly after?: StoredKey;
}

/** A key that lives for less than this may expire during the test, and so cannot be counted. */
export const SHORT_LIFE: Millis = 3_600_000;
