/** Finds the locks that no request takes, such as those of a leader or of a scheduled task. */

import { shareTransaction } from '../../../../history/call-effects.ts';
import { isWork, signatureOf, usesRows } from '../../../../history/call-queries.ts';
import { grantsIn, type LockUse } from '../../../../history/lock-uses.ts';
import type { TimeSpan } from '../../../../history/time-span.ts';
import { type Exchange, serverOf } from '../../../../history/traffic.ts';
import { profilesIn } from '../../../../model/call-profile.ts';
import { grouped } from '../../../../model/grouped.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { BackgroundLock } from '../../../../model/stored/interrupted-writes.ts';
import type { Nanos } from '../../../../model/time.ts';
import { keyFamilyOf } from '../../../../model/trap.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';

export interface Background {
  /** All queries since the instances have started, in order. */
  readonly sent: readonly Exchange[];
  /** Only some of the queries of this time are among them. */
  readonly forgotten?: TimeSpan;
  /** Whether the connection of a query is still open. */
  readonly isOpen: (query: Exchange) => boolean;
}

/** The work that is done under such a lock. */
export interface Task {
  readonly lock: BackgroundLock;
  /** The query with which each round begins. It `isShared` if rounds also come without any work. */
  readonly at: CallQuery;
}

export interface FoundTask extends Task {
  /** The places of the requests that are sent under its lock, since it does their work at once. */
  readonly places: readonly CallQuery[];
}

interface SeenLock {
  readonly lock: BackgroundLock;
  readonly uses: readonly LockUse[];
  /** Whether such a query was sent, and always by an instance that had taken the lock, and not yet released it. */
  readonly guards: (shape: string) => boolean;
}

const hasKey = ({ keys = [] }: Exchange): boolean => keys.length > 0;

const isAdvisory = ({ takesLock }: Exchange['traits']): boolean =>
  takesLock === 'session' || takesLock === 'transaction';

/** A lock of a transaction ends with that. */
const withEndOfTransaction = (use: LockUse, sent: readonly Exchange[]): LockUse => {
  const { acquire } = use;
  if (acquire.traits.takesLock !== 'transaction') return use;
  const release = sent.findLast((query) => shareTransaction(query, acquire));
  return { ...use, release };
};

/**
 * The trial can take an advisory lock or a key of Redis from its holder. A script with several keys
 * is more likely to be that of a queue.
 */
const mayBeLost = ({ traits, keys = [] }: Exchange): boolean =>
  isAdvisory(traits) || (!traits.isOnPaths && keys.length === 1);

const lockAskedBy = (query: Exchange): string => `${serverOf(query)} ${query.shape} ${query.keys}`;

const ownPlacesIn = (profile: CallProfile): CallQuery[] =>
  profilesIn(profile)
    .flatMap(({ requests }) => requests)
    .filter(({ isShared }) => !isShared);

/** The attempt of a task may have fallen into a learned call, but idle instances then send it too. */
const isOfRequest = (query: Exchange, profile: CallProfile): boolean => {
  const isAmong = (keys: readonly string[] = []): boolean =>
    !hasKey(query) || keys.includes(keyFamilyOf(query));
  const isOfIdle = profile.background.includes(signatureOf(query)) && isAmong(profile.idleKeys);
  return (
    !isOfIdle &&
    ownPlacesIn(profile).some(({ shape, touches }) => shape === query.shape && isAmong(touches))
  );
};

/** Several instances have asked for each of these locks, and no request does. */
const locksBeside = (profile: CallProfile, { sent, forgotten, isOpen }: Background): SeenLock[] => {
  const grants = grantsIn(sent)
    .filter(({ acquire }) => mayBeLost(acquire) && !isOfRequest(acquire, profile))
    .map((use) => withEndOfTransaction(use, sent));
  const byShape = grouped(sent, ({ shape }) => shape);
  return [...grouped(grants, ({ acquire }) => lockAskedBy(acquire))].flatMap(([name, uses]) => {
    const [{ acquire: first, lease, release }] = uses;
    const alike = byShape.get(first.shape) ?? [];
    if (!alike.some((query) => query.by !== first.by && lockAskedBy(query) === name)) return [];
    const isUnderLock = (query: Exchange): boolean => {
      // A restore of the data may delete the key in the middle of a round, so others may hold it too.
      const use = uses.findLast(
        ({ acquire: { by, line } }) => by === query.by && line < query.line,
      );
      if (!use) return false;
      if (forgotten && query.at >= forgotten.from && use.acquire.at < forgotten.to) return true;
      return use.release ? use.release.line >= query.line : hasKey(first) || isOpen(use.acquire);
    };
    const lock = {
      node: serverOf(first),
      shape: first.shape,
      ...(hasKey(first) && { key: keyFamilyOf(first) }),
      ...(lease !== undefined && { lease }),
      ...(release && { isPerRound: true as const }),
    };
    return { lock, uses, guards: (shape) => byShape.get(shape)?.every(isUnderLock) ?? false };
  });
};

/** A queue guards its own keys with locks too, so a key counts only if it has a request's work. */
export const isWorkOfTask = (query: Exchange, profile: CallProfile): boolean =>
  query.node === WORK_NODE ||
  (usesRows(query)
    ? isWork(query) && !query.traits.takesLock && !query.traits.releasesLock
    : ownPlacesIn(profile).some(
        ({ shape, role, isQueue, touches = [] }) =>
          shape === query.shape &&
          role === 'command' &&
          !isQueue &&
          touches.includes(keyFamilyOf(query)),
      ));

/** Tells whether all queries of a shape were sent under this lock. */
export const guardOf = (
  { shape, key }: BackgroundLock,
  background: Background,
  profile: CallProfile,
): SeenLock['guards'] => {
  const locks = locksBeside(profile, background).filter(
    ({ lock }) => lock.shape === shape && lock.key === key,
  );
  return (guarded) => locks.some(({ guards }) => guards(guarded));
};

interface Watch {
  /** A lock that guards nothing after the start is that of a migration. */
  readonly readyAt: Nanos;
  /** No request has been sent since then. */
  readonly idleFrom: Nanos;
}

export const tasksIn = (
  background: Background,
  profile: CallProfile,
  { readyAt, idleFrom }: Watch,
): FoundTask[] => {
  const places = ownPlacesIn(profile);
  const ofRequests = new Set(places.map(({ shape }) => shape));
  const work = background.sent.filter((query) => isWorkOfTask(query, profile));
  const tasks = locksBeside(profile, background).flatMap(({ lock, uses, guards }) => {
    const since = Math.max(readyAt, uses[0]?.acquire.at ?? 0);
    const guarded = new Set([...new Set(work.map(({ shape }) => shape))].filter(guards));
    const queries = work.filter(({ at, shape }) => at > since && guarded.has(shape));
    const idle = new Set(queries.flatMap(({ at, shape }) => (at > idleFrom ? shape : [])));
    const poll = queries.find(({ shape }) => idle.has(shape) || !ofRequests.has(shape));
    const first = poll ?? queries[0];
    if (!first) return [];
    const at = { node: serverOf(first), shape: first.shape, count: 1 };
    return {
      lock,
      at: poll ? { ...at, isShared: true as const } : at,
      places: places.filter(({ shape }) => guarded.has(shape)),
    };
  });
  // A key may have the time of its round in its name.
  return [...grouped(tasks, ({ at }) => at.shape).values()].map(([task]) => task);
};
