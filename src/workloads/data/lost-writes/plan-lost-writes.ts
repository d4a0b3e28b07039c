/** Plans the trials `lost-write` of one request. */

import { KILL_PRIMARY } from '../../../faults/server-failures/steps.ts';
import type { CallProfile, CallQuery, DataTrial } from '../../../model/data.ts';
import { LOST_WRITE, NOTHING_REPLICATED, STANDBY_ON_REQUEST } from '../../../model/lost-writes.ts';
import { WORK_NODE } from '../../../model/work-route.ts';
import { mentionOf, serverAt } from '../../../testbed/app-servers.ts';
import type { DataService } from '../data-service.ts';
import { caseOf, laggingReplicaOf, touchesAny } from '../plan/plan-data.ts';
import type { FaultPlan } from '../plan/plan-faults.ts';
import type { IsReplicated } from './replicated.ts';

type Trial = DataTrial & { readonly fault: typeof LOST_WRITE };

/** WAIT names no key, and a published message is stored nowhere. */
const storesData = ({ writes, touches, shape }: CallQuery): boolean =>
  writes === true && touches !== undefined && !/^S?PUBLISH/.test(shape);

/** The commands with which a request usually stores an idempotency key. */
const MAY_CLAIM = /^(?:SET|HSETNX|SADD)/;

const skip = (reason: string): FaultPlan => ({ cases: [], skipped: reason });

/** The trials for one server with a replica. None if the request stores nothing there. */
const trialsOf = (
  profile: CallProfile,
  canCheckNew: boolean,
  isReplicated: IsReplicated,
  trial: Trial,
): Trial[] => {
  const writes = profile.requests.filter((place) => isReplicated(place) && storesData(place));
  if (writes.length === 0) return [];
  // A job that is lost never gets as far as its own writes, so those need a second trial.
  const hasWritesInJob =
    writes.some(({ isQueue }) => isQueue) &&
    writes.some(({ worker, isQueue }) => worker && !isQueue);
  // A forgotten idempotency key lets a job run twice only if the first one was done.
  const mayGuardJob =
    profile.isAsync &&
    profile.identity !== undefined &&
    writes.some(
      (place) => !place.worker && MAY_CLAIM.test(place.shape) && !touchesAny(place, profile.queues),
    );
  // A new request gets a failover of its own, since a retry might use up the forgotten number.
  const withNewRequest: Trial = {
    ...trial,
    followUp: 'new',
    ...(profile.isAsync && { afterJob: true }),
  };
  return [
    trial,
    ...(hasWritesInJob || mayGuardJob ? [{ ...trial, afterJob: true } as const] : []),
    ...(canCheckNew ? [withNewRequest] : []),
  ];
};

/** @param mayStandbyLag the user has asked for a lagging standby of PostgreSQL */
export const planLostWrites = (
  profile: CallProfile,
  { on, servers, source }: DataService,
  mayStandbyLag: boolean,
): FaultPlan => {
  // Most hosted PostgreSQL has a synchronous standby, where a lost commit would be a false alarm.
  if (on.startsWith('postgresql') && !mayStandbyLag) return skip(STANDBY_ON_REQUEST);
  if (profile.loop) return skip('the application gets no requests that it could confirm');
  const fault = LOST_WRITE;
  // Only the serial check can judge a request whose key the test has made up.
  const canCheckNew =
    profile.identity === 'job' ||
    (profile.identity === 'key' && source.service?.verifySerial === true);
  const cases = servers
    .filter(({ failingTopology, isOnRequest }) => failingTopology && !isOnRequest)
    .flatMap((server) =>
      trialsOf(
        profile,
        canCheckNew,
        ({ node }) => node !== WORK_NODE && serverAt(node, servers) === server,
        { fault, ...laggingReplicaOf(profile, server.topology) },
      ).map((data) => caseOf(data, profile, KILL_PRIMARY, mentionOf(server))),
    );
  return cases.length > 0 ? { cases } : skip(NOTHING_REPLICATED);
};
