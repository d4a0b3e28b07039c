/**
 * Learns which rows belong together, from the requests before the fault. For example, each of their
 * orders has one row of `invoices` whose `order_id` is that order's `id`.
 */

import { grouped } from '../../../../../model/grouped.ts';
import type { TableRow } from '../../../../../model/table-changes.ts';
import { isMoment } from '../quantities.ts';
import type { NewRows } from './row-log.ts';

/** The rows that one request has left, by their table. */
export type Piece = Map<string, readonly TableRow[]>;

export interface Link {
  /** How many rows of the linked table a usual piece has. */
  readonly step: number;
  /**
   * It joins small integers without a foreign key. Two sequences that both begin at 1 agree by
   * chance, so such a link shows which rows are repeats, but not whose row is missing.
   */
  readonly isLoose: boolean;
  readonly rowsOf: (piece: Piece) => TableRow[];
}

/** One request of the sample may have failed, or its job may have met the fault. */
const USUAL_SHARE = 0.75;
const SMALL_NUMBER = /^-?\d{1,8}(?:\.\d+)?$/;
const SHORTEST_TOKEN = 8;

/** The amount that most of the sample agrees on, or 0. */
export const usualAmong = (amounts: readonly number[]): number =>
  [...grouped(amounts, (amount) => amount).values()].find(
    ({ length }) => length >= USUAL_SHARE * amounts.length,
  )?.[0] ?? 0;

/** A value that no other row has by chance, such as a UUID. */
const isToken = (value: string, now: number): boolean =>
  value.length >= SHORTEST_TOKEN && !SMALL_NUMBER.test(value) && !isMoment(value, now);

const isKeyOf = ({ key }: NewRows, column: string): boolean => key.join() === column;

const refersTo = (from: NewRows, column: string, to: NewRows, key: string): boolean =>
  from.references?.[column] === to.table && isKeyOf(to, key);

/**
 * Whether each value of the column is the key of a row in the other table.
 * An invoice's number may equal the id of its log entry by chance. A failover shows that, since it
 * makes a sequence skip some values.
 */
const namesOnlyKnownRows = (from: NewRows, column: string, to: NewRows, key: string): boolean => {
  const ids = new Set([null, ...to.rows.map(({ values }) => values[key])]);
  return from.rows.every(({ values }) => ids.has(values[column]));
};

/**
 * @param known a table whose rows the pieces have already
 * @param now in milliseconds since 1970
 */
export const linksBetween = (
  sample: readonly Piece[],
  known: NewRows,
  other: NewRows,
  now: number,
): Link[] =>
  Object.keys(known.rows[0]?.values ?? {}).flatMap((column) => {
    const valuesOf = (piece: Piece): string[] => [
      ...new Set(piece.get(known.table)?.flatMap((row) => row[column] ?? [])),
    ];
    const values = sample.flatMap(valuesOf);
    if (values.length === 0 || new Set(values).size < values.length) return [];
    const areTokens = values.every((value) => isToken(value, now));

    return Object.keys(other.rows[0]?.values ?? {}).flatMap((otherColumn) => {
      const isFirm =
        areTokens ||
        refersTo(known, column, other, otherColumn) ||
        refersTo(other, otherColumn, known, column);
      const isLoose =
        !isFirm &&
        isKeyOf(known, column) &&
        !isKeyOf(other, otherColumn) &&
        namesOnlyKnownRows(other, otherColumn, known, column);
      if (!isFirm && !isLoose) return [];
      const byValue = grouped(other.rows, (row) => row.values[otherColumn]);
      const rowsOf = (piece: Piece): TableRow[] =>
        valuesOf(piece).flatMap((value) => byValue.get(value)?.map((row) => row.values) ?? []);
      const step = usualAmong(sample.map((piece) => rowsOf(piece).length));
      return step > 0 ? { step, isLoose, rowsOf } : [];
    });
  });
