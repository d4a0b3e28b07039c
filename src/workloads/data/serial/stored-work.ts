/**
 * Compares what one request has stored with what it usually stores. A fault may rightly leave much
 * that no serial order has, such as the row of a failed attempt, a gap in ids or a count of tries.
 * So only two differences count here: usual work that is there too often, and usual work that is
 * not there.
 */

import { coversKey, isKeyName } from '../../../model/data-names.ts';
import { WORK_NODE } from '../../../model/work-route.ts';
import { type RowChange, tablesOf, textOfChange } from '../facts/row-changes.ts';
import { type Mismatch, type Result, shapesOf } from './comparison.ts';
import { EXPIRES } from './key-rows.ts';
import type { ObservedWrite } from './observation.ts';

/** The data of a trial beside the serial orders. */
export interface StoredWork {
  readonly mismatch: Pick<Mismatch, 'trial' | 'tables'>;
  /** The results of the request alone, and of the request with its retry. */
  readonly samples: readonly Result[];
  /** The tables in which workers look for jobs, and count their tries. */
  readonly queues: readonly string[];
}

const writesOf = ({ calls }: Result): ObservedWrite[] => calls.flatMap(({ writes }) => writes);

const changesIn = ({ changes }: Result, table: string): RowChange[] =>
  changes.filter((change) => change.table === table);

const ofSingleRequests = (samples: readonly Result[]): Result[] =>
  samples.filter(({ calls }) => calls.length === 1);

/** Whether a table of the serial check is among these tables or keys of a query. */
export const isAmong = (table: string, names: readonly string[]): boolean =>
  names.some((name) =>
    isKeyName(table) ? coversKey(table, name) : table.split('.').includes(name),
  );

/** A write to an unknown table may have hit any. */
const mayChange = ({ table: written }: ObservedWrite, table: string): boolean =>
  written === undefined || isAmong(table, [written]);

/** The tables that the request changes. The calls to an API have rules of their own. */
export const usualTablesOf = (samples: readonly Result[]): string[] =>
  tablesOf(ofSingleRequests(samples).flatMap(({ changes }) => changes)).filter(
    (table) => table !== WORK_NODE,
  );

/** The usual tables that only the work after the reply writes. */
export const jobTablesOf = (samples: readonly Result[]): string[] => {
  const writes = ofSingleRequests(samples).flatMap(writesOf);
  return usualTablesOf(samples).filter(
    (table) =>
      writes.some((write) => write.isOfJob && mayChange(write, table)) &&
      !writes.some((write) => !write.isOfJob && isAmong(table, [write.table ?? ''])),
  );
};

/**
 * The tables in which the work is there more often than after so many requests. Both the queries
 * and the data must show that: a write has taken effect too often, and its table has too many rows
 * that look like the usual ones, or a row that requests share has another value.
 */
export const repeatedTablesIn = (
  { mismatch: { trial, tables }, samples, queues }: StoredWork,
  requests: number,
): string[] => {
  const allowed = samples.filter(({ calls }) => calls.length <= requests);
  const exceedsUsual = (countIn: (result: Result) => number): boolean =>
    countIn(trial) > Math.max(0, ...allowed.map(countIn));
  const usualShapes = shapesOf(allowed.flatMap(writesOf));
  const repeatedWrites = writesOf(trial).filter(
    ({ shape }) =>
      usualShapes.includes(shape) &&
      exceedsUsual((result) => shapesOf(writesOf(result)).filter((one) => one === shape).length),
  );
  const isRepeatedIn = (table: string): boolean => {
    const usual = samples.flatMap((sample) => changesIn(sample, table));
    const usualTexts = new Set(usual.map(textOfChange));
    const countUsualRows = (result: Result): number =>
      changesIn(result, table).filter((row) => usualTexts.has(textOfChange(row))).length;
    if (exceedsUsual(countUsualRows)) return true;
    // A counter or a list in Redis is one key, which is new if the data of `--setup` lacks it.
    const isShared = ({ kind }: RowChange): boolean => kind === 'changed' || isKeyName(table);
    const allowedTexts = allowed.flatMap((sample) => changesIn(sample, table)).map(textOfChange);
    return (
      !queues.includes(table) &&
      usual.some(isShared) &&
      changesIn(trial, table).some(
        (row) => isShared(row) && !allowedTexts.includes(textOfChange(row)),
      )
    );
  };
  return usualTablesOf(samples).filter(
    (table) =>
      tables.includes(table) &&
      repeatedWrites.some((write) => mayChange(write, table)) &&
      isRepeatedIn(table),
  );
};

/** The tables in which the trial has changed fewer rows than the request ever does. */
export const missingTablesIn = ({ mismatch: { trial }, samples }: StoredWork): string[] =>
  usualTablesOf(samples).filter((table) =>
    ofSingleRequests(samples).every(
      (sample) => changesIn(trial, table).length < changesIn(sample, table).length,
    ),
  );

