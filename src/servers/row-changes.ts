/**
 * Compares the rows of SQL tables at two moments. Rows are compared as multisets, because a table
 * without a key may have duplicates.
 */

import type { TableChanges, TableRow } from '../model/table-changes.ts';

export interface RowDifference<Row> {
  readonly added: readonly Row[];
  readonly removed: readonly Row[];
}

/** Two rows are equal if `textOf` gives the same text for both. */
export const differenceOf = <Row>(
  before: readonly Row[],
  after: readonly Row[],
  textOf: (row: Row) => string,
): RowDifference<Row> => {
  const unmatched = new Map<string, Row[]>();
  for (const row of before) {
    const text = textOf(row);
    const duplicates = unmatched.get(text);
    if (duplicates) duplicates.push(row);
    else unmatched.set(text, [row]);
  }
  const added = after.filter((row) => unmatched.get(textOf(row))?.pop() === undefined);
  return { added, removed: [...unmatched.values()].flat() };
};

/** The partitions of a table may have their columns in different orders. */
const textOfRow = (row: TableRow): string => JSON.stringify(row, Object.keys(row).sort());

/**
 * Joins the entries of each table, and drops the rows that were both removed and added. A table
 * without any other rows is left out. The result is sorted by the name of the table.
 */
export const netChanges = (changes: readonly TableChanges[]): TableChanges[] =>
  [...new Set(changes.map(({ table }) => table))].sort().flatMap((table) => {
    const entries = changes.filter((entry) => entry.table === table);
    const { added, removed } = differenceOf(
      entries.flatMap((entry) => entry.removed),
      entries.flatMap((entry) => entry.added),
      textOfRow,
    );
    if (added.length === 0 && removed.length === 0) return [];
    return [{ table, key: entries.at(-1)?.key ?? [], added, removed }];
  });
