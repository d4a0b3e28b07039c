/**
 * Finds the few differences in the data that a correct application can have without any fault. Each
 * *excuse* blurs something in both results, and all that remains must be equal.
 */

import { plainName } from '../../../../history/queries/sql-names.ts';
import type { DataFault } from '../../../../model/data.ts';
import { coversKey } from '../../../../model/data-names.ts';
import { grouped } from '../../../../model/grouped.ts';
import { without } from '../../../../model/without.ts';
import { differingFacts, within } from '../../learn/facts/facts.ts';
import { DESCRIBED } from '../../learn/facts/readings.ts';
import type { Relation } from '../../learn/facts/relations.ts';
import { type RowChange, textOfChange } from '../../learn/facts/row-changes.ts';
import type { ObservedCall } from '../../service/rows/observation.ts';
import { fittingSamples, type Result, shapesOf, writesOf } from './comparison.ts';
import { type DrawnNumbers, drawnNumbersIn, nameOfColumn } from './drawn-numbers.ts';
import { freeRowsIn } from './free-rows.ts';
import type { Reference } from './reference.ts';
import { tokenGapsIn } from './token-gaps.ts';
import { isUnfinished, writesTo } from './unfinished-calls.ts';

/**
 * - `numbers`: two calls have drawn their numbers from a counter in the other order.
 * - `token-gap`: a fencing token was skipped.
 * - `other-rows`: a call has taken another free row of a pool, such as another voucher.
 * - `other-batches`: a worker has put other jobs into one batch.
 * - `refused-write`: a call has recorded that the database refused its usual write.
 */
export type Excuse =
  | { readonly kind: 'numbers' | 'token-gap' | 'other-rows' | 'other-batches' | 'refused-write' }
  /** This call was refused or has failed, and has only added rows. */
  | { readonly kind: 'added-rows'; readonly call: ObservedCall };

interface Blur {
  /**
   * Each value in these columns is replaced by how often it occurs there, so that only duplicates
   * still show.
   */
  readonly columns: ReadonlySet<string>;
  /** In these tables, it does not matter which old row has changed. */
  readonly pools: readonly string[];
}

const blurred = (changes: readonly RowChange[], { columns, pools }: Blur): readonly RowChange[] => {
  if (columns.size === 0 && pools.length === 0) return changes;
  const cellsOf = ({ table, values }: RowChange) =>
    Object.entries(values)
      .filter(([column, value]) => value !== null && columns.has(nameOfColumn(table, column)))
      .map(([column, value]) => ({ column, text: `${nameOfColumn(table, column)} ${value}` }));
  const equals = grouped(changes.flatMap(cellsOf), ({ text }) => text);
  return changes.map((change) => {
    const isInPool = pools.includes(change.table);
    if (change.kind === 'removed') return isInPool ? { ...change, values: {} } : change;
    const counts = cellsOf(change).map(({ column, text }) => [
      column,
      `${equals.get(text)?.length}`,
    ]);
    // An unchanged row keeps its cached text.
    if (counts.length === 0 && !isInPool) return change;
    const values = { ...change.values, ...Object.fromEntries(counts) };
    return { ...change, values, id: isInPool ? {} : change.id };
  });
};

/** The rows that only the trial has. Undefined if it also lacks something. */
const surplusOf = (trial: Result, sample: Result, blur: Blur): RowChange[] | undefined => {
  const atOnce = blurred(trial.changes, blur);
  const inTurn = blurred(sample.changes, blur);
  const lacksRows = without(inTurn, atOnce, textOfChange).length > 0;
  return lacksRows ? undefined : without(atOnce, inTurn, textOfChange);
};

/**
 * Whether only values that vary anyway have changed, as when a framework encrypts the session anew
 * with every reply. That is excused only if no sample has a call with the same outcome, which would
 * show whether such a call usually writes them.
 */
const changesOnlyVaryingValues = (
  { kind, values }: RowChange,
  call: ObservedCall,
  samples: readonly Result[],
) =>
  kind === 'changed' &&
  Object.values(values).every((value) => value?.startsWith(DESCRIBED)) &&
  !samples.some(({ calls }) =>
    calls.some(({ side, outcome }) => side === call.side && outcome === call.outcome),
  );

/**
 * A new key counts as an added row, unless the call has moved it by an amount, as with INCRBY. It
 * is a balance then, whether or not it was there before.
 */
const isAddedRow = ({ kind, table }: RowChange, { increments = [] }: ObservedCall): boolean =>
  kind === 'new' && !increments.some(({ key, verb }) => verb !== 'INCR' && coversKey(table, key));

/** If unfinished calls can have left all of these rows, this is the call that left the first. */
const callThatLeft = (surplus: readonly RowChange[], trial: Result, samples: readonly Result[]) => {
  const unfinished = trial.calls.filter((call) => isUnfinished(call, samples));
  // A trigger writes to a table that no query names.
  const mayWrite = (call: ObservedCall, table: string): boolean =>
    writesTo(call, table) ||
    (call.writes.length > 0 && !trial.calls.some((other) => writesTo(other, table)));
  const adders = surplus.map((change) =>
    unfinished.find(
      (call) =>
        mayWrite(call, change.table) &&
        (isAddedRow(change, call) || changesOnlyVaryingValues(change, call, samples)),
    ),
  );
  return adders.includes(undefined) ? undefined : adders[0];
};

