/**
 * Recognises the rows that background jobs write, so that the serial check can leave them out. It
 * learns them from watches.
 *
 * For example, a job books fees. Each watch then shows new rows of `entries` whose `account` is
 * `fees`, and a change of the row `fees` in `accounts`. Only such rows are left out, so a lost
 * update of another account still shows.
 */

import { grouped } from '../../../../model/grouped.ts';
import { textOfRow } from '../../../../model/table-changes.ts';
import { columnsOf, type RowChange, withoutEmpty } from '../../learn/facts/row-changes.ts';

/** For each watch, the changes of one kind in one table. */
type Habit = readonly (readonly RowChange[])[];

const habitNameOf = ({ table, kind }: RowChange): string => `${kind} ${table}`;

const rowNameOf = ({ table, id }: RowChange): string => `${table} ${textOfRow(id)}`;

/** The columns that have changed in rows, each with the name of its row. */
const cellsOf = (changes: readonly RowChange[]): string[] =>
  changes
    .filter(({ kind }) => kind === 'changed')
    .flatMap((change) => Object.keys(change.values).map((name) => `${rowNameOf(change)} ${name}`));

/** Whether the latest of several watches has a value that the earlier ones have not. */
const keepsChanging = (habit: Habit, valueIn: (change: RowChange) => unknown): boolean => {
  const earlier = new Set(habit.slice(0, -1).flat().map(valueIn));
  return habit.length > 1 && habit.flat().some((change) => !earlier.has(valueIn(change)));
};

/**
 * Leaves out a new or removed row if it matches a job's rows in every column whose values stay the
 * same from watch to watch.
 */
const withoutRowsOf = (habit: Habit) => {
  const seen = habit.flat();
  const steadyColumns = Object.keys(seen[0]?.values ?? {})
    .filter((column) => column !== seen[0]?.idColumn)
    .filter((column) => !keepsChanging(habit, ({ values }) => values[column]))
    .map((column) => ({ column, known: new Set(seen.map(({ values }) => values[column])) }));
  return (change: RowChange): RowChange[] =>
    steadyColumns.every(({ column, known }) => known.has(change.values[column])) ? [] : [change];
};

/**
 * Leaves out the cells that a job was seen to change. If the job moves from row to row, its columns
 * are left out in all rows, except for the cells that the requests change.
 */
const withoutUpdatesOf = (habit: Habit, ofRequests: ReadonlySet<string>) => {
  const seen = new Set(cellsOf(habit.flat()));
  const moving = keepsChanging(habit, rowNameOf) ? habit.flat() : [];
  const columnsInAnyRow = new Set(moving.flatMap(({ values }) => Object.keys(values)));
  return (change: RowChange): RowChange[] => {
    const isKept = (column: string): boolean => {
      const cell = `${rowNameOf(change)} ${column}`;
      return !seen.has(cell) && (!columnsInAnyRow.has(column) || ofRequests.has(cell));
    };
    return [{ ...change, values: columnsOf(change.values, isKept) }];
  };
};

/**
 * Returns a function that leaves out what background jobs have written.
 * @param orders the changes of each serial order, in each of its repeats
 */
export const withoutJobsOf = (
  watches: readonly (readonly RowChange[])[],
  orders: readonly (readonly (readonly RowChange[])[])[] = [],
): ((changes: readonly RowChange[]) => RowChange[]) => {
  // A cell belongs to the requests if every repeat of an order changes it.
  const ofRequests = new Set(
    orders.flatMap((repeats) =>
      [...grouped(repeats.flatMap(cellsOf), String)].flatMap(([cell, { length }]) =>
        length > 1 && length === repeats.length ? cell : [],
      ),
    ),
  );
  const parts = watches.flatMap((watch) => [...grouped(watch, habitNameOf).values()]);
  const filters = new Map(
    [...grouped(parts, ([first]) => habitNameOf(first))].map(([name, habit]) => [
      name,
      habit[0][0].kind === 'changed' ? withoutUpdatesOf(habit, ofRequests) : withoutRowsOf(habit),
    ]),
  );
  return (changes) =>
    withoutEmpty(changes.flatMap((change) => filters.get(habitNameOf(change))?.(change) ?? change));
};
