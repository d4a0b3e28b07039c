/**
 * Plans the trials that depend on how a worker's queue recovers a job. The first of them kills the
 * worker in the middle of its job, and times how soon that job is done again. The result decides
 * the others.
 */

import { WORK_LIMIT } from '../../../../model/application.ts';
import { timeIn } from '../../../../model/service.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { Millis } from '../../../../model/time.ts';
import type { DataService } from '../../service/data-service.ts';
import { KILL_HOLDER } from './fault-specs.ts';
import { caseOf, type DataCase, killPlacesIn, ofRole } from './plan-data.ts';

/** How long a trial waits for a job that the servers still have. */
export const jobDeadlineOf = ({ source, ttl }: DataService): Millis =>
  timeIn('--job-deadline', source.service?.jobDeadline) ?? Math.max(WORK_LIMIT, 2 * ttl);

/** The job's own writes give the clearest proof, so they come before the commands of its queue. */
export const ownWorkFirst = (places: readonly CallQuery[]): CallQuery[] =>
  places.toSorted((one, other) => Number(one.isQueue ?? 0) - Number(other.isQueue ?? 0));

/**
 * The kill that times how soon the job is done again. It also counts as the first of this worker's
 * ordinary kills. Undefined if the worker gets no job.
 */
export const timingOfJob = (
  worker: string,
  profile: CallProfile,
  service: DataService,
): DataCase | undefined => {
  const [at] = ownWorkFirst(killPlacesIn(ofRole(profile, worker)));
  const jobDeadline = jobDeadlineOf(service);
  return at && caseOf({ fault: 'kill', at, jobDeadline }, profile, KILL_HOLDER);
};
