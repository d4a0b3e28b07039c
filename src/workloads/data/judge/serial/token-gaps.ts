/**
 * Recognises a fencing token that has skipped numbers. A holder draws the token 1 and loses its
 * lock, the next one stores 2, and the database refuses the first. The row then has a 2 after one
 * successful request, which no serial order gives.
 *
 * A token that is lower than in the serial order is never excused, since a lost update or a token
 * that was given twice looks like that.
 */

import { plainName } from '../../../../history/queries/sql-names.ts';
import { type DataFault, interruptsCall } from '../../../../model/data.ts';
import { grouped } from '../../../../model/grouped.ts';
import { memoized } from '../../../../model/memoized.ts';
import type { ObservedCall } from '../../service/rows/observation.ts';
import { type Result, shapesOf, writesOf } from './comparison.ts';
import { type Cell, cellsOf, isCounter } from './drawn-numbers.ts';

/** The cells that have a whole number, by their column. Each trial looks them up in every sample. */
const numbersOf = memoized((result: Result) =>
  grouped(
    cellsOf(result).filter(({ value }) => /^\d+$/.test(value)),
    ({ name }) => name,
  ),
);

const cellsIn = (result: Result, column: string): readonly Cell[] =>
  numbersOf(result).get(column) ?? [];

const valuesIn = (result: Result, column: string): number[] =>
  cellsIn(result, column).map(({ value }) => Number(value));

/** A request may change more rows than a function can take as arguments. */
const highestOf = (values: readonly number[]): number =>
  values.reduce((highest, value) => Math.max(highest, value), Number.NEGATIVE_INFINITY);

/** Whether each call in turn raises the column by one at most. */
const countsCalls = (column: string, samples: readonly Result[]): boolean =>
  samples.every((sample) =>
    cellsIn(sample, column)
      .map(({ value, old }) => Number(value) - Number(old ?? 0))
      .every((step) => step >= 1 && step <= sample.calls.length),
  );

/** The counters in other tables or keys whose value the column has after each successful call. */
const countersBehind = ({ name, row }: Cell, samples: readonly Result[]): string[] => {
  const successes = samples.filter(
    (sample) =>
      sample.calls.every(({ outcome }) => outcome === 'accepted') &&
      valuesIn(sample, name).length > 0,
  );
  const isCopied = (counter: string): boolean =>
    successes.every(
      (sample) => valuesIn(sample, counter).join() === `${highestOf(valuesIn(sample, name))}`,
    );
  return successes
    .slice(0, 1)
    .flatMap((sample) => [...numbersOf(sample).values()].flat())
    .filter((cell) => isCounter(cell) && cell.row.table !== row.table)
    .map((cell) => cell.name)
    .filter((counter) => countsCalls(counter, samples) && isCopied(counter));
};

const writesIn = (result: Result, table: string) =>
  writesOf(result).filter((write) => write.table === undefined || write.table === plainName(table));

/** Whether the call has given up before one of these writes, or has begun again after its refusal. */
const hasStoppedShort = (
  { vainWrites = [], outcome, writes }: ObservedCall,
  shapes: readonly string[],
): boolean =>
  shapes.some((shape) =>
    shapesOf(writes).includes(shape)
      ? vainWrites.includes(shape)
      : outcome !== 'accepted' && (writes.length > 0 || vainWrites.includes(shape)),
  );

interface Comparison {
  readonly trial: Result;
  readonly sample: Result;
  /** All serial orders with their keys, since the counter is often in Redis. */
  readonly samples: readonly Result[];
  readonly fault: DataFault;
}

const drawsIn = ({ calls }: Result): number =>
  calls.flatMap(({ increments = [] }) => increments).filter(({ verb }) => verb.includes('INCR'))
    .length;

export interface TokenGap {
  /** The token's column, and the counters behind it. */
  readonly columns: readonly string[];
  /** The proxy has seen the further numbers being drawn. */
  readonly isProved: boolean;
}

/**
 * Whether the trial's calls can have skipped numbers in this table. An ordinary count that has been
 * raised too often is higher too, so one of these must hold:
 * - The column follows a counter, and no further write has raised it.
 * - After a fault, a call has stopped short of a write to its table.
 */
const maySkipIn = (
  table: string,
  hasCounter: boolean,
  { trial, sample, fault }: Comparison,
): boolean => {
  const usualWrites = writesIn(sample, table);
  if (hasCounter && writesIn(trial, table).length <= usualWrites.length) return true;
  const mayBeStopped = interruptsCall(fault) ? hasCounter : fault !== 'race';
  return mayBeStopped && trial.calls.some((call) => hasStoppedShort(call, shapesOf(usualWrites)));
};

/** Finds the columns in which the trial has a later token than the sample. */
export const tokenGapsIn = (comparison: Comparison): TokenGap[] => {
  const { trial, sample, samples } = comparison;
  return [...numbersOf(trial)].flatMap(([column, [cell]]) => {
    const inTurn = valuesIn(sample, column);
    const gap = highestOf(valuesIn(trial, column)) - highestOf(inTurn);
    if (inTurn.length === 0 || gap <= 0) return [];
    const counters = countersBehind(cell, samples);
    if (counters.length === 0 && !countsCalls(column, samples)) return [];
    const wasDrawn = drawsIn(sample) > 0 && drawsIn(trial) - drawsIn(sample) >= gap;
    if (!maySkipIn(cell.row.table, wasDrawn || counters.length > 0, comparison)) return [];
    // In a new row, the number may be that of an invoice, whose gaps deserve a warning.
    return { columns: [column, ...counters], isProved: wasDrawn && cell.row.kind === 'changed' };
  });
};
