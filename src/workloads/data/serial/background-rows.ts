/**
 * Recognises the rows that background jobs write, so that the serial check can leave them out. It
 * learns them from *watches*: times in which the instances got no request.
 *
 * For example, a job books fees. Each watch then shows new rows of `entries` whose `account` is
 * `fees`, and a change of the row `fees` in `accounts`. Only such rows are left out, so a lost
 * update of another account still shows.
 */

import { grouped } from '../../../model/grouped.ts';
import type { TableRow } from '../../../model/table-changes.ts';
import { columnsOf, type RowChange, withoutEmpty } from './row-changes.ts';

/** What the jobs do to one table, by one kind of change. */
interface Habit {
  /** The values that they use in a column. A column that is absent can have any value. */
  readonly values: ReadonlyMap<string, ReadonlySet<string | null | undefined>>;
  /** The columns that they change in existing rows. */
  readonly columns: ReadonlySet<string>;
}

const habitNameOf = ({ table, kind }: RowChange): string => `${kind} ${table}`;

/** What tells a job's row from a request's row. */
const markOf = ({ kind, id, values }: RowChange): TableRow => (kind === 'changed' ? id : values);

/** A column has a fixed set of values if the latest watch has added none to the earlier ones. */
const habitOf = (watches: readonly (readonly RowChange[])[]): Habit => {
  const earlier = watches.slice(0, -1).flat().map(markOf);
  const latest = (watches.at(-1) ?? []).map(markOf);
  const values = Object.keys(latest[0] ?? {})
    .map((column) => [column, new Set(earlier.map((row) => row[column]))] as const)
    .filter(([column, known]) => latest.every((row) => known.has(row[column])));
  const columns = watches.flat().flatMap((change) => Object.keys(change.values));
  return { values: new Map(values), columns: new Set(columns) };
};

/** Returns a function that leaves out what background jobs may have written. */
export const withoutJobsOf = (
  watches: readonly (readonly RowChange[])[],
): ((changes: readonly RowChange[]) => RowChange[]) => {
  const parts = watches.flatMap((watch) => [...grouped(watch, habitNameOf).values()]);
  const habits = new Map(
    [...grouped(parts, ([first]) => habitNameOf(first))].map(([name, alike]) => [
      name,
      habitOf(alike),
    ]),
  );
  const remainderOf = (change: RowChange): RowChange[] => {
    const habit = habits.get(habitNameOf(change));
    const mark = markOf(change);
    if (!habit || [...habit.values].some(([column, known]) => !known.has(mark[column]))) {
      return [change];
    }
    if (change.kind !== 'changed') return [];
    return [{ ...change, values: columnsOf(change.values, (name) => !habit.columns.has(name)) }];
  };
  return (changes) => withoutEmpty(changes.flatMap(remainderOf));
};
