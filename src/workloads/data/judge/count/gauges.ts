/**
 * Finds the *gauges*, which are the quantities that each request moves by the same step. This is
 * what makes Jepsen's check of a counter possible for data that nobody has described.
 */

import { isSum, movedBetween, type Quantities, type Quantity } from './quantities.ts';

/** Sums of decimals are rounded. */
const TOLERANCE = 1e-6;

/** Some requests of one kind, and the data before and after them. */
export interface Batch {
  readonly request: string;
  readonly accepted: number;
  readonly before: Quantities;
  readonly after: Quantities;
  /** The data just after the last reply. */
  readonly atReply: Quantities;
}

export interface Gauge extends Omit<Quantity, 'amount'> {
  readonly id: string;
  readonly step: number;
  /** The requests that move it. */
  readonly requests: readonly string[];
  /** It has moved by the time of the reply. */
  readonly isPrompt?: boolean;
  /**
   * Set for a *late* gauge, which the first requests had not moved yet when the stream began. It is
   * the amount that they have added since.
   */
  readonly origin?: number | undefined;
  /** It counts only the rows that are linked to its requests. Others may fill that table too. */
  readonly isShare?: true;
}

/** Each request may have its own share of one quantity. */
export const shareIdOf = ({ id, requests }: Gauge): string => JSON.stringify([id, requests]);

const isNear = (one: number, other: number): boolean =>
  Math.abs(one - other) <= TOLERANCE * Math.max(1, Math.abs(other));

export const fitsBatch = ({ id, step, requests, isShare }: Gauge, batch: Batch): boolean => {
  const isOwn = requests.includes(batch.request);
  if (isShare && !isOwn) return true;
  const expected = isOwn ? step * batch.accepted : 0;
  return isNear(movedBetween(id, batch.before, batch.after), expected);
};

export const hasGoneBack = ({ id, step }: Gauge, before: Quantities, after: Quantities): boolean =>
  movedBetween(id, before, after) / step < -TOLERANCE;

const gaugeOf = (id: string, { amount: _, ...quantity }: Quantity, batches: readonly Batch[]) => {
  const moving = batches.filter(({ before, after }) => !isNear(movedBetween(id, before, after), 0));
  const [first] = moving;
  if (!first || first.accepted === 0) return [];
  const step = movedBetween(id, first.before, first.after) / first.accepted;
  const requests = [...new Set(moving.map(({ request }) => request))];
  const gauge: Gauge = { ...quantity, id, step, requests };
  // Batches of equal sizes would not tell a request's step from that of the clock.
  const hasTwoSizes = new Set(moving.map(({ accepted }) => accepted)).size > 1;
  if (!hasTwoSizes || !batches.every((batch) => fitsBatch(gauge, batch))) return [];
  const isPrompt = moving.every((batch) => fitsBatch(gauge, { ...batch, after: batch.atReply }));
  return [{ ...gauge, isPrompt }];
};

export const gaugesIn = (batches: readonly Batch[]): Gauge[] => {
  const quantities = new Map(batches.flatMap(({ after }) => [...after]));
  return [...quantities].flatMap(([id, quantity]) => gaugeOf(id, quantity, batches));
};

/** How often the only request has been confirmed since the data was first read. */
export interface Confirmed {
  readonly request: string;
  readonly inAll: number;
  readonly inStream: number;
}

/**
 * A job may take longer than any pause after which the first requests seemed to be done. Its rows
 * then show by the end of the stream, in about a whole number for each request. That only suggests
 * a gauge, so one that seems to be off must still pass an experiment.
 */
export const lateGaugesIn = (
  data: Quantities,
  known: readonly Gauge[],
  { request, inAll, inStream }: Confirmed,
): Gauge[] =>
  [...data].flatMap(([id, { amount, ...quantity }]) => {
    const step = Math.round(amount / inAll);
    const isCandidate = step >= 1 && !isSum(quantity) && quantity.kind !== 'keys';
    if (!isCandidate || inAll === 0 || known.some((gauge) => gauge.id === id)) return [];
    return { ...quantity, id, step, requests: [request], origin: step * (inAll - inStream) };
  });

/** A late gauge for a table in which each request is said to leave one row. */
export const rowGaugeOf = (table: string, { request, inAll, inStream }: Confirmed): Gauge => ({
  id: table,
  name: `rows of ${table}`,
  kind: 'rows',
  table,
  step: 1,
  requests: [request],
  origin: inAll - inStream,
});
