/**
 * Recognises requests that take any free row, such as a voucher from a pool. With `SKIP LOCKED`, a
 * request rightly takes another one when the first is busy.
 */

import { grouped } from '../../../model/grouped.ts';
import { type TableRow, textOfRow } from '../../../model/table-changes.ts';
import { columnsOf, ID, type RowChange, tablesOf } from '../facts/row-changes.ts';
import type { Result } from './comparison.ts';
import { nameOfColumn } from './drawn-numbers.ts';

/** What made the row free, such as a `user_id` of null. */
const stateOf = ({ kind, values, before = {} }: RowChange): string =>
  kind === 'removed' ? kind : textOfRow(columnsOf(before, (column) => column in values));

const oldRowsIn = ({ changes }: Result, name: string): RowChange[] =>
  changes.filter(({ table, kind }) => table === name && kind !== 'new');

const formerOf = ({ kind, values, before = {} }: RowChange): TableRow =>
  kind === 'removed' ? values : before;

/** The values of each column that has been written, outside the removed rows. */
const writtenIn = ({ changes }: Result) =>
  grouped(
    changes
      .filter(({ kind }) => kind !== 'removed')
      .flatMap(({ table, values }) =>
        Object.entries(values).map(([column, value]) => ({ table, column, value })),
      ),
    ({ table, column }) => nameOfColumn(table, column),
  );

/** The columns that have only what tells the taken rows apart, such as a voucher's code. */
const copiesFrom = (pool: string, results: readonly Result[]): string[] => {
  const taken = results.map((result) => oldRowsIn(result, pool).map(formerOf));
  const written = results.map(writtenIn);
  return Object.keys(taken[0]?.[0] ?? {})
    .filter((column) => new Set(taken.flat().map((row) => row[column])).size > 1)
    .flatMap((column) => {
      const marks = taken.map((rows) => new Set(rows.map((row) => row[column])));
      const isCopy = (name: string): boolean =>
        written.every((cells, at) => cells.get(name)?.every(({ value }) => marks[at]?.has(value)));
      return [...(written[0]?.keys() ?? [])].filter(isCopy);
    });
};

export interface FreeRows {
  /** The tables in which both results have taken as many rows, all from the same state. */
  readonly pools: readonly string[];
  /** The columns that say which row was taken. */
  readonly columns: readonly string[];
}

export const freeRowsIn = (trial: Result, sample: Result): FreeRows => {
  const pools = tablesOf(trial.changes).filter((table) => {
    const atOnce = oldRowsIn(trial, table);
    const both = [...atOnce, ...oldRowsIn(sample, table)];
    const rows = new Set(both.map((change) => textOfRow(formerOf(change))));
    return (
      both.length === 2 * atOnce.length && rows.size > 1 && new Set(both.map(stateOf)).size === 1
    );
  });
  // A row may be taken by locking it and referring to it, without any change to the row itself.
  const references = [...writtenIn(trial)].flatMap(([name, [{ column }]]) =>
    ID.test(column) ? name : [],
  );
  return {
    pools,
    columns: [
      ...pools.flatMap((pool) => copiesFrom(pool, [trial, sample])),
      ...(trial.calls.some(({ skipsLocked }) => skipsLocked) ? references : []),
    ],
  };
};
