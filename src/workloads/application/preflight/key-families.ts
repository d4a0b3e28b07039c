/**
 * Groups the locks that an application has taken and released on Redis into families, such as
 * `order:*`. This is for a service that shows in no other way when it is in its critical section.
 */

import {
  changesOf,
  expiryOf,
  grantsIn,
  isTakenAsLock,
  type LockUse,
} from '../../../history/lock-uses.ts';
import type { Exchange } from '../../../history/traffic.ts';
import { namesKey } from '../../../model/conversation.ts';
import { grouped } from '../../../model/grouped.ts';
import { upperMedian } from '../../../model/median.ts';
import { countParts, matchesPattern, partsOf } from '../../../model/service.ts';
import { sum } from '../../../model/sum.ts';
import { type Millis, millisToNanos, type Nanos, nanosToMillis } from '../../../model/time.ts';

/** The queries of one release, or of one grant, follow each other within this time. */
const ONE_OPERATION: Nanos = millisToNanos(50);

/** A use that is over. */
export interface KeyUse extends LockUse {
  readonly key: string;
  readonly release: Exchange;
  readonly from: Nanos;
  readonly to: Nanos;
}

/**
 * The finished uses whose grant a watch has recorded. Of several independent servers, only the
 * first to have a key counts.
 * @param pattern keys that count even if their query has no condition
 */
export const keyUsesIn = (queries: readonly Exchange[], pattern?: string): KeyUse[] => {
  const isNamed = (key: string): boolean => pattern !== undefined && matchesPattern(pattern, key);
  const lastOfKey = new Map<string, KeyUse>();
  return grantsIn(queries, isNamed).flatMap((use) => {
    const { acquire, release, key } = use;
    if (key === undefined || !release || changesOf(acquire, key).length === 0) return [];
    // While the key is still there, a query that has not removed it was no release.
    if (changesOf(release, key).length === 0 && release.at < expiryOf(use)) return [];
    const last = lastOfKey.get(key);
    if (last && last.acquire.node !== acquire.node && acquire.at < last.to) return [];
    const finished = { ...use, key, release, from: acquire.at, to: release.at };
    lastOfKey.set(key, finished);
    return finished;
  });
};

const changesIn = ({ queries, key }: KeyUse) => queries.flatMap((query) => changesOf(query, key));

/** The query that first gives the key a lease completes its grant, as EXPIRE does after SETNX. */
const isRenewal = (query: Exchange, use: KeyUse): boolean =>
  query.at - use.from > ONE_OPERATION &&
  changesOf(query, use.key).at(-1)?.what === 'renewed' &&
  changesIn(use).find(({ ttl }) => ttl)?.exchange !== query;

export const isRenewed = (use: KeyUse): boolean =>
  use.queries.some((query) => isRenewal(query, use));

/**
 * A release may take several queries, such as GET and then DEL. So it includes the queries just
 * before the last one, unless they belong to the grant or look like an acquire or a renewal.
 * A run can recognise only those that name the key, which the script of a queue does not.
 */
export const releaseShapesOf = (use: KeyUse): string[] => {
  const { acquire, release, queries, from, to } = use;
  const others = [acquire, ...queries.filter((query) => isRenewal(query, use))];
  const isJustBefore = ({ at, shape }: Exchange): boolean =>
    at > Math.max(from + ONE_OPERATION, to - ONE_OPERATION) &&
    at < to &&
    others.every((other) => other.shape !== shape);
  return [...queries.filter(isJustBefore), release].flatMap((query) =>
    namesKey(query, use.key) ? query.shape : [],
  );
};

/** The key has several entries, or is a sorted set: it may admit several holders. */
export const mayBeShared = (use: KeyUse): boolean => {
  const [first, second] = changesIn(use).filter(({ what }) => what === 'created');
  return first?.scored === true || second !== undefined;
};

/**
 * Each use will count as a hold, so a key whose whole value was replaced is left out. It may be a
 * cache or a session. A change with an `entry` concerns only one field or member.
 */
export const looksLikeLock = (use: KeyUse): boolean =>
  isTakenAsLock(use.acquire, use.lease !== undefined) &&
  !changesIn(use).some(({ what, entry }) => what === 'overwritten' && entry === undefined);

/**
 * The pattern with at most one `*` that covers these keys: `order:*` for `order:7` and `order:12`.
 * If there is only one key, its last part with a digit is taken for an ID: `:1:order:*` for
 * `:1:order:7`.
 */
