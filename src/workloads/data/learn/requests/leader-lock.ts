/** Finds the lock under which a background loop does the work of a request. */

import { grantsIn } from '../../../../history/lock-uses.ts';
import { type Exchange, serverOf } from '../../../../history/traffic.ts';
import type { CallProfile, CallQuery } from '../../../../model/data.ts';
import { grouped } from '../../../../model/grouped.ts';
import type { LeaderLock } from '../../../../model/interrupted-writes.ts';
import { keyFamilyOf } from '../../../../model/trap.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';

const hasKey = ({ keys = [] }: Exchange): boolean => keys.length > 0;

/**
 * The trial can take an advisory lock or a key of Redis from its holder. A script with several keys
 * is more likely to be that of a queue.
 */
const mayElectLeader = ({ traits, keys = [] }: Exchange): boolean =>
  traits.takesLock === 'session' || (!traits.isOnPaths && keys.length === 1);

const lockAskedBy = (query: Exchange): string => `${serverOf(query)} ${query.shape} ${query.keys}`;

const isFirstWriteOfWork = ({ role, isQueue, isFirstOnly, isShared, node }: CallQuery): boolean =>
  (role === 'statement' || role === 'write' || role === 'command') &&
  !(isQueue || isFirstOnly || isShared || node === WORK_NODE);

/**
 * Several instances have asked for the lock, no request takes it, and one write of the request was
 * always sent by the instance that held it just then.
 * @param sent all queries since the instances have started, in order
 * @param isOpen whether the connection of a query is still open
 */
export const leaderLockIn = (
  sent: readonly Exchange[],
  { requests: places, isAsync }: Pick<CallProfile, 'requests' | 'isAsync'>,
  isOpen: (query: Exchange) => boolean,
): LeaderLock | undefined => {
  if (!isAsync) return undefined;
  const isOfRequest = (query: Exchange): boolean =>
    places.some(
      ({ shape, touches = [], isShared }) =>
        !isShared &&
        shape === query.shape &&
        (!hasKey(query) || touches.includes(keyFamilyOf(query))),
    );
  const grants = grantsIn(sent).filter(
    ({ acquire }) => mayElectLeader(acquire) && !isOfRequest(acquire),
  );
  for (const [lock, uses] of grouped(grants, ({ acquire }) => lockAskedBy(acquire))) {
    const [{ acquire: first, lease, release }] = uses;
    if (!sent.some((query) => query.by !== first.by && lockAskedBy(query) === lock)) continue;
    const isUnderLock = (write: Exchange): boolean => {
      const use = uses.findLast(({ acquire }) => acquire.line < write.line);
      if (use?.acquire.by !== write.by) return false;
      return use.release ? use.release.line > write.line : hasKey(first) || isOpen(use.acquire);
    };
    const write = places.findIndex((place) => {
      const writes = sent.filter(({ shape }) => shape === place.shape);
      return isFirstWriteOfWork(place) && writes.length > 0 && writes.every(isUnderLock);
    });
    if (write === -1) continue;
    return {
      node: serverOf(first),
      shape: first.shape,
      ...(hasKey(first) && { key: keyFamilyOf(first) }),
      ...(lease !== undefined && { lease }),
      ...(release && { isPerRound: true }),
      write,
    };
  }
  return undefined;
};
