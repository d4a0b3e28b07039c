/** Describes the keys that a failover forgets, and finds which of them harm the data when lost. */

import type { Exchange } from '../../../../history/traffic.ts';
import { grouped } from '../../../../model/grouped.ts';
import type { KeyChange } from '../../../../model/table-changes.ts';
import type { Millis } from '../../../../model/time.ts';
import { keyFamilyOf } from '../../../../model/trap.ts';

/** Each family costs two more requests. A queue has more families, and its job is done by then. */
const MOST_FAMILIES_TRIED = 8;

/** The keys whose names differ only in their ids, such as `idempotency:*`. */
export interface KeyFamily {
  readonly name: string;
  /** The longest time to live among them. It is infinite if one never expires. */
  readonly lifetime: Millis;
  /** None of them was there before the request. */
  readonly isCreated: boolean;
  /** The request has only deleted them. */
  readonly isRemoved: boolean;
  /** It has lowered a number that was stored before, such as a stock. */
  readonly isLowered: boolean;
  readonly keys: readonly string[];
  /** What it has stored in them. That is the user's data, and stays in memory. */
  readonly values: readonly string[];
}

export const familyOfKey = (key: string): string => keyFamilyOf({ keys: [key] });

/** A script may change keys that it does not name. */
export const keysOfWrite = ({ keys = [], changes }: Exchange): string[] => [
  ...keys,
  ...changes.map(({ key }) => key),
];

export const familiesOfWrite = (write: Exchange): string[] => keysOfWrite(write).map(familyOfKey);

export const isOnAny = (query: Exchange, families: readonly string[]): boolean =>
  familiesOfWrite(query).some((family) => families.includes(family));

/** The families that these writes have left changed. A lock that was released is not among them. */
export const familiesChangedBy = (
  writes: readonly Exchange[],
  changes: readonly KeyChange[],
): KeyFamily[] => {
  const written = new Set(writes.flatMap(familiesOfWrite));
  return [...grouped(changes, ({ key }) => familyOfKey(key))]
    .filter(([name]) => written.has(name))
    .map(([name, alike]) => ({
      name,
      lifetime: Math.max(
        ...alike.map(({ before, after }) => (after ?? before)?.ttl ?? Number.POSITIVE_INFINITY),
      ),
      isCreated: alike.every(({ before }) => before === undefined),
      isRemoved: alike.every(({ after }) => after === undefined),
      isLowered: alike.some(({ before, after }) => Number(after?.value) < Number(before?.value)),
      keys: alike.map(({ key }) => key),
      values: alike.flatMap(({ after }) => after?.value ?? []),
    }));
};

export const GRAVITY = { none: 0, warning: 1, bug: 2 } as const;

type GravityOf = (undone: readonly KeyFamily[]) => Promise<number>;

/**
 * @param gravityOf says how wrong the data goes if only these families are undone
 * @returns as few families as are enough for the gravest harm, or none if there is no harm
 */
export const findDecidingFamilies = async (
  families: readonly KeyFamily[],
  gravityOf: GravityOf,
): Promise<readonly KeyFamily[]> => {
  const gravity = families.length > 0 ? await gravityOf(families) : GRAVITY.none;
  if (gravity === GRAVITY.none) return [];
  if (families.length === 1) return families;
  // The lifetime only chooses the order: a key that is meant to last is the likelier cause.
  const candidates = families
    .toSorted(
      (one, other) => Number(other.lifetime > one.lifetime) - Number(other.lifetime < one.lifetime),
    )
    .slice(0, MOST_FAMILIES_TRIED);
  for (const family of candidates) {
    if ((await gravityOf([family])) >= gravity) return [family];
  }
  let needed = families;
  for (const family of candidates) {
    const others = needed.filter((other) => other !== family);
    if (others.length > 1 && (await gravityOf(others)) >= gravity) needed = others;
  }
  return needed;
};
