/** Finds the locks that no request takes, such as those of a leader or of a scheduled task. */

import { useOf, usesRows } from '../../../../history/call-queries.ts';
import { grantsIn, type LockUse } from '../../../../history/lock-uses.ts';
import { type Exchange, serverOf } from '../../../../history/traffic.ts';
import { profilesIn } from '../../../../model/call-profile.ts';
import { grouped } from '../../../../model/grouped.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { BackgroundLock, LeaderLock } from '../../../../model/stored/interrupted-writes.ts';
import type { Nanos } from '../../../../model/time.ts';
import { keyFamilyOf } from '../../../../model/trap.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';

export interface Background {
  /** All queries since the instances have started, in order. */
  readonly sent: readonly Exchange[];
  /** Whether the connection of a query is still open. */
  readonly isOpen: (query: Exchange) => boolean;
}

/** A scheduled task: its lock, and the query with which each of its rounds begins. */
export interface Task {
  readonly lock: BackgroundLock;
  readonly at: CallQuery;
}

interface SeenLock {
  readonly lock: BackgroundLock;
  readonly uses: readonly LockUse[];
  /** Whether such a query was sent, and always by the instance that held the lock just then. */
  readonly guards: (shape: string) => boolean;
}

const hasKey = ({ keys = [] }: Exchange): boolean => keys.length > 0;

/**
 * The trial can take an advisory lock or a key of Redis from its holder. A script with several keys
 * is more likely to be that of a queue.
 */
const mayBeLost = ({ traits, keys = [] }: Exchange): boolean =>
  traits.takesLock === 'session' || (!traits.isOnPaths && keys.length === 1);

const lockAskedBy = (query: Exchange): string => `${serverOf(query)} ${query.shape} ${query.keys}`;

/** Several instances have asked for each of these locks, and it is at none of these places. */
const locksBeside = (places: readonly CallQuery[], { sent, isOpen }: Background): SeenLock[] => {
  const isOfRequest = (query: Exchange): boolean =>
    places.some(
      ({ shape, touches = [], isShared }) =>
        !isShared &&
        shape === query.shape &&
        (!hasKey(query) || touches.includes(keyFamilyOf(query))),
    );
  const grants = grantsIn(sent).filter(
    ({ acquire }) => mayBeLost(acquire) && !isOfRequest(acquire),
  );
  const byShape = grouped(sent, ({ shape }) => shape);
  return [...grouped(grants, ({ acquire }) => lockAskedBy(acquire))].flatMap(([name, uses]) => {
    const [{ acquire: first, lease, release }] = uses;
    const alike = byShape.get(first.shape) ?? [];
    if (!alike.some((query) => query.by !== first.by && lockAskedBy(query) === name)) return [];
    const isUnderLock = (query: Exchange): boolean => {
      const use = uses.findLast(({ acquire }) => acquire.line < query.line);
      if (use?.acquire.by !== query.by) return false;
      return use.release ? use.release.line > query.line : hasKey(first) || isOpen(use.acquire);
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

const isFirstWriteOfWork = ({ role, isQueue, isFirstOnly, isShared, node }: CallQuery): boolean =>
  (role === 'statement' || role === 'write' || role === 'command') &&
  !(isQueue || isFirstOnly || isShared || node === WORK_NODE);

/** The lock under which a background loop makes one of the writes of this request. */
export const leaderLockIn = (
  background: Background,
  { requests: places, isAsync }: Pick<CallProfile, 'requests' | 'isAsync'>,
): LeaderLock | undefined =>
  (isAsync ? locksBeside(places, background) : [])
    .map(({ lock, guards }) => ({
      ...lock,
      write: places.findIndex((place) => isFirstWriteOfWork(place) && guards(place.shape)),
    }))
    .find(({ write }) => write !== -1);

const isSameLock = (one: BackgroundLock, other: BackgroundLock | undefined): boolean =>
  one.node === other?.node && one.shape === other.shape && one.key === other.key;

/** Only rows and calls count, since a queue guards its own keys with locks too. */
export const isWorkOfTask = (query: Exchange): boolean =>
  query.node === WORK_NODE ||
  (usesRows(query) && !query.traits.takesLock && ['read', 'write'].includes(useOf(query)));

/**
 * The tasks whose locks are not among the leaders' locks of the profile.
 * @param readyAt a lock that guards nothing after the start is that of a migration
 */
export const tasksIn = (background: Background, profile: CallProfile, readyAt: Nanos): Task[] => {
  const profiles = profilesIn(profile);
  const places = profiles.flatMap(({ requests }) => requests).filter(({ isShared }) => !isShared);
  const ofRequests = new Set(places.map(({ shape }) => shape));
  const work = background.sent.filter(
    (query) => isWorkOfTask(query) && !ofRequests.has(query.shape),
  );
  const tasks = locksBeside(places, background).flatMap(({ lock, uses, guards }) => {
    if (profiles.some(({ leader }) => isSameLock(lock, leader))) return [];
    const since = Math.max(readyAt, uses[0]?.acquire.at ?? 0);
    const first = work.find(({ at, shape }) => at > since && guards(shape));
    // A round that finds no work may do without the query, which then leaves no question open.
    const at = first && { node: serverOf(first), shape: first.shape, count: 1 };
    return at ? { lock, at: { ...at, isShared: true as const } } : [];
  });
  // A key may have the time of its round in its name.
  return [...grouped(tasks, ({ at }) => at.shape).values()].map(([task]) => task);
};
