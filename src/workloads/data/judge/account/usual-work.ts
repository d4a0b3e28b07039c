/** Learns the usual work of a request from its serial orders, as the parts that the account needs. */

import type { RequestIdentity } from '../../../../model/app-request.ts';
import { coversKey, isKeyName } from '../../../../model/data-names.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import { differingChanges, type RowChange, tablesOf } from '../../learn/facts/row-changes.ts';
import type { ObservedCall, ObservedWrite } from '../../service/rows/observation.ts';
import type { Result } from '../serial/comparison.ts';
import { isAnsweredAsDuplicate, writesOf } from '../serial/comparison.ts';
import { EXPIRES } from '../serial/key-rows.ts';
import { hasFollowUp } from '../serial/orders.ts';
import type { Part, Range } from './account.ts';

/** The samples of a request without any fault: by itself, and with each kind of follow-up. */
export interface Usual {
  readonly alone: readonly Result[];
  readonly retry: readonly Result[];
  /** Empty if the test cannot make a new request, or has not needed one. */
  readonly new: readonly Result[];
}

export interface UsualPart extends Part {
  /** Set if it counts this write to the table, and not the table's rows. */
  readonly shape?: string;
  /** Only the work after the reply writes its table. */
  readonly isOfJob: boolean;
}

export interface WorkRules {
  readonly identity?: RequestIdentity | undefined;
  /** The tables in which workers look for jobs, and count their tries. */
  readonly queues: readonly string[];
  /** The tables of `--count`. */
  readonly counted?: readonly string[] | undefined;
  /** `--delivery` allows a call to the API to be lost. */
  readonly mayLoseCalls?: boolean;
}

export const usualIn = (samples: readonly Result[]): Usual => {
  const pairs = samples.filter(({ calls }) => calls.length === 2 && hasFollowUp(calls));
  return {
    alone: samples.filter(({ calls }) => calls.length === 1),
    retry: pairs.filter(({ order }) => order?.followUp !== 'new'),
    new: pairs.filter(({ order }) => order?.followUp === 'new'),
  };
};

export const lastCallOf = ({ calls }: Result): ObservedCall => calls.at(-1) as ObservedCall;

export const changesIn = ({ changes }: Result, table: string): RowChange[] =>
  changes.filter((change) => change.table === table);

/** Whether a table or a family of keys is among these tables or keys of a query. */
export const isAmong = (table: string, names: readonly string[]): boolean =>
  names.some((name) =>
    isKeyName(table) ? coversKey(table, name) : table.split('.').includes(name),
  );

/** A write to an unknown table may have hit any. */
export const mayWriteTo = ({ table: written }: ObservedWrite, table: string): boolean =>
  written === undefined ? table !== WORK_NODE : isAmong(table, [written]);

export const amountIn = (result: Result, { name, shape }: Pick<UsualPart, 'name' | 'shape'>) =>
  shape === undefined
    ? changesIn(result, name).length
    : writesOf(result).filter((write) => write.shape === shape).length;

const tablesIn = ({ alone }: Usual): string[] => tablesOf(alone.flatMap(({ changes }) => changes));

/** A counter or a list in Redis is one key, which is new if the data of `--setup` lacks it. */
export const isShared = ({ kind, table }: RowChange): boolean => kind !== 'new' || isKeyName(table);

/** Whether each of these samples has more rows in the table than each other one, or other updates. */
const goBeyond = (samples: readonly Result[], others: readonly Result[], table: string): boolean =>
  samples.length > 0 &&
  samples.every((sample) =>
    others.every((other) => {
      const [rows = [], otherRows = []] = [sample, other].map((one) => changesIn(one, table));
      const updates = differingChanges(rows.filter(isShared), otherRows.filter(isShared));
      return rows.length > otherRows.length || updates.length > 0;
    }),
  );

const tablesOfNewRequest = (usual: Usual): string[] =>
  tablesIn(usual).filter((table) => goBeyond(usual.new, usual.retry, table));

/** A usual retry adds rows to such a table, although it is kept from what a new request does. */
export const logsOfAttemptsIn = (usual: Usual): string[] => {
  const work = tablesOfNewRequest(usual);
  const isLog = (table: string): boolean =>
    !work.includes(table) &&
    usual.retry.every((sample) => !changesIn(sample, table).some(isShared)) &&
    goBeyond(usual.retry, usual.alone, table);
  return work.length > 0 ? tablesIn(usual).filter(isLog) : [];
};

