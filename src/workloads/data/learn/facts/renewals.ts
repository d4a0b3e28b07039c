/** Recognises the times that have only moved with the clock. */

import { grouped } from '../../../../model/grouped.ts';
import { type Clock, isFromClock } from './clock.ts';
import { type Field, type Groups, placesIn } from './fields.ts';
import { isRefreshed, mayHaveSlid, type Period } from './times.ts';

export interface ClockFacts extends Clock {
  /** The places of deadlines that each request sets anew from the clock, as a session's expiry. */
  readonly sliding: ReadonlySet<string>;
}

type IsMoved = (value: string | null, oldValue: string) => boolean;

/** Whether some leaf has changed, and each changed leaf has moved in this way. */
const hasOnlyMoved = ({ leaves, old }: Field, isMoved: IsMoved): boolean =>
  old?.length === leaves.length &&
  leaves.every(({ value }, at) => {
    const oldValue = old[at]?.value ?? null;
    if (oldValue === null || value === oldValue) return leaves.length > 1 && value === oldValue;
    return isMoved(value, oldValue);
  }) &&
  leaves.some(({ value }, at) => value !== old[at]?.value);

export const isRenewal = (field: Field, now: ClockFacts): boolean =>
  hasOnlyMoved(
    field,
    (value, oldValue) =>
      isFromClock(value, field, now) ||
      isRefreshed(value, oldValue, now) ||
      (now.sliding.has(field.place) && mayHaveSlid(value, oldValue, now)),
  );

/**
 * The restored data gets older during a test, so a sliding deadline moves further in each trial.
 * The repeats tell it from a fixed extension, such as two more minutes for an auction: they move
 * the same old value of a row to different new ones.
 */
export const slidingPlacesIn = (groups: Groups, now: Period): Set<string> => {
  const slides = (fields: readonly Field[]): boolean => {
    const moved = fields.filter((field) =>
      hasOnlyMoved(field, (value, oldValue) => mayHaveSlid(value, oldValue, now)),
    );
    return [
      ...grouped(moved, ({ row, old }) => JSON.stringify([row.change.id, old])).values(),
    ].some((alike) => new Set(alike.map(({ leaves }) => JSON.stringify(leaves))).size > 1);
  };
  return new Set(
    groups.flatMap((group) =>
      [...placesIn([group])].flatMap(([place, fields]) => (slides(fields) ? place : [])),
    ),
  );
};
