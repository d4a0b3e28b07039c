/**
 * Learns from the repeats which times come from the clock. Its value alone cannot tell that: a time
 * that the setup wrote half a minute ago is near the present too, and so is an expiry in 90 s once
 * its sample has aged. Both would then be judged by the speed of the test.
 */

import { type Field, type Groups, placesIn, type Repeat, valuesIn } from './fields.ts';
import { isClockReading, isFromJustBefore, isMereTime, liesAfter, type Period } from './times.ts';

export interface Clock extends Period {
  /** The recent times that were in the data before the test began. */
  readonly olderTimes: ReadonlySet<string>;
  /** The places to which the requests write only times that lie ahead, such as an expiry. */
  readonly ahead: ReadonlySet<string>;
}

export const isFromClock = (value: string | null, { place }: Field, now: Clock): boolean =>
  !now.ahead.has(place) && !now.olderTimes.has(value ?? '') && isClockReading(value, now);

/**
 * The clock of a server may lag behind ours, so it is not enough that a time lies before the test.
 * All repeats of an order must also have that very time.
 */
const olderTimesIn = (group: readonly Repeat[], now: Period): string[] => {
  if (group.length < 2) return [];
  const [first = [], ...others] = group.map(({ rows }) =>
    valuesIn(rows.flatMap(({ fields }) => fields)),
  );
  const early = first.filter((value) => isFromJustBefore(value, now));
  if (early.length === 0) return [];
  const otherValues = others.map((values) => new Set(values));
  return early.filter((value) => otherValues.every((values) => values.has(value)));
};

/** A repeat with a pause ends long after its writes, so only some must lie beyond the margin. */
const isAhead = (place: string, repeats: readonly Repeat[], { from }: Period): boolean => {
  const written = repeats.flatMap(({ fields, endedAt = Number.NaN }) =>
    valuesIn(fields.get(place)).map((value) => ({ value, endedAt })),
  );
  return (
    written.every(({ value, endedAt }) => liesAfter(value, endedAt)) &&
    written.some(({ value, endedAt }) => !isClockReading(value, { from, to: endedAt }))
  );
};

export const clockOf = (groups: Groups, now: Period): Clock => {
  const timed = groups.map((group) => group.filter(({ endedAt }) => endedAt !== undefined));
  const repeats = timed.flat();
  const written = [...placesIn(timed)].filter(([, [{ part }]]) => part === 'values');
  return {
    ...now,
    olderTimes: new Set(timed.flatMap((group) => olderTimesIn(group, now))),
    ahead: new Set(written.map(([place]) => place).filter((place) => isAhead(place, repeats, now))),
  };
};

/** A time is `first` where there was none, as in `paid_at`, and else `replaced`. */
export type TimeChange = 'first' | 'replaced';

/**
 * Undefined unless all that the field changes are times, and none of them is a new deadline. That
 * does not depend on whether they pass for readings of the clock.
 * @param now when it was written, in milliseconds since 1970
 */
export const timeChangeOf = ({ leaves, old = [] }: Field, now: number): TimeChange | undefined => {
  const changes = leaves
    .map(({ value }, at) => ({ value, oldValue: old[at]?.value ?? null }))
    .filter(({ value, oldValue }) => value !== oldValue);
  const areTimes = changes.every(({ value, oldValue }) => isMereTime(value, oldValue, now));
  if (changes.length === 0 || !areTimes) return undefined;
  return changes.some(({ oldValue }) => oldValue === null) ? 'first' : 'replaced';
};
