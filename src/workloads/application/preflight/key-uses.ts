/**
 * Finds possible locks in the queries that an application sent to Redis during its preflight. This
 * is for a service that shows in no other way when it is in its critical section.
 *
 * A lock's key is created by a conditional query, such as SET NX, and a later query removes it or
 * tries to. Other data looks different: a cache is written without a condition, a session is
 * overwritten, and a rate limit is left to expire.
 */

import type { EventOf, HistoryEvent } from '../../../model/event.ts';
import { countParts, matchesPattern, partsOf } from '../../../model/service.ts';
import { type Millis, millisToNanos, type Nanos, nanosToMillis } from '../../../model/time.ts';
import { commonPatternOf, mayExclude } from './lock-forms.ts';

type Query = EventOf<'request'>;

/** The shapes of the queries that may remove a key. */
const MAY_REMOVE = /^(?:DEL|DELEX|DELIFEQ|UNLINK|script|function)\b/;
/** The queries of one release, or of one grant, follow each other within this time. */
const ONE_OPERATION: Nanos = millisToNanos(50);

export interface KeyUse {
  readonly key: string;
  readonly from: Nanos;
  readonly to: Nanos;
  readonly acquire: Query;
  /** The queries of the release that name the key. */
  readonly releases: readonly Query[];
  readonly lease: Millis | undefined;
  readonly isRenewed: boolean;
  /** Its whole value was replaced during the use, as that of a cache or a session is. */
  readonly isOverwritten: boolean;
  /** The key has several entries, or is a sorted set: it may admit several holders. */
  readonly mayBeShared: boolean;
}

/** A use whose release has not come yet. */
interface OpenUse {
  readonly created: EventOf<'change'>;
  readonly acquire: Query;
  readonly changes: EventOf<'change'>[];
  /** The queries that have named the key since it was created. */
  readonly queries: Query[];
  hasExpired: boolean;
}

/** @param removal the query that removed the key, or tried to */
const finishedUse = ({ created, acquire, changes, queries }: OpenUse, removal: Query): KeyUse => {
  const renewals = changes.filter(
    ({ what, at }) => what === 'renewed' && at - created.at > ONE_OPERATION,
  );
  const nonReleaseShapes = [
    acquire,
    ...queries.filter(({ id }) => renewals.some(({ request: queryId }) => queryId === id)),
  ].map(({ shape }) => shape);
  // A release may take several queries, such as GET and then DEL. So it includes the queries just
  // before the last one, unless they belong to the grant or look like an acquire or a renewal.
  const isOfRelease = ({ id, at, shape }: Query): boolean =>
    id === removal.id ||
    (id < removal.id &&
      removal.at - at < ONE_OPERATION &&
      at - created.at > ONE_OPERATION &&
      !nonReleaseShapes.includes(shape));
  const releases = queries.filter(isOfRelease);
  return {
    key: created.key,
    from: acquire.at,
    to: removal.at,
    acquire,
    releases,
    lease: [created, ...changes].find(({ ttl }) => ttl !== undefined)?.ttl,
    isRenewed: renewals.length > 0,
    // A change with an `entry` concerns only one field or member of the key.
    isOverwritten: changes.some(({ what, entry }) => what === 'overwritten' && entry === undefined),
    mayBeShared: created.scored === true || changes.some(({ what }) => what === 'created'),
  };
};

/**
 * Sorts each change of a key next to the query that caused it, since it may have been recorded
 * after later queries. The changes of one key stay in their server's order.
 */
const withChangesAtQueries = (
  events: readonly HistoryEvent[],
  queries: ReadonlyMap<number, Query>,
): HistoryEvent[] => {
  const lastChangeAt = new Map<string, Nanos>();
  const positioned = events.map((event) => {
    if (event.type !== 'change') return { event, at: event.at };
    const keyOnNode = `${event.node} ${event.key}`;
    const at = Math.max(
      queries.get(event.request ?? -1)?.at ?? event.at,
      lastChangeAt.get(keyOnNode) ?? 0,
    );
    lastChangeAt.set(keyOnNode, at);
    return { event, at };
  });
  return positioned.toSorted((a, b) => a.at - b.at).map(({ event }) => event);
};

/**
 * Follows each key through the events. Of several independent servers, only the first to have a key
 * counts.
 */
class UseCollector {
  readonly uses: KeyUse[] = [];
  readonly #open = new Map<string, OpenUse>();
  readonly #pattern: string | undefined;

  constructor(pattern: string | undefined) {
    this.#pattern = pattern;
  }

