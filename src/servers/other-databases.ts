/** Names and compares the tables of an SQL server's other databases. */

import type { TableChanges } from '../model/table-changes.ts';

/**
 * The tables by their names, for each database. A database that could not be read has `undefined`.
 */
export type OtherTables<Table> = ReadonlyMap<string, ReadonlyMap<string, Table> | undefined>;

export const nameInDatabase = (database: string, table: string): string =>
  `${database}.${table}`.toLowerCase();

/**
 * A database counts as empty while it does not exist. One that could not be read at either moment
 * is left out, since all of its rows would seem to have come or gone.
 */
export const changesInOthers = <Table>(
  before: OtherTables<Table>,
  after: OtherTables<Table>,
  compare: (
    before: ReadonlyMap<string, Table>,
    after: ReadonlyMap<string, Table>,
    database: string,
  ) => TableChanges[],
): TableChanges[] =>
  [...new Set([...before.keys(), ...after.keys()])].sort().flatMap((database) => {
    const [oldTables, newTables] = [before, after].map((databases) =>
      databases.has(database) ? databases.get(database) : new Map<string, Table>(),
    );
    if (!oldTables || !newTables) return [];
    return compare(oldTables, newTables, database).map((changes) => ({
      ...changes,
      isInOtherDatabase: true as const,
    }));
  });
