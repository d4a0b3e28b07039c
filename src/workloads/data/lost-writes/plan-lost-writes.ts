/** Plans the trials `lost-write` of one request. */

import { KILL_PRIMARY } from '../../../faults/server-failures/steps.ts';
import { type CallProfile, type CallQuery, DATA_NODE } from '../../../model/data.ts';
import { LOST_WRITE, NOTHING_REPLICATED, STANDBY_ON_REQUEST } from '../../../model/lost-writes.ts';
import { hasAbility, type TopologyKind } from '../../../model/topology.ts';
import { WORK_NODE } from '../../../model/work-route.ts';
import { caseOf, laggingReplicaOf } from '../plan/plan-data.ts';
import type { FaultPlan } from '../plan/plan-faults.ts';

/** Every server of `--on` has a replica, and the server of `--data` has none. */
export const isReplicated = ({ node }: { readonly node: string }): boolean =>
  node !== DATA_NODE && node !== WORK_NODE;

/** WAIT names no key, and a published message is stored nowhere. */
const storesData = ({ writes, touches, shape }: CallQuery): boolean =>
  writes === true && touches !== undefined && !/^S?PUBLISH/.test(shape);

const skip = (reason: string): FaultPlan => ({ cases: [], skipped: reason });

/** @param mayStandbyLag the user has asked for a lagging standby of PostgreSQL */
export const planLostWrites = (
  profile: CallProfile,
  on: TopologyKind,
  mayStandbyLag: boolean,
): FaultPlan => {
  // Most hosted PostgreSQL has a synchronous standby, where a lost commit would be a false alarm.
  if (!hasAbility(on, 'redis') && !mayStandbyLag) return skip(STANDBY_ON_REQUEST);
  if (profile.loop) return skip('the application gets no requests that it could confirm');
  const writes = profile.requests.filter((place) => isReplicated(place) && storesData(place));
  if (writes.length === 0) return skip(NOTHING_REPLICATED);

  const trial = { fault: LOST_WRITE, ...laggingReplicaOf(profile, on) } as const;
  // A job that is lost never gets as far as its own writes, so those need a second trial.
  const hasWritesInJob =
    writes.some(({ isQueue }) => isQueue) &&
    writes.some(({ worker, isQueue }) => worker && !isQueue);
  const trials = hasWritesInJob ? [trial, { ...trial, afterJob: true } as const] : [trial];
  return { cases: trials.map((data) => caseOf(data, profile, KILL_PRIMARY)) };
};
