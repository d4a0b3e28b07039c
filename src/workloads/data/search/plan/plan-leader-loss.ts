/** Plans the trials in which a failover takes its lock from a background loop or a scheduled task. */

import { KILL_PRIMARY } from '../../../../faults/server-failures/steps.ts';
import { WORK_LIMIT } from '../../../../model/application.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { DataTrial } from '../../../../model/stored/data-trial.ts';
import type { BackgroundLock } from '../../../../model/stored/interrupted-writes.ts';
import type { Task } from '../../learn/requests/background-locks.ts';
import type { DataService } from '../../service/data-service.ts';
import { caseOf, type DataCase } from './plan-data.ts';
import { failingServerAt } from './plan-interrupted-writes.ts';

/** None if the test cannot take this lock away. */
const lossesOf = (
  lock: BackgroundLock,
  aim: Pick<DataTrial, 'taskLock'> & { readonly at: CallQuery },
  profile: CallProfile,
  service: DataService,
): DataCase[] => {
  const server = failingServerAt(lock.node, service);
  // The held write would die with the lock's server, and the next round asks for the lock anew.
  if (!server || (lock.isPerRound && aim.at.node === lock.node)) return [];
  // A replica lacks the key of a standing leader only if it has missed the renewals of a whole lease.
  const staysOnReplica =
    lock.key !== undefined && !lock.isPerRound && (lock.lease ?? Infinity) > WORK_LIMIT;
  if (staysOnReplica) return [];
  const data = { fault: 'failover', ofLeader: true, ...aim } as const;
  const dataCase = caseOf(data, profile, KILL_PRIMARY, server);
  return [{ ...dataCase, ...(lock.key === undefined && { servers: { synchronous: true } }) }];
};

/** None if the request has no such loop for this role. */
export const leaderLossesOf = (
  profile: CallProfile,
  service: DataService,
  worker: string | undefined,
): DataCase[] => {
  const { leader } = profile;
  const at = leader && profile.requests[leader.write];
  return at && at.worker === worker ? lossesOf(leader, { at }, profile, service) : [];
};

export const taskLossesOf = (
  { lock, at }: Task,
  profile: CallProfile,
  service: DataService,
): DataCase[] => lossesOf(lock, { at, taskLock: lock }, profile, service);

/** A lock that no failover can take away leaves no question open. */
export const canLoseLeader = (profile: CallProfile, service: DataService): boolean => {
  const worker = profile.leader && profile.requests[profile.leader.write]?.worker;
  return leaderLossesOf(profile, service, worker).length > 0;
};
