/** Plans the trials `lost-write` of one request. */

import { KILL_PRIMARY } from '../../../faults/server-failures/steps.ts';
import type { CallProfile, CallQuery, DataTrial } from '../../../model/data.ts';
import { LOST_WRITE, NOTHING_REPLICATED, STANDBY_ON_REQUEST } from '../../../model/lost-writes.ts';
import { failingServersOf } from '../../../model/stack-redis.ts';
import type { DataService } from '../data-service.ts';
import { caseOf, laggingReplicaOf } from '../plan/plan-data.ts';
import type { FaultPlan } from '../plan/plan-faults.ts';
import { type IsReplicated, isOnLockServer } from './replicated.ts';

type Trial = DataTrial & { readonly fault: typeof LOST_WRITE };

/** WAIT names no key, and a published message is stored nowhere. */
const storesData = ({ writes, touches, shape }: CallQuery): boolean =>
  writes === true && touches !== undefined && !/^S?PUBLISH/.test(shape);

const skip = (reason: string): FaultPlan => ({ cases: [], skipped: reason });

/** The trials for one server with a replica. None if the request stores nothing there. */
const trialsOf = (profile: CallProfile, isReplicated: IsReplicated, trial: Trial): Trial[] => {
  const writes = profile.requests.filter((place) => isReplicated(place) && storesData(place));
  if (writes.length === 0) return [];
  // A job that is lost never gets as far as its own writes, so those need a second trial.
  const hasWritesInJob =
    writes.some(({ isQueue }) => isQueue) &&
    writes.some(({ worker, isQueue }) => worker && !isQueue);
  return hasWritesInJob ? [trial, { ...trial, afterJob: true }] : [trial];
};

/** @param mayStandbyLag the user has asked for a lagging standby of PostgreSQL */
export const planLostWrites = (
  profile: CallProfile,
  { on, stack }: Pick<DataService, 'on' | 'stack'>,
  mayStandbyLag: boolean,
): FaultPlan => {
  // Most hosted PostgreSQL has a synchronous standby, where a lost commit would be a false alarm.
  if (on.startsWith('postgresql') && !mayStandbyLag) return skip(STANDBY_ON_REQUEST);
  if (profile.loop) return skip('the application gets no requests that it could confirm');
  const fault = LOST_WRITE;
  const trials = stack
    ? failingServersOf(stack).flatMap((replicatedServer) =>
        trialsOf(profile, ({ node }) => node === replicatedServer, { fault, replicatedServer }),
      )
    : trialsOf(profile, isOnLockServer, { fault, ...laggingReplicaOf(profile, on) });
  if (trials.length === 0) return skip(NOTHING_REPLICATED);
  return { cases: trials.map((data) => caseOf(data, profile, KILL_PRIMARY)) };
};