/**
 * Whether these rows may record that a unique index or a condition has stopped a call, as an audit
 * log does. A row that a usual call adds too is no such record, but a part of the work.
 */
const recordsRefusedWrite = (
  surplus: readonly RowChange[],
  trial: Result,
  samples: readonly Result[],
): boolean => {
  const usualRows = new Set(samples.flatMap(({ changes }) => changes.map(textOfChange)));
  const usualWrites = samples.flatMap(({ calls }) => shapesOf(calls[0]?.writes ?? []));
  const stopped = trial.calls.filter(({ vainWrites = [], writes }) =>
    vainWrites.some((shape) => usualWrites.includes(shape) && !shapesOf(writes).includes(shape)),
  );
  return surplus.every(
    (row) =>
      !usualRows.has(textOfChange(row)) &&
      stopped.some((call) => isAddedRow(row, call) && writesTo(call, row.table)),
  );
};

/**
 * A worker may mark its rows with its own id, or with that of a batch. Which jobs share one is
 * chance, so only a value that two workers have both generated shows a race.
 */
const isMarkOfWorker = (
  { kind, table, items }: Relation,
  trial: Result,
  samples: readonly Result[],
) => {
  const writesIn = (result: Result) =>
    writesOf(result).filter((write) => write.table === plainName(table));
  const isOfJobs = samples.some((sample) => writesIn(sample).some(({ isOfJob }) => isOfJob));
  const writers = new Set(writesIn(trial).map(({ by }) => by));
  const hasOneWriter = writers.size === 1;
  const isAboutEqualValues = kind === 'twins' || kind === 'copy';
  // Each item says how many rows had that value in the sample. None had a value of its own.
  const wasAlwaysShared = kind === 'twins' && !items.includes('1');
  return isOfJobs && isAboutEqualValues && (hasOneWriter || wasAlwaysShared);
};

const excuseAgainst = (
  sample: Result,
  trial: Result,
  drawn: DrawnNumbers & { readonly tokens: readonly string[] },
  samples: readonly Result[],
): Excuse | undefined => {
  const { pools, columns } = freeRowsIn(trial, sample);
  const broken = differingFacts(sample, trial).relations;
  const isOfTakenRow = ({ kind, table, column, target }: Relation): boolean =>
    kind !== 'twins' &&
    (pools.includes(table) ||
      pools.includes(target) ||
      columns.includes(nameOfColumn(table, column)));
  const unexcusedRelations = broken.filter((relation) => !isOfTakenRow(relation));
  if (!unexcusedRelations.every((relation) => isMarkOfWorker(relation, trial, samples)))
    return undefined;
  const numbers = [...drawn.columns, ...drawn.counters];
  // The first blur that makes the results fit names the excuse. The very first hides nothing, for
  // results that differ only in the relations that were excused above.
  const blurs = [
    {
      kind: unexcusedRelations.length > 0 ? 'other-batches' : 'other-rows',
      columns: new Set<string>(),
      pools: [],
    },
    { kind: 'numbers', columns: new Set(numbers), pools: [] },
    { kind: 'token-gap', columns: new Set([...numbers, ...drawn.tokens]), pools: [] },
    { kind: 'other-rows', columns: new Set([...numbers, ...columns]), pools },
  ] as const;
  // Most trials have no such numbers and no pool, so that all blurs are the same.
  const distinct = grouped(blurs, (blur) => `${[...blur.columns]};${blur.pools}`);
  for (const [{ kind, ...blur }] of distinct.values()) {
    const surplus = surplusOf(trial, sample, blur);
    if (surplus?.length === 0) return { kind };
    const call = surplus && callThatLeft(surplus, trial, samples);
    if (call) return { kind: 'added-rows', call };
    if (surplus && recordsRefusedWrite(surplus, trial, samples)) return { kind: 'refused-write' };
  }
  return undefined;
};

/** Whether the trial differs from a serial order only in fencing tokens that it was seen to skip. */
export const hasOnlySkippedTokens = (
  wholeTrial: Result,
  { serial, isData, clientOf }: Reference,
  fault: DataFault,
): boolean => {
  const trial = within(wholeTrial, isData);
  return fittingSamples(trial, serial, clientOf).some((sample) => {
    const gaps = tokenGapsIn({ trial, sample, samples: serial, fault }).filter(
      ({ isProved }) => isProved,
    );
    const blur = { columns: new Set(gaps.flatMap(({ columns }) => columns)), pools: [] };
    const data = within(sample, isData);
    return (
      gaps.length > 0 &&
      surplusOf(trial, data, blur)?.length === 0 &&
      differingFacts(data, trial).relations.length === 0
    );
  });
};

export const excuseFor = (
  wholeTrial: Result,
  reference: Reference,
  fault: DataFault,
): Excuse | undefined => {
  const { serial, interleaved, isData, clientOf } = reference;
  const drawn = drawnNumbersIn(wholeTrial, serial);
  const trial = within(wholeTrial, isData);
  for (const sample of fittingSamples(trial, [...serial, ...interleaved], clientOf)) {
    const tokens = tokenGapsIn({ trial, sample, samples: serial, fault }).flatMap(
      ({ columns }) => columns,
    );
    const excuse = excuseAgainst(within(sample, isData), trial, { ...drawn, tokens }, serial);
    if (excuse) return excuse;
  }
  return undefined;
};
