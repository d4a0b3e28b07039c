/** Finds the lock under which a background loop does the work of a request. */

import { deletesKeys, hasSucceeded, useOf } from '../../../history/call-queries.ts';
import { type Exchange, serverOf } from '../../../history/traffic.ts';
import type { CallProfile, CallQuery } from '../../../model/data.ts';
import { grouped } from '../../../model/grouped.ts';
import type { LeaderLock } from '../../../model/interrupted-writes.ts';
import { keyFamilyOf } from '../../../model/trap.ts';
import { WORK_NODE } from '../../../model/work-route.ts';

const hasKey = ({ keys = [] }: Exchange): boolean => keys.length > 0;

const isScriptOnOneKey = (query: Exchange): boolean =>
  useOf(query) === 'unknown' && query.keys?.length === 1;

const asksForLock = (query: Exchange): boolean =>
  query.traits.takesLock === 'session' ||
  query.traits.takesLock === 'key' ||
  isScriptOnOneKey(query);

/** The reply of a script does not say what it has done, but the server reports its new key. */
export const isGrant = (query: Exchange): boolean =>
  query.traits.takesLock
    ? hasSucceeded(query)
    : query.changes.some(({ what }) => what === 'created');

const releases = (query: Exchange, grant: Exchange): boolean => {
  const [key] = grant.keys ?? [];
  if (query.by !== grant.by || query.line < grant.line) return false;
  if (key === undefined)
    return query.traits.releasesLock === true && query.connection === grant.connection;
  const hasDeleted = deletesKeys(query) || query.changes.some(({ what }) => what === 'deleted');
  return hasDeleted && query.keys?.includes(key) === true;
};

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
  const attempts = sent.filter((query) => asksForLock(query) && !isOfRequest(query));
  const locks = grouped(attempts, (query) => `${serverOf(query)} ${query.shape} ${query.keys}`);
  for (const ofLock of locks.values()) {
    const grants = ofLock.filter(isGrant);
    const [first] = grants;
    if (!first || ofLock.every(({ by }) => by === first.by)) continue;
    const releaseOf = (grant: Exchange) => sent.find((query) => releases(query, grant));
    const isUnderLock = (write: Exchange): boolean => {
      const grant = grants.findLast(({ line }) => line < write.line);
      if (grant?.by !== write.by) return false;
      const release = releaseOf(grant);
      return release ? release.line > write.line : hasKey(grant) || isOpen(grant);
    };
    const write = places.findIndex((place) => {
      const writes = sent.filter(({ shape }) => shape === place.shape);
      return isFirstWriteOfWork(place) && writes.length > 0 && writes.every(isUnderLock);
    });
    if (write === -1) continue;
    const lease = first.changes.findLast(({ ttl }) => ttl !== undefined)?.ttl;
    return {
      node: serverOf(first),
      shape: first.shape,
      ...(hasKey(first) && { key: keyFamilyOf(first) }),
      ...(lease !== undefined && { lease }),
      ...(releaseOf(first) && { isPerRound: true }),
      write,
    };
  }
  return undefined;
};
