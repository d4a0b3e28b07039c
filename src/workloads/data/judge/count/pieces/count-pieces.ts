/** Ties each request of a stream to its piece of work, and lets the account judge it by that. */

import type { RequestAccount } from '../../../../../model/stored/work-count.ts';
import { sum } from '../../../../../model/sum.ts';
import type { TableRow } from '../../../../../model/table-changes.ts';
import type { Nanos } from '../../../../../model/time.ts';
import type { SentRequest } from '../../../play/stream/request-stream.ts';
import { account, evenPart, type Part } from '../../account/account.ts';
import type { Gauge } from '../gauges.ts';
import type { Counted } from '../measures.ts';
import { isMoment } from '../quantities.ts';
import type { Entry, Ledger } from './ledgers.ts';
import type { Look } from './row-log.ts';

export interface AccountFacts {
  /** All that the stream has sent, in order. */
  readonly requests: readonly SentRequest[];
  readonly looks: readonly Look[];
  /** The gauges that show work. Only they decide whether a piece is complete. */
  readonly work: readonly Gauge[];
  /** In milliseconds since 1970. */
  readonly now: number;
}

interface Tie {
  readonly request: SentRequest;
  /** The pieces that were first seen between its start and the first look after its reply. */
  readonly candidates: ReadonlySet<Entry>;
  entry?: Entry | undefined;
}

const amountOf = (entry: Entry | undefined, { id }: Gauge): number =>
  entry?.quantities.get(id)?.amount ?? 0;

/**
 * Ties as many requests as possible, and prefers the earlier pieces. A request gives its piece up
 * for a new one if that lets another request have one too (Kuhn's algorithm).
 */
const match = (
  entries: readonly Entry[],
  ties: readonly Tie[],
  fits: (tie: Tie, entry: Entry) => boolean,
): void => {
  const place = (entry: Entry, asked: Set<Tie>): boolean => {
    const fitting = ties.filter((tie) => !asked.has(tie) && fits(tie, entry));
    for (const tie of fitting) asked.add(tie);
    const taker =
      fitting.find((tie) => !tie.entry) ?? fitting.find((tie) => place(tie.entry as Entry, asked));
    if (taker) taker.entry = entry;
    return taker !== undefined;
  };
  for (const entry of entries) place(entry, new Set());
};

/**
 * Gives each confirmed request a piece. Where several are possible, it gets a complete one, so that
 * the unfinished piece of a failed request is never taken for work that is owed.
 */
const tiesOf = (
  { first, entries }: Ledger,
  requests: readonly SentRequest[],
  looks: readonly Look[],
  isComplete: (entry: Entry) => boolean,
): Tie[] => {
  const dueAt = (confirmedAt: Nanos): Nanos =>
    (first.isPrompt ? looks.find(({ began }) => began >= confirmedAt)?.ended : undefined) ??
    Number.POSITIVE_INFINITY;
  const ties = requests
    .flatMap((request) => (request.confirmedAt ? { request, at: request.confirmedAt } : []))
    .sort((one, other) => one.at - other.at)
    .map(({ request, at }): Tie => {
      const due = dueAt(at);
      const candidates = entries.filter(({ seenAt }) => seenAt >= request.from && seenAt <= due);
      return { request, candidates: new Set(candidates) };
    });
  const completeFirst = [
    ...entries.filter(isComplete),
    ...entries.filter((one) => !isComplete(one)),
  ];
  match(completeFirst, ties, ({ candidates }, entry) => candidates.has(entry));
  // A service may keep a write aside while its database is down, and store it after its reply.
  const tied = new Set(ties.map(({ entry }) => entry));
  match(
    completeFirst.filter((entry) => !tied.has(entry)),
    ties.filter(({ entry }) => !entry),
    ({ request }, { seenAt }) => seenAt >= request.from,
  );
  return ties;
};

/** A logged failure has an error, or another status, where the rows of the sample agree. */
const usualRowsOf = ({ sample }: Ledger, table: string, now: number) => {
  const usual = sample.flatMap((piece) => piece.get(table) ?? []);
  const checks = Object.keys(usual[0] ?? {}).flatMap((column) => {
    const values = new Set(usual.map((row) => row[column] ?? null));
    const [only = null] = values;
    const isConstant = values.size === 1 && (only === null || !isMoment(only, now));
    if (isConstant) return (row: TableRow) => (row[column] ?? null) === only;
    return values.has(null) ? [] : (row: TableRow) => row[column] !== null;
  });
  return ({ piece }: Entry): number =>
    piece.get(table)?.filter((row) => checks.every((check) => check(row))).length ?? 0;
};

