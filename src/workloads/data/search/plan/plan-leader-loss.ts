/** Plans the trials in which a failover takes its lock from a background loop or a scheduled task. */

import { KILL_PRIMARY } from '../../../../faults/server-failures/steps.ts';
import { WORK_LIMIT } from '../../../../model/application.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { FoundTask } from '../../learn/requests/background-locks.ts';
import type { DataService } from '../../service/data-service.ts';
import { caseOf, type DataCase } from './plan-data.ts';
import { failingServerAt } from './plan-interrupted-writes.ts';

/** The first of the request's places that the task sends, if it does that work at once. */
export const placeOfTask = ({ places }: FoundTask, { requests }: CallProfile) =>
  requests.find(({ shape }) => places.some((place) => place.shape === shape));

/** None if the test cannot take this lock away, or if the request does not wake its holder. */
export const taskLossesOf = (
  task: FoundTask,
  profile: CallProfile,
  service: DataService,
): DataCase[] => {
  const { lock } = task;
  const server = failingServerAt(lock.node, service);
  const place = placeOfTask(task, profile);
  // A replica lacks the key of a standing leader only if it has missed the renewals of a whole lease.
  const staysOnReplica =
    lock.key !== undefined && !lock.isPerRound && (lock.lease ?? Infinity) > WORK_LIMIT;
  if (!server || staysOnReplica || !(task.at.isShared || place)) return [];
  const at = { ...task.at, ...(place?.worker && { worker: place.worker }) };
  const data = { fault: 'failover', ofLeader: true, taskLock: lock, at } as const;
  const dataCase = caseOf(data, profile, KILL_PRIMARY, server);
  return [{ ...dataCase, ...(lock.key === undefined && { servers: { synchronous: true } }) }];
};
