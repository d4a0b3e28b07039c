/**
 * Finds holds in the requests to Redis, for a service that shows them in no other way. A
 * conditional request creates the key of a hold, and a later request removes it or tries to. A
 * cache is written without a condition, a session is overwritten, and a rate limit is left to
 * expire.
 */

import type { EventOf, HistoryEvent } from '../../../model/event.ts';
import { countParts, matchesPattern, partsOf } from '../../../model/service.ts';
import { type Millis, millis, type Nanos, nanos } from '../../../model/time.ts';
import { commonPatternOf, mayExclude } from './lock-forms.ts';

type Request = EventOf<'request'>;

const MAY_REMOVE = /^(?:DEL|DELEX|DELIFEQ|UNLINK|script|function)\b/;
/** The requests of one release, or of one grant, follow each other within this time. */
const ONE_OPERATION: Nanos = nanos(50);

/** A key from its creation to its release. */
export interface KeyUse {
  readonly key: string;
  readonly from: Nanos;
  readonly to: Nanos;
  readonly acquire: Request;
  /** The requests of the release that name the key. */
  readonly releases: readonly Request[];
  readonly lease: Millis | undefined;
  readonly isRenewed: boolean;
  readonly isOverwritten: boolean;
  /** The key has several entries, or is a sorted set: it may admit several holders. */
  readonly mayBeShared: boolean;
}

interface OpenUse {
  readonly created: EventOf<'change'>;
  readonly acquire: Request;
  readonly changes: EventOf<'change'>[];
  /** Requests that name the key since then. */
  readonly requests: Request[];
  hasExpired: boolean;
}

const finished = ({ created, acquire, changes, requests }: OpenUse, last: Request): KeyUse => {
  const renewals = changes.filter(
    ({ what, at }) => what === 'renewed' && at - created.at > ONE_OPERATION,
  );
  const otherShapes = [
    acquire,
    ...requests.filter(({ id }) => renewals.some(({ request }) => request === id)),
  ].map(({ shape }) => shape);
  const isOfRelease = ({ id, at, shape }: Request): boolean =>
    id === last.id ||
    (id < last.id &&
      last.at - at < ONE_OPERATION &&
      at - created.at > ONE_OPERATION &&
      !otherShapes.includes(shape));
  const releases = requests.filter(isOfRelease);
  return {
    key: created.key,
    from: acquire.at,
    to: last.at,
    acquire,
    releases,
    lease: [created, ...changes].find(({ ttl }) => ttl !== undefined)?.ttl,
    isRenewed: renewals.length > 0,
    isOverwritten: changes.some(({ what, entry }) => what === 'overwritten' && entry === undefined),
    mayBeShared: created.scored === true || changes.some(({ what }) => what === 'created'),
  };
};

/**
 * Moves each change back to its request, since it may be written after later ones. The changes of a
 * key stay in their server's order.
 */
const besideTheirRequests = (
  events: readonly HistoryEvent[],
  requests: ReadonlyMap<number, Request>,
): HistoryEvent[] => {
  const latest = new Map<string, Nanos>();
  const positioned = events.map((event) => {
    if (event.type !== 'change') return { event, at: event.at };
    const place = `${event.node} ${event.key}`;
    const at = Math.max(requests.get(event.request ?? -1)?.at ?? event.at, latest.get(place) ?? 0);
    latest.set(place, at);
    return { event, at };
  });
  return positioned.toSorted((one, other) => one.at - other.at).map(({ event }) => event);
};

/**
 * All keys that were created and released in these lines. Of independent servers, the first to have
 * a key counts.
 * @param pattern keys that count even if their request has no condition
 */
