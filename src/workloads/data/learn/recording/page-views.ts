/** Tells whether one page view can stand for another in its race with itself. */

import { touchesAny } from '../../../../model/call-profile.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { TableChanges } from '../../../../model/table-changes.ts';
import { rowChangesOf } from '../facts/row-changes.ts';
import { withoutTimes } from '../facts/times.ts';

/** The part of a variant that is compared. */
interface PageView {
  readonly profile: CallProfile;
  readonly effect: string | undefined;
}

const changeInWords = (before: unknown, after: unknown): string => {
  const [old, current] = [before, after].map((value) => withoutTimes(`${value}`));
  if (old === current || (before === null && current !== after)) return 'renewed';
  const step = Number(current) - Number(old);
  return Number.isNaN(step) ? `set to ${current}` : `moved by ${step}`;
};

/**
 * What a request has done to the rows, apart from the exact times. The queries do not show that,
 * since a session is saved by one statement, whether a page has only renewed it or changed a cart.
 */
export const changesInWords = (changes: readonly TableChanges[]): string =>
  rowChangesOf(changes)
    .flatMap(({ table, kind, values, before }) =>
      kind === 'changed'
        ? Object.entries(values).map(
            ([column, value]) => `${table}.${column} ${changeInWords(before?.[column], value)}`,
          )
        : `${table} ${kind}`,
    )
    .join();

/** All queries up to the last write, except for plain reads of data that it does not write. */
const racingQueriesOf = ({ profile: { requests: places, access } }: PageView): string => {
  const isApart = (place: CallQuery): boolean =>
    place.role === 'read' &&
    access !== undefined &&
    !access.isOpen &&
    !touchesAny(place, access.writes);
  return places
    .slice(0, places.findLastIndex(({ writes }) => writes) + 1)
    .flatMap((place) => (isApart(place) ? [] : `${place.shape} ${place.touches}`))
    .join();
};

export const standsFor = (one: PageView, other: PageView): boolean =>
  one.effect !== undefined &&
  one.effect === other.effect &&
  racingQueriesOf(one) === racingQueriesOf(other);
