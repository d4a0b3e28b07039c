/** Plans the trial in which a failover takes its lock from a background loop. */

import { KILL_PRIMARY } from '../../../../faults/server-failures/steps.ts';
import { WORK_LIMIT } from '../../../../model/application.ts';
import type { CallProfile } from '../../../../model/data.ts';
import type { DataService } from '../../service/data-service.ts';
import { caseOf, type DataCase } from './plan-data.ts';
import { failingServerAt } from './plan-interrupted-writes.ts';

/** None if the request has no such loop for this role, or the test cannot take its lock away. */
export const leaderLossesOf = (
  profile: CallProfile,
  service: DataService,
  worker: string | undefined,
): DataCase[] => {
  const { leader } = profile;
  const at = leader && profile.requests[leader.write];
  const server = leader && failingServerAt(leader.node, service);
  if (!leader || !at || !server || at.worker !== worker) return [];
  // The held write would die with the lock's server, and the next round asks for the lock anew.
  if (leader.isPerRound && at.node === leader.node) return [];
  // A replica lacks the key of a standing leader only if it has missed the renewals of a whole lease.
  const staysOnReplica =
    leader.key !== undefined && !leader.isPerRound && (leader.lease ?? Infinity) > WORK_LIMIT;
  if (staysOnReplica) return [];
  const dataCase = caseOf({ fault: 'failover', at, ofLeader: true }, profile, KILL_PRIMARY, server);
  return [{ ...dataCase, ...(leader.key === undefined && { servers: { synchronous: true } }) }];
};

/** A lock that no failover can take away leaves no question open. */
export const canLoseLeader = (profile: CallProfile, service: DataService): boolean => {
  const worker = profile.leader && profile.requests[profile.leader.write]?.worker;
  return leaderLossesOf(profile, service, worker).length > 0;
};
