/**
 * Leaves out the order of the arrays that the application uses as sets. Two requests that each add
 * a member to two such arrays may do so in a different order, and that does no harm.
 */

import { plainName } from '../../../../history/queries/sql-names.ts';
import { isRecord } from '../../../../model/is-record.ts';
import type { QueryTraits } from '../../../../model/stored/query-traits.ts';
import type { TableChanges, TableRow } from '../../../../model/table-changes.ts';

const sortedText = (value: unknown): string => {
  if (Array.isArray(value)) return `[${value.map(sortedText).sort()}]`;
  if (!isRecord(value)) return JSON.stringify(value);
  return `{${Object.entries(value).map(([name, member]) => `${JSON.stringify(name)}:${sortedText(member)}`)}}`;
};

/** The column may still have a plain value in some rows. */
const withSortedArrays = (text: string | null): string | null => {
  try {
    return text !== null && /^[[{]/.test(text) ? sortedText(JSON.parse(text)) : text;
  } catch {
    return text;
  }
};

export class UnorderedColumns {
  /** Such as `rooms.members`, in lower case. */
  readonly #names = new Set<string>();

  /** Call it with each query of the application. */
  see({ target, addsToSets = [] }: Partial<QueryTraits> = {}): void {
    for (const column of addsToSets) this.#names.add(`${target}.${column}`);
  }

  sorted(changes: TableChanges): TableChanges {
    if (this.#names.size === 0) return changes;
    const table = plainName(changes.table);
    const sortedRow = (row: TableRow): TableRow =>
      Object.fromEntries(
        Object.entries(row).map(([column, text]) => [
          column,
          this.#names.has(`${table}.${column.toLowerCase()}`) ? withSortedArrays(text) : text,
        ]),
      );
    return {
      ...changes,
      added: changes.added.map(sortedRow),
      removed: changes.removed.map(sortedRow),
    };
  }
}
