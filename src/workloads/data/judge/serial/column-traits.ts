/**
 * Learns from the serial orders how two requests treat their columns, which decides the remedy of a
 * race. For example, a column that goes from 7 to 8 with either request, and to 9 with both, is a
 * counter. The text of a query cannot show that, since it only says `SET posts = $1`.
 */

import { isKeyName } from '../../../../model/data-names.ts';
import { grouped } from '../../../../model/grouped.ts';
import type { ColumnTraits, Counter } from '../../../../model/stored/difference.ts';
import { textOfRow } from '../../../../model/table-changes.ts';
import { differingFacts } from '../../learn/facts/facts.ts';
import { splitColumn } from '../../learn/facts/fields.ts';
import { MOVED_BY, NOW } from '../../learn/facts/readings.ts';
import type { Mismatch, Result } from './comparison.ts';
import { differingNames, subjectOf } from './difference.ts';
import { EXPIRES, KEY_ID } from './key-rows.ts';
import type { Reference } from './reference.ts';

/** One column of one row, or one leaf of its JSON, that some calls have changed. */
interface Cell {
  /** Equal for the same cell in another result. */
  readonly address: string;
  readonly table: string;
  readonly column: string;
  readonly value: string | null;
  /** How far it has moved. NaN unless it is a number that the store itself could add to. */
  readonly step: number;
}

type Cells = ReadonlyMap<string, Cell>;

interface Orders {
  /** What each of the two requests changes by itself. */
  readonly alone: readonly [Cells, Cells];
  /** The orders of both requests. `first` is a position in `alone`. */
  readonly together: readonly { readonly first: 0 | 1; readonly cells: Cells }[];
}

const numberIn = (text: string | null | undefined): number =>
  /^-?\d+(?:\.\d+)?$/.test(text ?? '') ? Number(text) : Number.NaN;

/** Removes the error that floating point adds to amounts such as 0.1. */
const rounded = (amount: number): number => Number(amount.toFixed(6));

const stepOf = (value: string | null, before: string | null | undefined): number =>
  value?.startsWith(MOVED_BY)
    ? numberIn(value.slice(MOVED_BY.length))
    : rounded(numberIn(value) - numberIn(before));

/** A new row has nothing by which another result could find it, but a new key has its name. */
const cellsOf = ({ changes, relations }: Result): Cells => {
  const written = changes.flatMap(({ table, kind, id, values, before = {} }): Cell[] => {
    const isKey = isKeyName(table);
    if (kind !== 'changed' && !(isKey && kind === 'new')) return [];
    const row = kind === 'new' ? values[KEY_ID] : textOfRow(id);
    // Redis counts a missing key from 0, but gives it no expiry.
    const start = isKey && values['expiry'] !== EXPIRES ? '0' : undefined;
    return Object.entries(values).map(([column, value]) => ({
      address: `${table} ${row} ${column}`,
      table,
      column,
      value,
      step: stepOf(value, before[column] ?? start),
    }));
  });
  const renewed = relations
    .filter(({ kind }) => kind === 'renewal')
    .flatMap(({ name, table, column, items }) =>
      items.map((row) => ({ address: name + row, table, column, value: NOW, step: Number.NaN })),
    );
  return new Map([...written, ...renewed].map((cell) => [cell.address, cell]));
};

const nameOf = ({ table, column }: Pick<Cell, 'table' | 'column'>): string =>
  subjectOf(table, column).what;

/** The cells that differ, by the name of their line in the table of differences. */
const differingCells = (one: Cells, other: Cells) => [
  ...grouped(
    [...one.values(), ...other.values()].filter(
      ({ address }) => one.get(address)?.value !== other.get(address)?.value,
    ),
    nameOf,
  ),
];

/**
 * A time that may also be absent, as in `deleted_at`, is a state and no mere timestamp. Neither is
 * a deadline that a request extends, since a lost month of a subscription is real harm.
 */
const timestampsIn = ({ nearest, trial }: Mismatch, renewed: readonly string[]): string[] => {
  const absent = differingFacts(nearest, trial).changes.flatMap(({ table, kind, values }) =>
    Object.keys(values)
      .filter((column) => values[column] === null || (isKeyName(table) && kind !== 'changed'))
      .map((column) => nameOf({ table, column })),
  );
  return differingNames(nearest, trial).filter(
    (what) => renewed.includes(what) && !absent.includes(what),
  );
};

