/**
 * Says in which way the data differs from that of the same requests without a failover. Too little
 * is a limit of asynchronous replication, and too much is a bug. So a mere difference is not enough
 * for either: each needs the writes, or the rows, that show its direction.
 */

import { isKeyName } from '../../../model/data-names.ts';
import { grouped } from '../../../model/grouped.ts';
import type { LostWriteHarm } from '../../../model/lost-writes.ts';
import { without } from '../../../model/without.ts';
import { WORK_NODE } from '../../../model/work-route.ts';
import { differingFacts } from '../facts/facts.ts';
import { DESCRIBED } from '../facts/readings.ts';
import type { Mismatch, Result } from '../serial/comparison.ts';
import type { ObservedWrite } from '../serial/observation.ts';

export interface Loss {
  /** The shapes of the writes that the failover has forgotten. */
  readonly shapes: readonly string[];
  /** Whether the failover has forgotten confirmed work in this table or family of keys. */
  readonly hasForgotten: (table: string) => boolean;
}

const writesIn = ({ calls }: Result): ObservedWrite[] => calls.flatMap(({ writes }) => writes);

/** A write to an unknown table may have hit any. `name` may have its schema in front. */
const mayWriteTo = ({ table }: ObservedWrite, name: string): boolean =>
  table === undefined || name.split('.').includes(table);

const countOf = (shape: string, writes: readonly ObservedWrite[]): number =>
  writes.filter((write) => write.shape === shape).length;

/** The differing tables that the failover cannot have set back. Calls have a check of their own. */
const keptTablesOf = ({ tables }: Mismatch, { hasForgotten }: Loss): string[] =>
  tables.filter((table) => table !== WORK_NODE && !isKeyName(table) && !hasForgotten(table));

/** Whether both requests have made a write that no serial order makes as often. */
const hasRepeatedWrite = (mismatch: Mismatch, samples: readonly Result[], loss: Loss): boolean => {
  const { trial } = mismatch;
  const tables = keptTablesOf(mismatch, loss);
  const [first, ...later] = trial.calls.map(({ writes }) => writes);
  const isTooFrequent = ({ shape }: ObservedWrite): boolean =>
    samples.every((sample) => countOf(shape, writesIn(sample)) < countOf(shape, writesIn(trial)));
  return later
    .flat()
    .filter(({ shape }) => countOf(shape, first ?? []) > 0 && !loss.shapes.includes(shape))
    .some((write) => isTooFrequent(write) && tables.some((table) => mayWriteTo(write, table)));
};

const isSteady = (value: string | null): value is string =>
  value !== null && !value.startsWith(DESCRIBED);

const hasDigit = (value: string): boolean => /\d/.test(value);

interface NumberCell {
  readonly table: string;
  readonly column: string;
  readonly value: string;
  /** The row's other steady values, which are equal for the rows of two equal requests. */
  readonly restOfRow: string;
}

const textOfCell = ({ table, column, value }: NumberCell): string => [table, column, value].join();

/** The values of the new rows that have a digit, and do not vary by themselves. */
const numbersIn = ({ changes }: Result): NumberCell[] =>
  changes
    .filter(({ kind }) => kind === 'new')
    .flatMap(({ table, values }) => {
      const cells = Object.entries(values).flatMap(([column, value]) =>
        isSteady(value) ? { column, value } : [],
      );
      const restOfRow = JSON.stringify(cells.filter(({ value }) => !hasDigit(value)));
      return cells.flatMap((cell) => (hasDigit(cell.value) ? { table, ...cell, restOfRow } : []));
    });

/**
 * The numbers that tell otherwise equal rows apart. Rows that differ anyway, such as one counter for
 * each kind of event, may well have the same number once a job is lost.
 */
const serialNumbersIn = (result: Result): NumberCell[] => {
  const columns = grouped(numbersIn(result), ({ table, column, restOfRow }) =>
    [table, column, restOfRow].join(),
  );
  return [...columns.values()]
    .filter((cells) => cells.length > 1)
    .filter((cells) => new Set(cells.map(({ value }) => value)).size === cells.length)
    .flat();
};

const countsOf = (result: Result): Map<string, number> =>
  new Map([...grouped(numbersIn(result), textOfCell)].map(([text, { length }]) => [text, length]));

/** Whether two new rows share a value in a column in which the serial order gives each its own. */
const hasNumberTwice = (mismatch: Mismatch, loss: Loss): boolean => {
  const { trial, nearest } = mismatch;
  const tables = keptTablesOf(mismatch, loss);
  const inTurn = countsOf(nearest);
  const inTrial = countsOf(trial);
  const hasEqualNumbers = serialNumbersIn(nearest)
    .filter(({ table }) => tables.includes(table))
    .map(textOfCell)
    .some((text) => (inTrial.get(text) ?? 0) > (inTurn.get(text) ?? 0));
  // Values that vary by themselves, such as `2030-01-02/7`, are compared only by their equality.
  const hasEqualTokens = differingFacts(nearest, trial).relations.some(
    ({ kind, name, table, items }) =>
      kind === 'twins' &&
      tables.includes(table) &&
      items.every((count) => count === '1') &&
      trial.relations.some(
        (other) => other.name === name && other.items.some((one) => one !== '1'),
      ),
  );
  return hasEqualNumbers || hasEqualTokens;
};

const lacksWork = ({ trial, nearest, tables }: Mismatch, { hasForgotten }: Loss): boolean => {
  const unmade = without(writesIn(nearest), writesIn(trial), ({ shape }) => shape);
  return tables.some(
    (table) =>
      hasForgotten(table) ||
      (!isKeyName(table) && unmade.some((write) => mayWriteTo(write, table))),
  );
};

/** The worst harm. Undefined if the data differs in another way. */
export const harmIn = (
  mismatch: Mismatch,
  samples: readonly Result[],
  loss: Loss,
): LostWriteHarm | undefined => {
  if (hasRepeatedWrite(mismatch, samples, loss)) return 'repeated';
  if (hasNumberTwice(mismatch, loss)) return 'number';
  return lacksWork(mismatch, loss) ? 'missing' : undefined;
};
