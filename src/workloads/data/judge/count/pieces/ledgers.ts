/**
 * Sorts the new rows into *pieces* of work. A piece begins with the one row that a request leaves in
 * the first table of its *ledger*, and has all rows that are linked to that one.
 */

import type { Nanos } from '../../../../../model/time.ts';
import type { Gauge } from '../gauges.ts';
import { type Quantities, quantitiesOf } from '../quantities.ts';
import { type Link, linksBetween, type Piece, usualAmong } from './links.ts';
import type { NewRows } from './row-log.ts';

/** Before the stream, each request is sent so many times in a row. Those pieces show what is usual. */
export const SAMPLE_SIZE = 4;

export interface Entry {
  readonly piece: Piece;
  readonly quantities: Quantities;
  /** When its first row was seen. */
  readonly seenAt: Nanos;
}

export interface Ledger {
  /** The rows of its first table. */
  readonly first: Gauge;
  /** The rows and states that a usual piece has now, however long its work has taken. */
  readonly gauges: readonly Gauge[];
  /** The tables with a loose link. */
  readonly loose: ReadonlySet<string>;
  readonly sample: readonly Piece[];
  /** The pieces of the stream. */
  readonly entries: readonly Entry[];
}

export interface LedgerSource {
  readonly tables: readonly NewRows[];
  /** Those that count rows say which tables each request fills. */
  readonly gauges: readonly Gauge[];
  /** How many of the first rows are those of the requests before the stream. */
  readonly earlierOf: (first: Gauge) => number | undefined;
  /** In milliseconds since 1970. */
  readonly now: number;
}

const rowGaugeIn = ({ gauges }: LedgerSource, { table }: NewRows): Gauge | undefined =>
  gauges.find((gauge) => gauge.kind === 'rows' && gauge.table === table && !gauge.isShare);

/** @param own the gauge of the linked table, which is missing if its rows have come late */
const fits = (link: Link, own: Gauge | undefined, { requests }: Gauge): boolean =>
  own
    ? own.requests.join() === requests.join() && (!link.isLoose || own.step === link.step)
    : !link.isLoose;

/**
 * Two sequences that agree by chance may be some steps apart. The last pieces before the stream then
 * seem to have the rows of later requests, and the last pieces of the stream to lack theirs.
 */
const isShifted = (link: Link, sample: readonly Piece[], other: NewRows, source: LedgerSource) => {
  const own = link.isLoose ? rowGaugeIn(source, other) : undefined;
  const later = own ? other.rows.slice(source.earlierOf(own) ?? 0) : [];
  return sample.flatMap(link.rowsOf).some((row) => later.some(({ values }) => values === row));
};

/** Requests that share a table may leave different rows there, such as `created` and `paid` events. */
const usualForEachRequest = (amounts: readonly number[]): number => {
  const ofRequests = Map.groupBy(amounts.toReversed(), (_, at) => Math.floor(at / SAMPLE_SIZE));
  const [step = 0, ...others] = new Set(ofRequests.values().map(usualAmong));
  return others.length === 0 ? step : 0;
};

const usualGaugesOf = (
  sample: readonly Quantities[],
  first: Gauge,
  source: LedgerSource,
): Gauge[] =>
  [...new Map(sample.flatMap((quantities) => [...quantities]))].flatMap(
    ([id, { amount: _, ...quantity }]) => {
      const step = usualForEachRequest(sample.map((quantities) => quantities.get(id)?.amount ?? 0));
      if (quantity.kind === 'sum' || step === 0) return [];
      const isPrompt = source.gauges.some((known) => known.id === id && known.isPrompt);
      return [{ ...quantity, id, step, requests: first.requests, isPrompt }];
    },
  );

/** Without a gauge, nothing says that only these requests fill the table. Later ledgers may link it too. */
const mayBeShared = (table: NewRows, first: Gauge, source: LedgerSource): boolean =>
  !rowGaugeIn(source, table) &&
  source.gauges.some(({ requests }) => requests.some((one) => !first.requests.includes(one)));

const ledgerOf = (
  table: NewRows,
  first: Gauge,
  earlier: number,
  source: LedgerSource,
  unsorted: Set<NewRows>,
): Ledger => {
  const sampleSize = Math.min(earlier, SAMPLE_SIZE * first.requests.length);
  const rows = table.rows.slice(earlier - sampleSize);
  const pieces = rows.map(({ values }): Piece => new Map([[table.table, [values]]]));
  const sample = pieces.slice(0, sampleSize);
  const members = [table];
  const loose = new Set<string>();
  const linkTo = (other: NewRows, known: NewRows): Link | undefined => {
    const links = linksBetween(sample, known, other, source.now).filter(
      (link) =>
        fits(link, rowGaugeIn(source, other), first) && !isShifted(link, sample, other, source),
    );
    return links.find(({ isLoose }) => !isLoose) ?? links[0];
  };
  for (const known of members) {
    for (const other of unsorted.difference(new Set(members))) {
      const link = linkTo(other, known);
      if (!link) continue;
      for (const piece of pieces) piece.set(other.table, link.rowsOf(piece));
      if (link.isLoose || loose.has(known.table)) loose.add(other.table);
      members.push(other);
    }
  }
  const { own = [], shared = [] } = Object.groupBy(members, (member) =>
    mayBeShared(member, first, source) ? 'shared' : 'own',
  );
  for (const member of own) unsorted.delete(member);

  const entries = pieces.map((piece, index) => {
    const changes = members.map((one) => ({
      ...one,
      added: piece.get(one.table) ?? [],
      removed: [],
    }));
    const quantities = quantitiesOf(changes, [], source.now);
    return { piece, quantities, seenAt: rows[index]?.seenAt as Nanos };
  });
  const usual = entries.slice(0, sample.length).map(({ quantities }) => quantities);
  const gauges = usualGaugesOf(usual, first, source).map(
    (gauge): Gauge =>
      shared.some(({ table }) => table === gauge.table) ? { ...gauge, isShare: true } : gauge,
  );
  return { first, gauges, loose, sample, entries: entries.slice(sample.length) };
};

/** A table that the application cleans up begins no ledger, since its sample is the first to go. */
export const ledgersOf = (source: LedgerSource): Ledger[] => {
  const refersToOther = ({ table, references = {} }: NewRows): boolean =>
    source.tables.some(
      (other) =>
        other.table !== table &&
        rowGaugeIn(source, other) &&
        Object.values(references).includes(other.table),
    );
  const rankOf = (table: NewRows): number =>
    2 * Number(!rowGaugeIn(source, table)?.isPrompt) + Number(refersToOther(table));
  const unsorted = new Set(source.tables.toSorted((one, other) => rankOf(one) - rankOf(other)));
  const ledgers: Ledger[] = [];
  for (const table of unsorted) {
    const first = rowGaugeIn(source, table);
    const earlier = first?.step === 1 && table.isWhole ? source.earlierOf(first) : undefined;
    if (!first || !earlier || earlier > table.rows.length) continue;
    unsorted.delete(table);
    ledgers.push(ledgerOf(table, first, earlier, source, unsorted));
  }
  return ledgers;
};
