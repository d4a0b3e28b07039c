/**
 * Recognises requests that take any free row, such as a voucher from a pool. With `SKIP LOCKED`, a
 * request rightly takes another one when the first is busy.
 */

import { plainName } from '../../../../history/queries/sql-names.ts';
import { grouped } from '../../../../model/grouped.ts';
import { type TableRow, textOfRow } from '../../../../model/table-changes.ts';
import { columnsOf, type RowChange, tablesOf } from '../../learn/facts/row-changes.ts';
import type { Result } from './comparison.ts';
import { nameOfColumn } from './drawn-numbers.ts';

/**
 * The old values of the columns that have changed. They are what made the row free, such as a
 * `user_id` of null.
 */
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

/**
 * The columns into which a value was copied that identifies the taken row, such as a voucher's
 * code.
 */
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
  /**
   * The tables in which both results have taken the same number of rows, all from the same state.
   */
  readonly pools: readonly string[];
  /** The columns that say which row was taken. */
  readonly columns: readonly string[];
}

const skippedIn = ({ calls }: Result): string[] => calls.flatMap(({ skipped = [] }) => skipped);

/**
 * Whether a correct request had a reason to take another row: it has skipped busy rows, or the
 * other request was not accepted, and so gave its row back. Otherwise a stale read may have led to
 * that row, as when a deposit goes to a closed wallet.
 */
const mayPassOver = (table: string, trial: Result): boolean =>
  skippedIn(trial).includes(plainName(table)) ||
  trial.calls.some(({ outcome }) => outcome !== 'accepted');

const isPool = (table: string, trial: Result, sample: Result): boolean => {
  const atOnce = oldRowsIn(trial, table);
  const both = [...atOnce, ...oldRowsIn(sample, table)];
  const { size: distinctRows } = new Set(both.map((change) => textOfRow(formerOf(change))));
  const areAlike = both.length === 2 * atOnce.length && new Set(both.map(stateOf)).size === 1;
  const haveOnlySwapped = distinctRows === atOnce.length;
  return areAlike && distinctRows > 1 && (haveOnlySwapped || mayPassOver(table, trial));
};

/** A row may be taken by locking it and referring to it, without any change to the row itself. */
const referencesToSkipped = (trial: Result): string[] =>
  trial.changes.flatMap(({ table, values, references = {} }) =>
    Object.keys(values).flatMap((column) => {
      // Without a foreign key, the name suggests the table: `category_id` gives `categor`, which
      // also fits `categories`.
      const target = references[column] ?? /^(.+?)y?_?id$/i.exec(column)?.[1]?.toLowerCase();
      const isSkipped = target && skippedIn(trial).some((name) => name.includes(plainName(target)));
      return isSkipped ? nameOfColumn(table, column) : [];
    }),
  );

export const freeRowsIn = (trial: Result, sample: Result): FreeRows => {
  const pools = tablesOf(trial.changes).filter((table) => isPool(table, trial, sample));
  const copies = pools.flatMap((pool) => copiesFrom(pool, [trial, sample]));
  return { pools, columns: [...copies, ...referencesToSkipped(trial)] };
};