/** Tells an idempotency key from a throttle, by what usually keeps a follow-up from this table. */
const guardOf = (table: string, usual: Usual, { identity }: WorkRules): Part['guard'] => {
  const work = tablesOfNewRequest(usual);
  const retries = usual.retry.map(lastCallOf);
  const statuses = [...retries, ...usual.new.map(lastCallOf)].map(({ inShort }) => inShort);
  // A service that ignores the key which the test has renewed has not seen a new request.
  const hasNewRequest = identity === 'job' || new Set(statuses).size > 1 || work.length > 0;
  if (hasNewRequest && usual.new.every((sample) => lastCallOf(sample).outcome === 'accepted')) {
    return work.includes(table) ? undefined : 'throttle';
  }
  if (retries.some(({ inShort }) => inShort === '429')) return 'throttle';
  if (hasNewRequest) return undefined;
  // Without `{job}`, the same bytes may still be a further order, as a second quote is.
  const actsAsNewRequest = (sample: Result): boolean =>
    !isAnsweredAsDuplicate(sample, usual.alone) &&
    tablesIn(usual).some((one) => isMain(one, [], []) && goBeyond([sample], usual.alone, one));
  if (usual.retry.some(actsAsNewRequest)) return 'throttle';
  return retries.every(({ outcome }) => outcome === 'refused') ? undefined : 'no-new-request';
};

/** Beside a table, a key may be a cache. A queue, a log and an API rightly see another attempt. */
const isMain = (table: string, tables: readonly string[], aside: readonly string[]): boolean => {
  const hasOnlyKeys =
    tables.length > 0 && tables.every((one) => one === WORK_NODE || isKeyName(one));
  return table !== WORK_NODE && !aside.includes(table) && (hasOnlyKeys || !isKeyName(table));
};

const rangeOf = (amounts: readonly number[]): Range => ({
  least: amounts.length > 0 ? Math.max(0, Math.min(...amounts)) : 0,
  most: Math.max(0, ...amounts),
});

/** Each table has one part for its rows, and one for each write that may change it. */
export const usualWorkOf = (usual: Usual, rules: WorkRules): UsualPart[] => {
  const { identity, queues, counted, mayLoseCalls = false } = rules;
  const tables = tablesIn(usual);
  const logs = logsOfAttemptsIn(usual);
  const writes = usual.alone.flatMap(writesOf);
  const rowsOf = (table: string) => usual.alone.flatMap((sample) => changesIn(sample, table));
  const positionOf = (table: string): number => writes.findIndex((one) => mayWriteTo(one, table));
  const isOfJob = (table: string): boolean =>
    writes.some((write) => write.isOfJob && mayWriteTo(write, table)) &&
    !writes.some((write) => !write.isOfJob && isAmong(table, [write.table ?? '']));
  const recurs = (table: string): boolean =>
    !rowsOf(table).some(isShared) || goBeyond(usual.new, usual.alone, table);
  const isSkippedBy = (sample: Result, table: string): boolean =>
    lastCallOf(sample).outcome === 'accepted' &&
    !lastCallOf(sample).writes.some((write) => mayWriteTo(write, table));

  return tables.flatMap((name) => {
    const isCounted = counted?.includes(name);
    const expires =
      isKeyName(name) && rowsOf(name).some(({ values }) => values['expiry'] === EXPIRES);
    const traits = {
      name,
      kind: kindOf(name, rowsOf(name)),
      isOfJob: isOfJob(name),
      logsAttempts: isCounted ? false : logs.includes(name) || undefined,
      isOptional: name === WORK_NODE ? mayLoseCalls : !isOfJob(name) && !(isCounted ?? !expires),
      mayBeThrottled: !identity && usual.retry.some((sample) => isSkippedBy(sample, name)),
      guard: guardOf(name, usual, rules),
      others: tables
        .filter((other) => other !== name && isMain(other, tables, [...queues, ...logs]))
        .filter((other) => isOfJob(other) || !isOfJob(name))
        .map((other) => ({
          name: other,
          isWrittenLater: positionOf(other) >= positionOf(name),
          recurs: recurs(other),
        })),
    };
    const shapes = new Set(writes.flatMap((write) => (mayWriteTo(write, name) ? write.shape : [])));
    return [{}, ...shapes.values().map((shape) => ({ shape }))].map((measure): UsualPart => {
      const amountsIn = (samples: readonly Result[]): number[] =>
        samples.map((sample) => amountIn(sample, { name, ...measure }));
      const first = rangeOf(amountsIn(usual.alone));
      const addedBy = (samples: readonly Result[]): Range =>
        rangeOf(amountsIn(samples).map((amount) => amount - first.most));
      const { most: retry } = addedBy(usual.retry);
      return { ...traits, ...measure, first, further: addedBy(usual.new), retry };
    });
  });
};

const kindOf = (table: string, rows: readonly RowChange[]): Part['kind'] => {
  if (table === WORK_NODE) return 'call';
  return rows.some(isShared) ? 'updated' : 'added';
};
