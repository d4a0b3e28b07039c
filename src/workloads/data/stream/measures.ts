/**
 * Finds the quantities that each request moves by the same step, and sets them beside the confirmed
 * requests. This is Jepsen's check of a counter, for data that nobody has described.
 */

import { coversKey, isKeyName, KEY_PREFIX } from '../../../model/data-names.ts';
import { grouped } from '../../../model/grouped.ts';
import { list } from '../../../model/phrases.ts';
import { sum } from '../../../model/sum.ts';
import { type CountedWork, deviationOf, type Measure } from '../../../model/work-count.ts';
import { WORK_NODE } from '../../../model/work-route.ts';
import { movedBetween, type Quantities, type Quantity } from './quantities.ts';

const MOST_MEASURES = 6;
/** Sums of decimals are rounded. */
const TOLERANCE = 1e-6;

/** Some requests of one kind, and the data before and after them. */
export interface Batch {
  readonly request: string;
  readonly accepted: number;
  readonly before: Quantities;
  readonly after: Quantities;
}

export interface Gauge extends Omit<Quantity, 'amount'> {
  readonly id: string;
  readonly step: number;
  /** The requests that move it. */
  readonly requests: readonly string[];
}

/** By the name of the request. */
export type Tally = ReadonlyMap<string, Pick<CountedWork, 'sent' | 'confirmed'>>;

const isNear = (one: number, other: number): boolean =>
  Math.abs(one - other) <= TOLERANCE * Math.max(1, Math.abs(other));

export const fitsBatch = ({ id, step, requests }: Gauge, batch: Batch): boolean => {
  const expected = requests.includes(batch.request) ? step * batch.accepted : 0;
  return isNear(movedBetween(id, batch.before, batch.after), expected);
};

export const hasGoneBack = ({ id, step }: Gauge, before: Quantities, after: Quantities): boolean =>
  movedBetween(id, before, after) / step < -TOLERANCE;

const gaugeOf = (id: string, { name, source }: Quantity, batches: readonly Batch[]): Gauge[] => {
  const moving = batches.filter(({ before, after }) => !isNear(movedBetween(id, before, after), 0));
  const [first] = moving;
  if (!first || first.accepted === 0) return [];
  const step = movedBetween(id, first.before, first.after) / first.accepted;
  const requests = [...new Set(moving.map(({ request }) => request))];
  const gauge = { id, name, source, step, requests };
  // Batches of equal sizes would not tell a request's step from that of the clock.
  const hasTwoSizes = new Set(moving.map(({ accepted }) => accepted)).size > 1;
  return hasTwoSizes && batches.every((batch) => fitsBatch(gauge, batch)) ? [gauge] : [];
};

/**
 * Keys count only for a request whose work shows nowhere else, since a queue's statistics, a session
 * and a rate limit move in even steps too, and may be behind without any harm.
 * @param hasJobs the application has a queue, whose keys would be taken for its work
 */
export const gaugesIn = (batches: readonly Batch[], hasJobs: boolean): Gauge[] => {
  const quantities = new Map(batches.flatMap(({ after }) => [...after]));
  const gauges = [...quantities].flatMap(([id, quantity]) => gaugeOf(id, quantity, batches));
  const showsElsewhere = (request: string): boolean =>
    gauges.some(
      ({ source, requests }) =>
        requests.includes(request) && (source === 'rows' || (source === 'calls' && hasJobs)),
    );
  return gauges.filter(
    ({ source, requests }) => source !== 'keys' || !requests.some(showsElsewhere),
  );
};

/** @param ignored the values of `--ignore`, such as `column:orders.views` or `key:visits:*` */
export const isIgnored = ({ name, source }: Gauge, ignored: readonly string[]): boolean => {
  if (source === 'calls') return ignored.includes(`table:${WORK_NODE}`);
  if (isKeyName(name)) {
    const key = name.slice(KEY_PREFIX.length).replaceAll('*', '1');
    return ignored.some((pattern) => coversKey(pattern, key));
  }
  const table = name.replace(/^rows of |\.[^.]+$/, '');
  return [`table:${table}`, `column:${name}`].some((value) =>
    ignored.includes(value.toLowerCase()),
  );
};

const totalOf = (tally: Tally, requests: readonly string[]) => ({
  sent: sum(requests.map((name) => tally.get(name)?.sent ?? 0)),
  confirmed: sum(requests.map((name) => tally.get(name)?.confirmed ?? 0)),
});

export interface Reading {
  readonly tally: Tally;
  /** The data before the tallied requests, and now. */
  readonly before: Quantities;
  readonly after: Quantities;
}

const measureOf = (
  { id, name, step, requests }: Gauge,
  { tally, before, after }: Reading,
): Measure => ({
  name,
  stored: Math.round(movedBetween(id, before, after) / step),
  ...(requests.length < tally.size && {
    of: { request: list(requests), ...totalOf(tally, requests) },
  }),
});

export const deviationOfGauge = (gauge: Gauge, reading: Reading): number =>
  deviationOf(measureOf(gauge, reading), totalOf(reading.tally, gauge.requests));

/** The columns of a table usually agree with its rows, and then only the first is listed. */
export const countedWorkOf = (gauges: readonly Gauge[], reading: Reading): CountedWork => {
  const distanceOf = (gauge: Gauge): number => Math.abs(deviationOfGauge(gauge, reading));
  const measures = gauges
    .toSorted((one, other) => distanceOf(other) - distanceOf(one))
    .map((gauge) => measureOf(gauge, reading));
  const subjectOf = ({ name, stored, of }: Measure): string =>
    [name.replace(/^rows of |\.[^.]+$/, ''), stored, of?.request].join();
  return {
    kind: 'counted',
    ...totalOf(reading.tally, [...reading.tally.keys()]),
    measures: [...grouped(measures, subjectOf).values()]
      .map(([one]) => one)
      .slice(0, MOST_MEASURES),
  };
};
