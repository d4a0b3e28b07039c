/**
 * Compares the rows of SQL tables at two moments. Rows are compared as multisets, because a table
 * without a key may have duplicates.
 */

import { type TableChanges, textOfRow } from '../model/table-changes.ts';
import { without } from '../model/without.ts';

export interface RowDifference<Row> {
  readonly added: readonly Row[];
  readonly removed: readonly Row[];
}

/** Two rows are equal if `textOf` gives the same text for both. */
export const differenceOf = <Row>(
  before: readonly Row[],
  after: readonly Row[],
  textOf: (row: Row) => string,
): RowDifference<Row> => ({
  added: without(after, before, textOf),
  removed: without(before, after, textOf),
});

/** The field `references` of a table's changes, which is absent if there are no foreign keys. */
export const referencesField = (
  targets: readonly (readonly [column: string, table: string])[],
): Pick<TableChanges, 'references'> =>
  targets.length === 0 ? {} : { references: Object.fromEntries(targets) };

/**
 * Merges all changes of each table, and drops the rows that were both removed and added. A table
 * with no remaining change is left out. The result is sorted by the name of the table.
 */
export const netChanges = (changes: readonly TableChanges[]): TableChanges[] =>
  [...new Set(changes.map(({ table }) => table))].sort().flatMap((table) => {
    const changesOfTable = changes.filter((change) => change.table === table);
    const { added, removed } = differenceOf(
      changesOfTable.flatMap((change) => change.removed),
      changesOfTable.flatMap((change) => change.added),
      textOfRow,
    );
    if (added.length === 0 && removed.length === 0) return [];
    return [{ ...(changesOfTable.at(-1) as TableChanges), added, removed }];
  });