export const commonPatternOf = (keys: readonly string[]): string => {
  // The parts include the separators: `order:7` has `order`, `:` and `7`.
  const splitKeys = [...new Set(keys)].map(partsOf);
  const [first = []] = splitKeys;
  const idIndex = splitKeys.length === 1 ? first.findLastIndex((part) => /\d/.test(part)) : -1;
  if (idIndex >= 0) return first.with(idIndex, '*').join('');
  // How many parts all keys share, counted from the end at which `partAt` starts.
  const countCommonParts = (
    partAt: (parts: readonly string[], index: number) => string | undefined,
  ): number =>
    [...first.keys()].find((index) =>
      splitKeys.some((parts) => partAt(parts, index) !== partAt(first, index)),
    ) ?? first.length;
  const prefixLength = countCommonParts((parts, index) => parts[index]);
  // All keys begin with the whole first key: they are the same, or others go on after it.
  if (prefixLength === first.length) {
    return splitKeys.every((parts) => parts.length === prefixLength)
      ? first.join('')
      : `${first.join('')}*`;
  }
  // The suffix must leave at least one part of every key for the `*`.
  const suffixLength = Math.min(
    countCommonParts((parts, index) => parts.at(-1 - index)),
    ...splitKeys.map((parts) => Math.max(0, parts.length - prefixLength - 1)),
  );
  return `${first.slice(0, prefixLength).join('')}*${first.slice(first.length - suffixLength).join('')}`;
};

export interface KeyFamily {
  readonly pattern: string;
  readonly uses: readonly KeyUse[];
}

export const timeHeld = ({ uses }: KeyFamily): Nanos => sum(uses.map(({ from, to }) => to - from));

/** The first part of the key that is a word, such as `order` in `1:order:7`. */
const firstWordOf = (key: string): string | undefined =>
  partsOf(key).find((part) => /^[a-z]\D*$/i.test(part));

/**
 * Groups uses by the shape of their acquire, their lease to the nearest 500 ms, and the first word
 * and the number of parts of their key. The family that was held for the longest time comes first.
 */
export const keyFamiliesOf = (uses: readonly KeyUse[]): KeyFamily[] => {
  const groups = grouped(uses, ({ acquire, lease = 0, key }) =>
    [acquire.shape, Math.round(lease / 500), countParts(key), firstWordOf(key)].join(' '),
  );
  const families = [...groups.values()].map((group) => ({
    pattern: commonPatternOf(group.map(({ key }) => key)),
    uses: group,
  }));
  return families.toSorted((a, b) => timeHeld(b) - timeHeld(a));
};

/**
 * The family of the keys that match a pattern. A cache may match it too, so uses that look like a
 * lock are preferred if there are any.
 */
export const familyMatching = (pattern: string, uses: readonly KeyUse[]): KeyFamily => {
  const matching = uses.filter(({ key }) => matchesPattern(pattern, key));
  return {
    pattern,
    uses: matching.some(looksLikeLock) ? matching.filter(looksLikeLock) : matching,
  };
};

/** Whether an instance has released a key that another one took. */
export const isHandedOver = ({ acquire, release }: KeyUse): boolean => release.by !== acquire.by;

/**
 * Whether the key was released over another connection than it was taken, and so perhaps by another
 * process.
 */
export const changesConnection = ({ acquire, release }: KeyUse): boolean =>
  release.connection !== acquire.connection;

/** The key with the most uses, their number, and its lead over the next key. */
export const busiestOf = (
  uses: readonly KeyUse[],
): { readonly key: string; readonly count: number; readonly lead: number } | undefined => {
  const counts = new Map<string, number>();
  for (const { key } of uses) counts.set(key, (counts.get(key) ?? 0) + 1);
  const [busiest, next] = [...counts].toSorted(([, a], [, b]) => b - a);
  return busiest && { key: busiest[0], count: busiest[1], lead: busiest[1] - (next?.[1] ?? 0) };
};

/** The median time for which a key was held. */
export const usualHoldOf = (uses: readonly KeyUse[]): Millis =>
  Math.ceil(nanosToMillis(upperMedian(uses.map(({ from, to }) => to - from)) ?? 0));

/** The highest number of keys that were held at the same time. */
export const mostAtOnce = (uses: readonly KeyUse[]): number =>
  Math.max(
    ...uses.map(({ from }) => uses.filter((other) => other.from <= from && from < other.to).length),
    1,
  );
