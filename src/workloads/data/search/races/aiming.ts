/**
 * Lists the places at which a test of nothing but failovers needs a race. It takes a lock away only
 * where a race has shown that the lock keeps the rival out, and that the data is right without a fault.
 */

import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import { type AppServer, serverAt } from '../../../../testbed/app-servers.ts';
import { likeliestFirst } from '../../learn/requests/guarded-writes.ts';
import { ofRole, ownStalePlacesIn } from '../plan/plan-data.ts';
import { isLeased, type SafePlace } from '../plan/plan-faults.ts';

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

/** How many locks the call has taken before this place. */
const stretchOf = (at: CallQuery, { requests: places }: CallProfile): number =>
  places.slice(0, places.indexOf(at)).filter(({ role }) => role === 'lock').length;

/**
 * A lock that keeps the rival out at one write has done so since it was taken. If the queries do not
 * show when that was, an earlier race must. And such a lock is never released, so a rival that gets
 * in at one write would have got in before it too.
 */
const standInFor = (
  at: CallQuery,
  passed: readonly SafePlace[],
  profile: CallProfile,
): SafePlace | undefined => {
  const alike = passed.filter(
    (race) =>
      race.at.isLocked === at.isLocked && stretchOf(race.at, profile) === stretchOf(at, profile),
  );
  const isLater = (race: SafePlace): boolean =>
    profile.requests.indexOf(race.at) > profile.requests.indexOf(at);
  const isTaken = at.isLocked || alike.some((race) => !isLater(race) && isLeased(race));
  return alike.filter(isLater).find((race) => (isTaken ? isLeased(race) : !race.keptOut));
};

/**
 * For each place, the place whose race answers for it. The result ends with the first race that has
 * not been played, since that may answer for the rest.
 * @param resultAt undefined if that race has not been played, and `unsafe` if it has not passed
 */
export const standInsAmong = (
  places: readonly CallQuery[],
  profile: CallProfile,
  resultAt: (at: CallQuery) => SafePlace | 'unsafe' | undefined,
): Map<CallQuery, CallQuery> => {
  const standIns = new Map<CallQuery, CallQuery>();
  const passed: SafePlace[] = [];
  for (const at of places) {
    const result = resultAt(at);
    const standIn = result ? undefined : standInFor(at, passed, profile);
    standIns.set(at, standIn?.at ?? at);
    if (!result && !standIn) break;
    if (result && result !== 'unsafe') passed.push(result);
  }
  return standIns;
};