/** Undefined unless both orders have been played. */
const ordersAmong = (samples: readonly Result[]): Orders | undefined => {
  const [one, other, forward, backward] = ['1', '2', '1,2', '2,1'].map((sides) => {
    const sample = samples.find(({ calls }) => calls.map(({ side }) => side).join() === sides);
    return sample && cellsOf(sample);
  });
  if (!one || !other || !forward || !backward) return undefined;
  return {
    alone: [one, other],
    together: [
      { first: 0, cells: forward },
      { first: 1, cells: backward },
    ],
  };
};

/** The steps of both requests, if they add up in either order, and the trial has made only one. */
const lostStepsOf = ({ address }: Cell, orders: Orders, trial: Cells): number[] | undefined => {
  const stepIn = (cells: Cells): number => cells.get(address)?.step ?? 0;
  const steps = orders.alone.map(stepIn);
  const sum = rounded(steps.reduce((total, step) => total + step));
  const addUp = !steps.includes(0) && orders.together.every(({ cells }) => stepIn(cells) === sum);
  return addUp && steps.includes(stepIn(trial)) ? steps : undefined;
};

/** A step other than 1 may be a private amount, such as a price. */
const changeInWords = (steps: readonly number[], showsValues: boolean): string => {
  const [step = 0, ...others] = new Set(steps);
  const isShown = others.length === 0 && (showsValues || Math.abs(step) === 1);
  return `${steps.every((one) => one < 0) ? '-' : '+'} ${isShown ? Math.abs(step) : '?'}`;
};

/** SQL adds to a whole column. Redis adds integers, to a whole key or to a field of a hash. */
const counterOf = (
  cells: readonly [Cell, ...Cell[]],
  steps: readonly number[],
  showsValues: boolean,
): Counter | undefined => {
  const paths = cells.flatMap(({ column }) => splitColumn(column).path || []);
  const canBeAdded = isKeyName(cells[0].table)
    ? steps.every(Number.isInteger) && !paths.some((path) => path.includes('.'))
    : paths.length === 0;
  if (!canBeAdded) return undefined;
  return {
    what: nameOf(cells[0]),
    change: changeInWords(steps, showsValues),
    ...(paths.length > 0 && { isField: true }),
  };
};

/** Whether just one request changes the cell, and the other keeps that change if it comes second. */
const hasOneWriter = ({ address, column, value }: Cell, { alone, together }: Orders): boolean =>
  splitColumn(column).path === '' &&
  !alone.every((cells) => cells.has(address)) &&
  together.some(({ first, cells }) =>
    [alone[first], cells].every((result) => result.get(address)?.value === value),
  );

/** A timestamp makes a poor condition, since two requests may write the same second. */
const contestedIn = ({ alone: [one, other] }: Orders): string[] => {
  const shared = [...one.values()].filter(({ address }) => other.has(address));
  const named = [...grouped(shared, ({ table }) => table).values()].flatMap((cells) =>
    cells.every(({ value }) => value === NOW) ? cells : cells.filter(({ value }) => value !== NOW),
  );
  return [...new Set(named.map(nameOf))];
};

export const columnTraitsOf = (
  mismatch: Mismatch,
  { serial, renewed }: Pick<Reference, 'serial' | 'renewed'>,
  showsValues: boolean,
): ColumnTraits => {
  const timestamps = timestampsIn(mismatch, renewed);
  const orders = ordersAmong(serial);
  if (!orders) return { timestamps };
  const trial = cellsOf(mismatch.trial);
  // If one request should have been refused, no better way to write the column is enough.
  const differing = mismatch.hasOtherReplies
    ? []
    : differingCells(cellsOf(mismatch.nearest), trial);
  return {
    timestamps,
    counters: differing.flatMap(([, cells]) => {
      const steps = cells.map((cell) => lostStepsOf(cell, orders, trial));
      if (!steps.every((lost) => lost !== undefined)) return [];
      return counterOf(cells, steps.flat(), showsValues) ?? [];
    }),
    writtenBack: differing.flatMap(([what, cells]) =>
      cells.every((cell) => !trial.has(cell.address) && hasOneWriter(cell, orders)) ? what : [],
    ),
    contested: contestedIn(orders),
  };
};
