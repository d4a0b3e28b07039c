/**
 * Finds out which of the keys that a failover would forget matters. A request may write a session,
 * a rate limit and an idempotency key, and the failover forgets all three. So the test first undoes
 * only some of them between two requests, on healthy servers, and sees whether that does harm.
 */

import type { Exchange } from '../../../history/traffic.ts';
import { grouped } from '../../../model/grouped.ts';
import type { KeyChange } from '../../../model/table-changes.ts';
import type { Millis } from '../../../model/time.ts';
import { keyFamilyOf } from '../../../model/trap.ts';

/** A key that lives for less than this is taken for a throttle, which may rightly be lost. */
const SHORT_LIFE: Millis = 3_600_000;
/** Each family costs two more requests. A queue has more families, and its job is done by then. */
const MOST_FAMILIES_TRIED = 8;

/** The keys whose names differ only in their ids, such as `idempotency:*`. */
export interface KeyFamily {
  readonly name: string;
  /** The longest time to live among them. It is infinite if one never expires. */
  readonly lifetime: Millis;
  /** The request has only deleted them. */
  readonly isRemoved: boolean;
}

export const familyOfKey = (key: string): string => keyFamilyOf({ keys: [key] });

/** A script may change keys that it does not name. */
export const keysOfWrite = ({ keys = [], changes }: Exchange): string[] => [
  ...keys,
  ...changes.map(({ key }) => key),
];

export const familiesOfWrite = (write: Exchange): string[] => keysOfWrite(write).map(familyOfKey);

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
      isRemoved: alike.every(({ after }) => after === undefined),
    }));
};

export const isShortLived = ({ lifetime }: KeyFamily): boolean => lifetime < SHORT_LIFE;

/**
 * @param harms says whether the data goes wrong if only these families are undone
 * @returns the families that are enough for the harm, or none if the experiments show no such
 */
export const findDecidingFamilies = async (
  families: readonly KeyFamily[],
  harms: (undone: readonly KeyFamily[]) => Promise<boolean>,
): Promise<readonly KeyFamily[]> => {
  if (families.length < 2 || !(await harms(families))) return [];
  const shortLived = families.filter(isShortLived);
  const lasting = families.filter((family) => !isShortLived(family));
  if (lasting.length === 0) return shortLived;
  // A lasting key comes first, since its harm is a bug even if a throttle is forgotten as well.
  for (const family of lasting.slice(0, MOST_FAMILIES_TRIED)) {
    if (await harms([family])) return [family];
  }
  return shortLived.length > 0 && (await harms(shortLived)) ? shortLived : [];
};
