/**
 * Recognises bookkeeping columns, such as `attempts`, `last_error` and `published_at`. They may
 * rightly differ after a fault, because a job may have been tried twice, or may have been done before
 * the relay of an outbox could mark it as published.
 *
 * No name decides that. Such a column is in a row that the request has added, and has the same value
 * in each such row of the serial orders. A sum or a counter is in a row that requests share, and a
 * unique number or the outcome of a contest differs from request to request.
 */

import type { DataFault } from '../../../../model/data.ts';
import { isKeyName } from '../../../../model/data-names.ts';
import { without } from '../../../../model/without.ts';
import { differingFacts } from '../../learn/facts/facts.ts';
import { NOW } from '../../learn/facts/readings.ts';
import { type RowChange, textOfChange } from '../../learn/facts/row-changes.ts';
import type { Mismatch, Result } from './comparison.ts';
import { writesOf } from './comparison.ts';
import type { Reference } from './reference.ts';

interface Setting {
  readonly reference: Reference;
  /** The tables in which a worker looks for jobs. */
  readonly queues: readonly string[];
}

type Value = string | null | undefined;

const newRowsOf = ({ changes }: Result, table: string): RowChange[] =>
  changes.filter((row) => row.table === table && row.kind === 'new');

/** A count of attempts is usually 1, and one of failures 0. */
const countsMoreTries = (usual: Value, actual: Value): boolean =>
  (usual === '0' || usual === '1') && /^\d+$/.test(actual ?? '') && Number(actual) > Number(usual);

/** Whether a job's result shows in another table, so that a mark in this one is not its account. */
const hasResultBeside = (table: string, result: Result): boolean =>
  writesOf(result).some(
    (write) =>
      write.isOfJob &&
      result.changes.some(
        (row) => row.table !== table && row.table.split('.').includes(write.table ?? ''),
      ),
  );

const isBookkeepingIn = (
  table: string,
  { reference, queues }: Setting,
  { trial, nearest }: Mismatch,
): boolean => {
  const usualRows = newRowsOf(nearest, table);
  const rows = newRowsOf(trial, table);
  if (rows.length !== usualRows.length) return false;
  const sampledRows = reference.serial.flatMap((sample) => newRowsOf(sample, table));
  const columns = Object.keys(
    Object.assign({}, ...[...usualRows, ...rows].map((row) => row.values)),
  );
  const isBookkeeping = (column: string): boolean => {
    const [usual, ...otherValues] = new Set(sampledRows.map(({ values }) => values[column]));
    const mayLackMark =
      (usual === NOW || queues.includes(table)) && hasResultBeside(table, nearest);
    return (
      otherValues.length === 0 &&
      rows.every(
        ({ values: { [column]: actual } }) =>
          actual === usual || usual === null || countsMoreTries(usual, actual) || mayLackMark,
      )
    );
  };
  const otherColumns = columns.filter((column) => !isBookkeeping(column));
  const restOf = (row: RowChange): string =>
    textOfChange({
      ...row,
      values: Object.fromEntries(otherColumns.map((name) => [name, row.values[name] ?? null])),
    });
  return without(rows, usualRows, restOf).length === 0;
};

/** Whether a fault has left all rows and replies as usual, apart from such columns. */
export const differsOnlyInBookkeeping = (
  evidence: Setting & { readonly fault: DataFault },
  mismatch: Mismatch,
): boolean => {
  const { trial, nearest, tables, hasOtherReplies } = mismatch;
  const { changes, relations } = differingFacts(nearest, trial);
  return (
    evidence.fault !== 'race' &&
    !hasOtherReplies &&
    relations.length === 0 &&
    changes.every(({ kind, table }) => kind === 'new' && !isKeyName(table)) &&
    tables.every((table) => isBookkeepingIn(table, evidence, mismatch))
  );
};