/** The most by which the pieces have ever outnumbered the requests that had begun by then. */
const surplusOf = (entries: readonly Entry[], requests: readonly SentRequest[]): number =>
  Math.max(
    0,
    ...entries.map(
      ({ seenAt }, index) => index + 1 - requests.filter(({ from }) => from <= seenAt).length,
    ),
  );

/** A service may log each try of a request, under the idempotency key that they share. */
const isOfRetry = ({ piece }: Entry, requests: readonly SentRequest[]): boolean =>
  requests.some(
    ({ retriedJob }) => retriedJob && JSON.stringify([...piece.values()]).includes(retriedJob),
  );

/** @returns a count for each gauge of the ledger */
export const countPieces = (ledger: Ledger, facts: AccountFacts): Counted[] => {
  const { first, entries, gauges, loose } = ledger;
  const requests = facts.requests.filter(({ name }) => first.requests.includes(name));
  const work = gauges.filter((gauge) => facts.work.includes(gauge));
  const has = (entry: Entry | undefined, gauge: Gauge) => amountOf(entry, gauge) >= gauge.step;
  const ties = tiesOf(ledger, requests, facts.looks, (entry) =>
    work.every((gauge) => has(entry, gauge)),
  );

  const exampleOf = (gauge: Gauge, tie: Tie): RequestAccount => {
    const { request, candidates, entry } = tie;
    const isCertain =
      first.isPrompt && !loose.has(gauge.table ?? '') && candidates.size === (entry ? 1 : 0);
    const shown = new Set([first, ...work.filter(({ kind }) => kind === 'rows'), gauge]);
    const parts = new Map([...shown].map((one) => [one.id, one]));
    return {
      request: request.name,
      ...(isCertain && { instance: request.instance, number: request.number }),
      parts: [...parts.values()].map((one) => ({
        table: one.table ?? '',
        ...(one.column && { column: one.column }),
        stored: amountOf(entry, one),
        usual: one.step,
      })),
    };
  };

  return gauges.map((gauge) => {
    const table = gauge.table ?? '';
    const usualRowsIn = gauge.kind === 'rows' ? usualRowsOf(ledger, table, facts.now) : () => 0;
    const mayRepeat = gauge.id !== first.id;
    const part: Part = {
      ...evenPart(table, gauge.step),
      // A table that has logged a failed attempt gets a row for each attempt, also if that succeeds.
      logsAttempts: entries.some(
        (entry) => amountOf(entry, gauge) > Math.max(gauge.step, usualRowsIn(entry)),
      ),
    };
    const tied = new Set(ties.map(({ entry }) => entry));
    const pieces = [...ties, ...entries.flatMap((entry) => (tied.has(entry) ? [] : { entry }))];
    const accounts = pieces.map((piece) => {
      const { entry } = piece;
      const confirmed = Number('request' in piece);
      const copies = entry && mayRepeat && !isOfRetry(entry, requests) ? usualRowsIn(entry) : 0;
      const tally = { stored: amountOf(entry, gauge), copies };
      return account([part], { confirmed, failed: 1 - confirmed }, () => tally);
    });
    const lacking = ties.filter((_, index) => accounts[index]?.state === 'missing');
    const done = entries.filter((entry) => has(entry, gauge)).length;
    const missing = loose.has(table) ? Math.max(0, ties.length - done) : lacking.length;
    const repeated =
      gauge.id === first.id
        ? surplusOf(entries.filter(usualRowsIn), requests)
        : sum(accounts.flatMap((one) => one.repeated.map((difference) => difference.requests)));
    const shown =
      missing > 0 ? lacking[0] : ties.find((_, at) => accounts[at]?.state === 'repeated');
    const stored = Math.floor(sum(entries.map((entry) => amountOf(entry, gauge))) / gauge.step);
    const example = shown && exampleOf(gauge, shown);
    return { ...gauge, stored, missing, repeated, isTied: true, example };
  });
};
