/**
 * Remembers when each new row was first seen. The stream sends one request at a time, and the test
 * looks at the data between two of them, so that time ties a row to its request.
 */

import { type TableChanges, type TableRow, textOfRow } from '../../../../../model/table-changes.ts';
import type { Nanos } from '../../../../../model/time.ts';

/** One read of the data. */
export interface Look {
  readonly began: Nanos;
  readonly ended: Nanos;
}

export interface NewRow {
  readonly values: TableRow;
  /** The end of the first look that has found it. */
  readonly seenAt: Nanos;
}

export interface NewRows extends Pick<TableChanges, 'table' | 'key' | 'references'> {
  /** As they are now, with the oldest first. */
  readonly rows: readonly NewRow[];
  /** Whether every row that was ever seen is still there. */
  readonly isWhole: boolean;
}

/** A row without a primary key seems new after each update, which only ties it less closely. */
const newRowsById = ({ key, added, removed }: TableChanges): Map<string, TableRow> => {
  const idOf = (row: TableRow): string =>
    key.length > 0 ? JSON.stringify(key.map((column) => row[column])) : textOfRow(row);
  const updated = new Set(removed.map(idOf));
  const copies = new Map<string, number>();
  const rows = new Map<string, TableRow>();
  for (const row of added) {
    const id = idOf(row);
    copies.set(id, (copies.get(id) ?? 0) + 1);
    if (!updated.has(id)) rows.set(`${id} ${copies.get(id)}`, row);
  }
  return rows;
};

export class RowLog {
  readonly looks: Look[] = [];
  /** By the table, and then by the id of the row. */
  readonly #seenAt = new Map<string, Map<string, Nanos>>();

  /** @param tables their changes since the first request */
  see(tables: readonly TableChanges[], look: Look): NewRows[] {
    this.looks.push(look);
    return tables.map((changes) => {
      const { table, key, references = {} } = changes;
      const seenAt = this.#seenAt.getOrInsert(table, new Map());
      const rows = [...newRowsById(changes)].map(([id, values]) => ({
        values,
        seenAt: seenAt.getOrInsert(id, look.ended),
      }));
      rows.sort((one, other) => one.seenAt - other.seenAt);
      const isWhole = key.length === 0 || rows.length === seenAt.size;
      return { table, key, references, rows, isWhole };
    });
  }
}
