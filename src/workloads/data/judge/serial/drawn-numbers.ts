/**
 * Recognises numbers that are drawn from a counter, such as invoice numbers. At once, two requests
 * may rightly draw them in the other order, and a request that is refused leaves a gap. But no two
 * may get the same number.
 */

import { coversKey, isKeyName } from '../../../../model/data-names.ts';
import { grouped } from '../../../../model/grouped.ts';
import { memoized } from '../../../../model/memoized.ts';
import type { ObservedCall } from '../../service/rows/observation.ts';
import type { Result } from './comparison.ts';

/** A column of a table, as `nameOfColumn` gives it. */
type Column = string;

export const nameOfColumn = (table: string, column: string): Column => `${table} ${column}`;

export const cellsOf = memoized(({ changes }: Result) =>
  changes
    .filter(({ kind }) => kind !== 'removed')
    .flatMap((row) =>
      Object.entries(row.values).flatMap(([column, value]) =>
        value === null
          ? []
          : {
              name: nameOfColumn(row.table, column),
              row,
              column,
              value,
              old: row.before?.[column],
            },
      ),
    ),
);

export type Cell = ReturnType<typeof cellsOf>[number];

/** A counter is a whole number that had a value before. A key of Redis need not have had one. */
export const isCounter = ({ row, column, value, old }: Cell): boolean =>
  /^\d+$/.test(value) && (isKeyName(row.table) ? column === 'value' : Boolean(old));

/** Reads the one number in which texts such as `INV-2030-007` differ, or else their last number. */
const numberReaderOf = (texts: readonly string[]): ((text: string) => number) | undefined => {
  const numbersIn = (text: string): string[] => text.match(/\d+/g) ?? [];
  const distinct = [...new Set(texts)];
  const [first = [], ...others] = distinct.map(numbersIn);
  const moving = [...first.keys()].filter((at) => others.some((other) => other[at] !== first[at]));
  const forms = new Set(distinct.map((text) => text.replaceAll(/\d+/g, '0')));
  if (forms.size > 1 || first.length === 0 || moving.length > 1) return undefined;
  return (text) => Number(numbersIn(text).at(moving[0] ?? -1));
};

/** What one result has in a column. */
interface Draw {
  /** Distinct and sorted. */
  readonly numbers: readonly number[];
  readonly cells: readonly Cell[];
  /** The counters that have moved past all of these numbers. */
  readonly counters: readonly Cell[];
}

/**
 * Whether the counter has moved past all of these numbers. It stores either the last number that it
 * has given out, or the next one (a `lead` of 1).
 */
const hasGiven = ({ value, old }: Cell, numbers: readonly number[]): boolean =>
  [0, 1].some((lead) =>
    numbers.every((number) => number + lead > Number(old ?? 0) && number + lead <= Number(value)),
  );

/** Whether each sample has the same first number, and then the next ones. */
const areConsecutive = (draws: readonly Draw[]): boolean =>
  draws.every(({ numbers }) =>
    numbers.every((number, at) => number === Number(draws[0]?.numbers[0]) + at),
  );

/**
 * The counters that have given the numbers in the trial and in every sample. In at least one
 * sample, such a counter must have moved by exactly as many numbers as were stored.
 */
const sourcesOf = (atOnce: Draw, inTurn: readonly Draw[]): Column[] =>
  atOnce.counters
    .map(({ name }) => name)
    .filter((name) => {
      const unused = inTurn.map(({ counters, numbers }) => {
        const counter = counters.find((one) => one.name === name);
        return Number(counter?.value) - Number(counter?.old ?? 0) - numbers.length;
      });
      return Math.min(...unused) === 0;
    });

/** The lists that have each of these numbers once, such as a timeline with the ids of posts. */
const listsOf = (numbers: readonly number[], trial: Result): Column[] =>
  cellsOf(trial).flatMap(({ name, column, value }) => {
    const items = column.includes('*')
      ? value.split(', ').map((item) => item.split(': ').at(-1))
      : [];
    return numbers.every((number) => items.filter((item) => item === `${number}`).length === 1)
      ? name
      : [];
  });

/**
 * The keys from which a call has drawn a number with INCR. It need not have stored that number,
 * which may be a fencing token.
 */
const countersOf = ({ increments = [] }: ObservedCall, trial: Result): Column[] =>
  cellsOf(trial)
    .filter(isCounter)
    .filter(({ row }) =>
      increments.some(({ key, verb }) => verb === 'INCR' && coversKey(row.table, key)),
    )
    .map(({ name }) => name);

export interface DrawnNumbers {
  readonly columns: ReadonlySet<Column>;
  readonly counters: ReadonlySet<Column>;
}

/**
 * Finds the columns whose numbers are consecutive in every sample, and begin no lower in the trial.
 * For example, the samples store `INV-008` and `INV-009`, and a counter moves from 7 to 9. The
 * trial may then store only `INV-009`, if a refused request has drawn the 8.
 *
 * Pass the results with their keys, since the counter is often in Redis.
 */
export const drawnNumbersIn = (trial: Result, samples: readonly Result[]): DrawnNumbers => {
  const results = [trial, ...samples].map(cellsOf).map((cells) => ({
    counters: cells.filter(isCounter),
    newCells: grouped(
      cells.filter((cell) => !cell.old && !isCounter(cell)),
      ({ name }) => name,
    ),
  }));
  const found = [...(results[0]?.newCells.keys() ?? [])].flatMap((name) => {
    const resultsWithColumn = results.filter(({ newCells }) => newCells.has(name));
    const texts = resultsWithColumn
      .flatMap(({ newCells }) => newCells.get(name) ?? [])
      .map(({ value }) => value);
    const numberIn = numberReaderOf(texts);
    // A mere 1 shows no counter unless it is padded with zeros. Too many things are 1 in a small
    // test, such as a quantity and the id of the only user.
    const isPlainOne = (text: string): boolean => numberIn?.(text) === 1 && !/001/.test(text);
    if (!numberIn || texts.every(isPlainOne)) return [];
    const draws = resultsWithColumn.map(({ newCells, counters }): Draw => {
      const cells = newCells.get(name) ?? [];
      const numbers = [...new Set(cells.map(({ value }) => numberIn(value)))].sort((a, b) => a - b);
      return { cells, numbers, counters: counters.filter((one) => hasGiven(one, numbers)) };
    });
    const [atOnce, ...inTurn] = draws as [Draw, ...Draw[]];
    const sources = sourcesOf(atOnce, inTurn);
    const isCounted =
      sources.length > 0 ||
      inTurn.some(({ numbers }) => numbers.length > 1) ||
      draws.every(({ cells }) =>
        cells.every(({ row, value }) => row.countedId === numberIn(value)),
      );
    const beginsNoLower = Number(atOnce.numbers[0]) >= Number(inTurn[0]?.numbers[0]);
    return isCounted && beginsNoLower && areConsecutive(inTurn)
      ? { name, sources, numbers: atOnce.numbers }
      : [];
  });
  // Only a request that has not succeeded has a reason to draw a number and not use it.
  const unsuccessful = trial.calls.filter(({ outcome }) => outcome !== 'accepted');
  const sources = unsuccessful.length > 0 ? found.flatMap((column) => column.sources) : [];
  return {
    columns: new Set(found.flatMap(({ name, numbers }) => [name, ...listsOf(numbers, trial)])),
    counters: new Set([...sources, ...unsuccessful.flatMap((call) => countersOf(call, trial))]),
  };
};