  seeQuery(query: Query): void {
    for (const use of query.keys?.flatMap((key) => this.#open.get(key) ?? []) ?? []) {
      if (query.node !== use.created.node) continue;
      use.queries.push(query);
      // The release of an expired key changes nothing, so it is recognised by its shape.
      const isLateRelease =
        use.hasExpired && query.shape !== use.acquire.shape && MAY_REMOVE.test(query.shape);
      if (isLateRelease) this.#finish(use, query);
    }
  }

  /** @param query the query that caused the change, if that is known */
  seeChange(change: EventOf<'change'>, query: Query | undefined): void {
    const use = this.#open.get(change.key);
    if (use && change.node !== use.created.node) return;
    if (change.what === 'created' && query && (!use || use.hasExpired)) {
      this.#begin(change, query);
      return;
    }
    if (!use) return;
    if (change.what === 'deleted' && query) this.#finish(use, query);
    else if (change.what === 'expired') use.hasExpired = true;
    else use.changes.push(change);
  }

  #begin(created: EventOf<'change'>, acquire: Query): void {
    const isNamed = this.#pattern !== undefined && matchesPattern(this.#pattern, created.key);
    // `mayExclude` tells whether a query can refuse an existing key, and needs to know whether the
    // key has a lease. A later query may still set one, so we assume it here, and `looksLikeLock`
    // checks it.
    const mayGetLease = true;
    if (!isNamed && !mayExclude(acquire.shape, mayGetLease)) return;
    this.#open.set(created.key, { created, acquire, changes: [], queries: [], hasExpired: false });
  }

  #finish(use: OpenUse, removal: Query): void {
    this.#open.delete(use.created.key);
    this.uses.push(finishedUse(use, removal));
  }
}

/**
 * Every use of a key that began and ended in these events.
 * @param pattern keys that count even if their query has no condition
 */
export const keyUsesIn = (events: readonly HistoryEvent[], pattern?: string): KeyUse[] => {
  const queries = new Map(
    events.flatMap((event) => (event.type === 'request' ? [[event.id, event] as const] : [])),
  );
  const collector = new UseCollector(pattern);
  for (const event of withChangesAtQueries(events, queries)) {
    if (event.type === 'request') {
      collector.seeQuery(event);
    } else if (event.type === 'change' && !event.replicated) {
      collector.seeChange(event, queries.get(event.request ?? -1));
    }
  }
  return collector.uses;
};

/**
 * Whether the key was created by a query that can refuse an existing key, and was never replaced.
 */
export const looksLikeLock = ({ acquire: { shape }, lease, isOverwritten }: KeyUse): boolean =>
  mayExclude(shape, lease !== undefined) && !isOverwritten;

export interface KeyFamily {
  readonly pattern: string;
  readonly uses: readonly KeyUse[];
}

export const timeHeld = ({ uses }: KeyFamily): Nanos =>
  uses.reduce((sum, { from, to }) => sum + to - from, 0);

/** The first part of the key that is a word, such as `order` in `1:order:7`. */
const firstWordOf = (key: string): string | undefined =>
  partsOf(key).find((part) => /^[a-z]\D*$/i.test(part));

/**
 * Groups uses by the shape of their acquire, their lease to the nearest 500 ms, and the first word
 * and the number of parts of their key. The family that was held for the longest time comes first.
 */
export const keyFamiliesOf = (uses: readonly KeyUse[]): KeyFamily[] => {
  const groups = new Map<string, KeyUse[]>();
  for (const use of uses) {
    const name = [
      use.acquire.shape,
      Math.round((use.lease ?? 0) / 500),
      countParts(use.key),
      firstWordOf(use.key),
    ].join(' ');
    groups.getOrInsert(name, []).push(use);
  }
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
export const isHandedOver = ({ acquire, releases }: KeyUse): boolean =>
  releases.some(({ by }) => by !== acquire.by);

/**
 * Whether the key was released over another connection than it was taken, and so perhaps by another
 * process.
 */
export const changesConnection = ({ acquire, releases }: KeyUse): boolean =>
  releases.every(({ connection }) => connection !== acquire.connection);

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
export const usualHoldOf = (uses: readonly KeyUse[]): Millis => {
  const lengths = uses.map(({ from, to }) => to - from).toSorted((a, b) => a - b);
  return Math.ceil(nanosToMillis(lengths[Math.floor(uses.length / 2)] ?? 0));
};

/** The highest number of keys that were held at the same time. */
export const mostAtOnce = (uses: readonly KeyUse[]): number =>
  Math.max(
    ...uses.map(({ from }) => uses.filter((other) => other.from <= from && from < other.to).length),
    1,
  );
