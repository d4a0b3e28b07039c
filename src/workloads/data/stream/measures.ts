/** Sets what the gauges show beside the confirmed requests. */

import { grouped } from '../../../model/grouped.ts';
import { list } from '../../../model/phrases.ts';
import { sum } from '../../../model/sum.ts';
import { type CountedWork, deviationOf, type Measure } from '../../../model/work-count.ts';
import type { Gauge } from './gauges.ts';
import { isSum, type Quantities } from './quantities.ts';

const MOST_MEASURES = 6;

/** By the name of the request. */
export type Tally = ReadonlyMap<string, Pick<CountedWork, 'sent' | 'confirmed'>>;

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

/** For how many requests the gauge has moved. */
const stepsOf = ({ id, step, origin }: Gauge, { before, after }: Reading): number =>
  Math.round(((after.get(id)?.amount ?? 0) - (origin ?? before.get(id)?.amount ?? 0)) / step);

const measureOf = (gauge: Gauge, reading: Reading): Measure => {
  const { name, requests } = gauge;
  const { tally } = reading;
  return {
    name,
    stored: stepsOf(gauge, reading),
    ...(requests.length < tally.size && {
      of: { request: list(requests), ...totalOf(tally, requests) },
    }),
  };
};

export const deviationOfGauge = (gauge: Gauge, reading: Reading): number =>
  deviationOf(measureOf(gauge, reading), totalOf(reading.tally, gauge.requests));

export const sharesRequest = (one: Gauge, other: Gauge): boolean =>
  one.requests.some((request) => other.requests.includes(request));

/** The columns of a table usually agree with its rows, and then only the first is listed. */
export const countedWorkOf = (gauges: readonly Gauge[], reading: Reading): CountedWork => {
  const isBesideRows = (gauge: Gauge): boolean =>
    isSum(gauge) && gauges.some((other) => other.kind === 'rows' && sharesRequest(gauge, other));
  const distanceOf = (gauge: Gauge): number => Math.abs(deviationOfGauge(gauge, reading));
  // Work that is off comes before any sum, however far that is off.
  const rankOf = (gauge: Gauge): number => Number(distanceOf(gauge) > 0 && !isBesideRows(gauge));
  const sorted = gauges.toSorted(
    (one, other) => rankOf(other) - rankOf(one) || distanceOf(other) - distanceOf(one),
  );
  const subjectOf = (gauge: Gauge): string =>
    [gauge.table ?? gauge.name, stepsOf(gauge, reading), gauge.requests].join();
  const tables = gauges.flatMap((gauge) => (isBesideRows(gauge) ? [] : (gauge.table ?? [])));
  return {
    kind: 'counted',
    ...totalOf(reading.tally, [...reading.tally.keys()]),
    measures: [...grouped(sorted, subjectOf).values()].slice(0, MOST_MEASURES).map(([gauge]) => ({
      ...measureOf(gauge, reading),
      ...(isBesideRows(gauge) && { isOnlySum: true }),
    })),
    ...(tables.length > 0 && { tables: [...new Set(tables)] }),
  };
};
