/**
 * Counts the work in one reading of the data. Rows are judged for each request.
 * What cannot be tied to a request, such as a balance or a key of Redis, is judged as a total.
 */

import type { SentRequest } from '../../play/stream/request-stream.ts';
import { account, evenPart } from '../account/account.ts';
import { type Gauge, shareIdOf } from './gauges.ts';
import { type Counted, totalOf } from './measures.ts';
import { countPieces } from './pieces/count-pieces.ts';
import { ledgersOf } from './pieces/ledgers.ts';
import type { Look, NewRows } from './pieces/row-log.ts';
import type { Quantities } from './quantities.ts';

export interface Reading {
  readonly requests: readonly SentRequest[];
  /** The data before those requests, and now. */
  readonly before: Quantities;
  readonly after: Quantities;
  readonly tables: readonly NewRows[];
  readonly looks: readonly Look[];
  /** In milliseconds since 1970. */
  readonly now: number;
  /** How many of these requests have failed before they sent any write. */
  readonly unwritingOf: (requests: readonly string[]) => number;
}

export interface Count {
  readonly reading: Reading;
  readonly all: readonly Counted[];
  /** Those that show the work. */
  readonly work: readonly Counted[];
}

export interface CountRules {
  readonly workAmong: (gauges: readonly Gauge[]) => Gauge[];
  /** The user has said which tables each request fills. */
  readonly isNamed: boolean;
}

const earlierAmountOf = ({ id, origin }: Gauge, { before }: Reading): number =>
  origin ?? before.get(id)?.amount ?? 0;

const stepsOf = (gauge: Gauge, reading: Reading): number => {
  const amount = reading.after.get(gauge.id)?.amount ?? 0;
  return Math.round((amount - earlierAmountOf(gauge, reading)) / gauge.step);
};

/** @param firstRows how many requests have left their first row, if the test knows that */
const totalCountOf = (gauge: Gauge, reading: Reading, firstRows?: number): Counted => {
  const { sent, confirmed } = totalOf(reading.requests, gauge.requests);
  const stored = stepsOf(gauge, reading);
  // A request that has failed without a write may still go on, but then it leaves its first row too.
  const most =
    firstRows === undefined
      ? sent
      : Math.min(sent, sent - confirmed - reading.unwritingOf(gauge.requests) + firstRows);
  const requests = { confirmed, failed: Math.max(0, most - confirmed) };
  const tally = { stored, copies: stored };
  const { missing, repeated } = account([evenPart(gauge.name, 1)], requests, () => tally);
  return {
    ...gauge,
    stored,
    missing: missing[0]?.requests ?? 0,
    repeated: repeated[0]?.requests ?? 0,
  };
};

export const countWork = (
  gauges: readonly Gauge[],
  reading: Reading,
  { workAmong, isNamed }: CountRules,
): Count => {
  // A late gauge is only suggested by its total, and a surplus shows that something else moves it.
  const isPlausible = (gauge: Gauge): boolean =>
    gauge.origin === undefined || isNamed || totalCountOf(gauge, reading).repeated === 0;
  const ledgers = ledgersOf({
    ...reading,
    gauges,
    earlierOf: (first) => (isPlausible(first) ? earlierAmountOf(first, reading) : undefined),
  });
  const tied = ledgers.flatMap((ledger) => ledger.gauges);
  const untied = gauges.filter(
    (gauge) =>
      !gauge.isShare && isPlausible(gauge) && !tied.some(({ table }) => table === gauge.table),
  );
  const work = workAmong([...tied, ...untied]);
  const firstRowsOf = ({ requests }: Gauge): number | undefined =>
    ledgers.find(({ first }) => first.isPrompt && first.requests.join() === requests.join())
      ?.entries.length;
  const all = [
    ...ledgers.flatMap((ledger) => countPieces(ledger, { ...reading, work })),
    ...untied.map((gauge) => totalCountOf(gauge, reading, firstRowsOf(gauge))),
  ];
  const ofWork = new Set(work.map(shareIdOf));
  return { reading, all, work: all.filter((gauge) => ofWork.has(shareIdOf(gauge))) };
};