/**
 * The tables that differ, and lack a write that the request always makes. That may be the update of
 * a row which the request has added itself, so no count of rows shows it.
 */
const unwrittenTablesIn = (work: StoredWork): string[] => {
  const { mismatch, samples, queues } = work;
  const made = shapesOf(writesOf(mismatch.trial));
  const lacksWriteOf = (sample: Result, name: string): boolean =>
    writesOf(sample).some(
      ({ shape, table }) => table && isAmong(name, [table]) && !made.includes(shape),
    );
  return usualTablesOf(samples).filter(
    (table) =>
      mismatch.tables.includes(table) &&
      !queues.includes(table) &&
      ofSingleRequests(samples).every((sample) => lacksWriteOf(sample, table)),
  );
};

/** Whether a second request is confirmed too, and changes nothing in these tables. */
const isConfirmedWithout = (tables: readonly string[], samples: readonly Result[]): boolean =>
  samples.some(({ calls }) => {
    const { outcome, writes = [] } = calls[1] ?? {};
    const mayHaveWritten = tables.some((table) => writes.some((write) => mayChange(write, table)));
    return outcome === 'accepted' && !mayHaveWritten;
  });

/** Whether `--count` names this table. */
export const isCounted = (table: string, count: readonly string[] = []): boolean =>
  count.some((name) => name.toLowerCase() === table || isAmong(table, [name]));

/** What shows which work the confirmation of a request has promised. */
export interface Promised {
  /** The request has an idempotency key or `{job}`. */
  readonly hasIdentity: boolean;
  /** The tables and keys to which it has sent a write, whether or not that has arrived. */
  readonly attempted: readonly string[];
  /** The values of `--count`. */
  readonly count: readonly string[] | undefined;
}

/**
 * The tables that lack work which the latest request has promised by its confirmation. The test
 * cannot know which rows a service gives up on purpose, so each usual row counts.
 */
export const owedTablesIn = (work: StoredWork, promised: Promised): string[] => {
  const { mismatch, samples } = work;
  const { hasIdentity, attempted, count } = promised;
  // A status that no usual request gets, such as 202, may promise less.
  if (mismatch.trial.calls.at(-1)?.outcome !== 'accepted') return [];
  const usual = usualTablesOf(samples);
  const missing = [...new Set([...missingTablesIn(work), ...unwrittenTablesIn(work)])];
  const lacksAll = missing.length === usual.length;
  // A throttle confirms a second request without trying its write, so it promises no row. But work
  // that is done only once must be whole if it is there at all.
  const mayHaveThrottle = !hasIdentity && (lacksAll || !isConfirmedWithout(usual, samples));
  const mayBeThrottled = (table: string): boolean =>
    mayHaveThrottle && !isAmong(table, attempted) && isConfirmedWithout([table], samples);
  // Beside other work, a key that expires is a cache, a session or a rate limit.
  const expires = (table: string): boolean =>
    isKeyName(table) &&
    samples.some((sample) =>
      changesIn(sample, table).some(({ values }) => values['expiry'] === EXPIRES),
    );
  const isWork = (table: string): boolean =>
    lacksAll ||
    jobTablesOf(samples).includes(table) ||
    (count ? isCounted(table, count) : !expires(table));
  return missing.filter((table) => isWork(table) && !mayBeThrottled(table));
};

/**
 * Whether a confirmed request has stored its work without its usual call to an API, as when an order
 * is marked as paid and a crash then prevents the charge.
 */
export const lacksCallToApi = (work: StoredWork, hasIdentity: boolean): boolean => {
  const { mismatch, samples } = work;
  const callsIn = (result: Result): number => changesIn(result, WORK_NODE).length;
  const usualCalls = Math.min(...ofSingleRequests(samples).map(callsIn));
  const usual = usualTablesOf(samples);
  const isConfirmed = mismatch.trial.calls.at(-1)?.outcome === 'accepted';
  const hasStored = missingTablesIn(work).length < usual.length;
  // Behind a throttle, a second request stores its rows and rightly makes no call.
  const mayBeThrottled =
    !hasIdentity &&
    !isConfirmedWithout(usual, samples) &&
    samples.some((one) => one.calls[1]?.outcome === 'accepted' && callsIn(one) <= usualCalls);
  return isConfirmed && hasStored && callsIn(mismatch.trial) < usualCalls && !mayBeThrottled;
};

/** Whether all that the job stores is there twice. If only a part is, that may be a log of attempts. */
export const hasRepeatedWholeJob = (work: StoredWork): boolean => {
  const tables = jobTablesOf(work.samples).filter((table) => !work.queues.includes(table));
  const repeated = repeatedTablesIn(work, 1);
  return tables.length > 0 && tables.every((table) => repeated.includes(table));
};
