/** Sets what the gauges show beside the confirmed requests. */

import { firstOfEach } from '../../../../model/grouped.ts';
import { list } from '../../../../model/phrases.ts';
import type { CountedWork, Measure, RequestAccount } from '../../../../model/stored/work-count.ts';
import type { SentRequest } from '../../play/stream/request-stream.ts';
import type { Gauge } from './gauges.ts';
import { isSum } from './quantities.ts';

const MOST_MEASURES = 6;

/** What a gauge shows after the stream. All three numbers count requests. */
export interface Counted extends Gauge {
  readonly stored: number;
  readonly missing: number;
  readonly repeated: number;
  /** Each request was judged by its own rows, and not by a total. */
  readonly isTied?: true;
  readonly example?: RequestAccount | undefined;
}

export const totalOf = (all: readonly SentRequest[], names?: readonly string[]) => {
  const requests = all.filter(({ name }) => names?.includes(name) ?? true);
  const confirmed = requests.filter(({ confirmedAt }) => confirmedAt !== undefined).length;
  return { sent: requests.length, confirmed };
};

export const isOff = ({ missing, repeated }: Counted): boolean => missing + repeated > 0;

export const sharesRequest = (one: Gauge, other: Gauge): boolean =>
  one.requests.some((request) => other.requests.includes(request));

/** The columns of a table usually agree with its rows, and then only the first is listed. */
export const countedWorkOf = (
  counts: readonly Counted[],
  sent: readonly SentRequest[],
): CountedWork => {
  const isBesideRows = (gauge: Gauge): boolean =>
    isSum(gauge) && counts.some((other) => other.kind === 'rows' && sharesRequest(gauge, other));
  const measureOf = (counted: Counted): Measure => {
    const { name, requests, stored, missing, repeated } = counted;
    const isOfAll = sent.every((request) => requests.includes(request.name));
    return {
      name,
      stored,
      missing,
      repeated,
      ...(!isOfAll && { of: { request: list(requests), ...totalOf(sent, requests) } }),
      ...(isBesideRows(counted) && { isOnlySum: true }),
    };
  };
  const distanceOf = ({ missing, repeated }: Counted): number => missing + repeated;
  // Work that is off comes before any sum, however far that is off.
  const rankOf = (counted: Counted): number => Number(isOff(counted) && !isBesideRows(counted));
  const sorted = counts.toSorted(
    (one, other) => rankOf(other) - rankOf(one) || distanceOf(other) - distanceOf(one),
  );
  const subjectOf = (counted: Counted): string =>
    [counted.table ?? counted.name, counted.stored, distanceOf(counted), counted.requests].join();
  const tables = counts.flatMap((gauge) => (isBesideRows(gauge) ? [] : (gauge.table ?? [])));
  const example = sorted[0]?.example;
  return {
    kind: 'counted',
    ...totalOf(sent),
    measures: firstOfEach(sorted, subjectOf).slice(0, MOST_MEASURES).map(measureOf),
    ...(tables.length > 0 && { tables: [...new Set(tables)] }),
    ...(example && { example }),
  };
};
