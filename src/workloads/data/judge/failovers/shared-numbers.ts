/**
 * Decides whether two requests have got the same number from a forgotten counter. A value counts as
 * a number if each usual request gets one of its own, whatever it looks like. A *counter* is a key
 * that each usual request moves on.
 */

import type { FollowUp } from '../../../../model/app-request.ts';
import { firstOfEach, grouped } from '../../../../model/grouped.ts';
import { without } from '../../../../model/without.ts';
import { DESCRIBED } from '../../learn/facts/readings.ts';
import { familyOfKey, type KeyFamily } from '../../play/failovers/forgotten-keys.ts';
import { lastCallOf, mayWriteTo, type Usual } from '../account/usual-work.ts';
import type { Result } from '../serial/comparison.ts';

/**
 * - `no-counter`: nothing shows that the equal values come from a forgotten counter.
 * - `may-restart`: the counter expires, and may then rightly give out its numbers again.
 */
export type NumberDoubt = 'no-counter' | 'may-restart';

export interface NumberSource {
  readonly usual: Usual;
  /** The keys that have done the harm, or else all forgotten ones. */
  readonly blamed: readonly KeyFamily[];
  /** The data after several usual requests in a row. Undefined if they were not played. */
  readonly series?: Result | undefined;
}

interface NumberEvidence extends NumberSource {
  readonly trial: Result;
  readonly followUp: FollowUp;
  /** Whether a table has data that the failover cannot have set back. */
  readonly isKept: (table: string) => boolean;
}

interface Column {
  readonly table: string;
  readonly column: string;
}

export const isCounter = ({ name }: KeyFamily, usual: Usual): boolean =>
  [...usual.retry, ...usual.new].some(({ movedKeys }) =>
    movedKeys?.some((key) => familyOfKey(key) === name),
  );

/** The columns that the calls have written, apart from foreign keys. */
const columnsIn = ({ changes }: Result): Column[] => {
  const cells = changes
    .filter(({ kind }) => kind !== 'removed')
    .flatMap(({ table, values, references }) =>
      Object.keys(values).flatMap((column) => (references?.[column] ? [] : { table, column })),
    );
  return firstOfEach(cells, ({ table, column }) => `${table} ${column}`);
};

const steadyValuesIn = ({ changes }: Result, { table, column }: Column): string[] =>
  changes
    .filter((row) => row.table === table && row.kind !== 'removed')
    .flatMap(({ values }) => values[column] ?? [])
    .filter((value) => !value.startsWith(DESCRIBED));

/** For each row that has a value in the column, how many rows have that value. */
const sharesIn = (result: Result, { table, column }: Column): number[] => {
  // Values that vary by themselves, such as `2030-01-02/7`, are known only by their equality.
  const twins = result.relations.find(
    (relation) =>
      relation.kind === 'twins' && relation.table === table && relation.column === column,
  );
  if (twins) return twins.items.map(Number);
  const equals = grouped(steadyValuesIn(result, { table, column }), String);
  return [...equals.values()].flatMap((values) => values.map(() => values.length));
};

const widestShareIn = (result: Result, column: Column): number =>
  Math.max(0, ...sharesIn(result, column));

/** The rows of one request may share its number, as the lines of an invoice do. */
const givesEachItsOwn = (before: Result, after: Result, column: Column): boolean =>
  sharesIn(before, column).length > 0 &&
  sharesIn(after, column).length === 2 * sharesIn(before, column).length &&
  widestShareIn(after, column) === widestShareIn(before, column);

/** Until a job has finished a row, that may have a placeholder. */
const hasFinished = (trial: Result, sample: Result, table: string): boolean =>
  !without(lastCallOf(sample).writes, lastCallOf(trial).writes, ({ shape }) => shape).some(
    (write) => mayWriteTo(write, table),
  );

const sharedColumnsIn = ({ trial, usual, followUp, isKept }: NumberEvidence): Column[] => {
  const [alone] = usual.alone;
  return columnsIn(trial).filter(
    (column) =>
      alone &&
      isKept(column.table) &&
      usual[followUp].every(
        (sample) =>
          givesEachItsOwn(alone, sample, column) &&
          widestShareIn(trial, column) > widestShareIn(sample, column) &&
          hasFinished(trial, sample, column.table),
      ),
  );
};

/**
 * A flag such as "first visit" also differs between two requests, but comes back in a series. If
 * none was played, the column must show the number that the counter has stored.
 */
const comesFrom = (
  counters: readonly KeyFamily[],
  column: Column,
  { trial, series, usual }: NumberEvidence,
): boolean => {
  if (series)
    return usual.alone.some((one) => widestShareIn(series, column) <= widestShareIn(one, column));
  const numbersIn = (text: string): number[] => (text.match(/\d+/g) ?? []).map(Number);
  const given = counters.flatMap(({ values }) => values).flatMap(numbersIn);
  const stored = steadyValuesIn(trial, column).flatMap(numbersIn);
  return stored.some((number) => given.includes(number));
};

export const sharedNumberIn = (evidence: NumberEvidence) => {
  const { blamed, usual } = evidence;
  const surplusOf = (columns: readonly Column[], doubt: NumberDoubt | undefined) => ({
    tables: [...new Set(columns.map(({ table }) => table))],
    doubt,
  });
  const shared = sharedColumnsIn(evidence);
  if (shared.length === 0) return undefined;
  // No key was forgotten, so the number has come from the database that failed over.
  if (blamed.length === 0) return surplusOf(shared, undefined);

  const counters = blamed.filter((family) => isCounter(family, usual));
  const counted = shared.filter(
    (column) => counters.length > 0 && comesFrom(counters, column, evidence),
  );
  if (counted.length === 0) return surplusOf(shared, 'no-counter');
  const mayRestart = counters.every(({ lifetime }) => Number.isFinite(lifetime));
  return surplusOf(counted, mayRestart ? 'may-restart' : undefined);
};
