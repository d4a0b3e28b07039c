/**
 * Lists the places at which a test of nothing but failovers needs a race. It takes a lock away only
 * where a race has shown that the lock keeps the rival out, and that the data is right without a fault.
 */

import type { CallProfile, CallQuery } from '../../../../model/data.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import { type AppServer, serverAt } from '../../../../testbed/app-servers.ts';
import { likeliestFirst } from '../../learn/requests/guarded-writes.ts';
import { ofRole, ownStalePlacesIn } from '../plan/plan-data.ts';

/** Twice as many as get a failover, since a lock may guard only some of them. */
const MOST_RACES = 24;

/**
 * Whether it may be under a lock that the queries do not show, such as a key that only expires. The
 * claim of a request in an SQL database is a row, which a failover keeps.
 */
const mayBeClaimed = (at: CallQuery, profile: CallProfile): boolean => {
  const { requests: places, sqlServers = [], loop, callsWork } = profile;
  const mayClaim = ({ node, role, isQueue }: CallQuery): boolean =>
    role !== 'read' && !isQueue && node !== WORK_NODE && !sqlServers.includes(node);
  return Boolean(loop ?? callsWork) || places.slice(0, places.indexOf(at)).some(mayClaim);
};

/**
 * Beside writes to other servers, those to Redis are mostly bookkeeping, such as a session or a job,
 * and a failover may take them along with the lock. So the first one under a lock stands for all.
 */
const withoutBookkeeping = (
  writes: readonly CallQuery[],
  servers: readonly AppServer[],
): readonly CallQuery[] => {
  const toRedis = writes.filter(
    ({ node }) => node !== WORK_NODE && serverAt(node, servers).product === 'redis',
  );
  const first = toRedis.find(({ isLocked }) => isLocked);
  return toRedis.length === writes.length
    ? writes
    : writes.filter((at) => at === first || !toRedis.includes(at));
};

/** The likeliest come first. */
export const aimingPlacesOf = (
  { held, rival }: { readonly held: CallProfile; readonly rival: CallProfile },
  { worker, isSelf }: { readonly worker: string | undefined; readonly isSelf: boolean },
  servers: readonly AppServer[],
): CallQuery[] => {
  const profile = ofRole(held, worker);
  const isLocked = (at: CallQuery): boolean => Boolean(at.isLocked && (isSelf || rival.locks));
  // Without a restore, each race needs fresh servers, which a mere guess is not worth.
  const isClaimed = (at: CallQuery): boolean =>
    isSelf && held.restores && mayBeClaimed(at, profile);
  const writes = ownStalePlacesIn(profile).filter(
    (at) => !at.isFirstOnly && (isLocked(at) || isClaimed(at)),
  );
  return likeliestFirst(withoutBookkeeping(writes, servers), profile)
    .toSorted((one, other) => Number(isLocked(other)) - Number(isLocked(one)))
    .slice(0, MOST_RACES);
};