export const keyUsesIn = (events: readonly HistoryEvent[], pattern?: string): KeyUse[] => {
  const requests = new Map(
    events.flatMap((event) => (event.type === 'request' ? [[event.id, event] as const] : [])),
  );
  const open = new Map<string, OpenUse>();
  const uses: KeyUse[] = [];
  const finish = (use: OpenUse, last: Request): void => {
    open.delete(use.created.key);
    uses.push(finished(use, last));
  };
  for (const event of besideTheirRequests(events, requests)) {
    if (event.type === 'request') {
      for (const use of event.keys?.flatMap((key) => open.get(key) ?? []) ?? []) {
        if (event.node !== use.created.node) continue;
        use.requests.push(event);
        if (use.hasExpired && event.shape !== use.acquire.shape && MAY_REMOVE.test(event.shape)) {
          finish(use, event);
        }
      }
    }
    if (event.type !== 'change' || event.replicated) continue;
    const use = open.get(event.key);
    const request = requests.get(event.request ?? -1);
    if (use && event.node !== use.created.node) continue;
    if (event.what === 'created' && request && (!use || use.hasExpired)) {
      if (
        mayExclude(request.shape, true) ||
        (pattern !== undefined && matchesPattern(pattern, event.key))
      ) {
        open.set(event.key, {
          created: event,
          acquire: request,
          changes: [],
          requests: [],
          hasExpired: false,
        });
      }
    } else if (use && event.what === 'deleted' && request) {
      finish(use, request);
    } else if (use && event.what === 'expired') {
      use.hasExpired = true;
    } else {
      use?.changes.push(event);
    }
  }
  return uses;
};

export const looksLikeLock = ({ acquire: { shape }, lease, isOverwritten }: KeyUse): boolean =>
  mayExclude(shape, lease !== undefined) && !isOverwritten;

/** The uses of one kind of lock. */
export interface KeyFamily {
  readonly pattern: string;
  readonly uses: readonly KeyUse[];
}

export const timeHeld = ({ uses }: KeyFamily): Nanos =>
  uses.reduce((sum, { from, to }) => sum + to - from, 0);

const nameIn = (key: string): string | undefined =>
  partsOf(key).find((part) => /^[a-z]\D*$/i.test(part));

/**
 * Groups uses by their request, their lease, and the first word and the length of their key. The
 * kind that was held for the longest time comes first.
 */
export const keyFamiliesOf = (uses: readonly KeyUse[]): KeyFamily[] => {
  const groups = new Map<string, KeyUse[]>();
  for (const use of uses) {
    const name = [
      use.acquire.shape,
      Math.round((use.lease ?? 0) / 500),
      countParts(use.key),
      nameIn(use.key),
    ].join(' ');
    groups
      .set(name, groups.get(name) ?? [])
      .get(name)
      ?.push(use);
  }
  const kinds = [...groups.values()].map((group) => ({
    pattern: commonPatternOf(group.map(({ key }) => key)),
    uses: group,
  }));
  return kinds.toSorted((one, other) => timeHeld(other) - timeHeld(one));
};

/** A cache may match the pattern too. Only if no key is used as a lock do all of them count. */
export const kindWith = (pattern: string, uses: readonly KeyUse[]): KeyFamily => {
  const matching = uses.filter(({ key }) => matchesPattern(pattern, key));
  return {
    pattern,
    uses: matching.some(looksLikeLock) ? matching.filter(looksLikeLock) : matching,
  };
};

/** Whether a copy has released a key that another one took. */
export const isHandedOver = ({ acquire, releases }: KeyUse): boolean =>
  releases.some(({ by }) => by !== acquire.by);

/** Whether another process may have released the key. */
export const changesConnection = ({ acquire, releases }: KeyUse): boolean =>
  releases.every(({ connection }) => connection !== acquire.connection);

/** The key with the most uses, their number, and its lead over the next key. */
export const busiestOf = (
  uses: readonly KeyUse[],
): { readonly key: string; readonly count: number; readonly lead: number } | undefined => {
  const counts = new Map<string, number>();
  for (const { key } of uses) counts.set(key, (counts.get(key) ?? 0) + 1);
  const [busiest, next] = [...counts].toSorted(([, one], [, other]) => other - one);
  return busiest && { key: busiest[0], count: busiest[1], lead: busiest[1] - (next?.[1] ?? 0) };
};

/** The median. */
export const usualHoldOf = (uses: readonly KeyUse[]): Millis =>
  Math.ceil(
    millis(
      uses.map(({ from, to }) => to - from).toSorted((one, other) => one - other)[
        Math.floor(uses.length / 2)
      ] ?? 0,
    ),
  );

export const mostAtOnce = (uses: readonly KeyUse[]): number =>
  Math.max(
    ...uses.map(({ from }) => uses.filter((other) => other.from <= from && from < other.to).length),
    1,
  );
