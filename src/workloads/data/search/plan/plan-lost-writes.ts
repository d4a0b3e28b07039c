/** Plans the trials `lost-write` of one request. */

import { KILL_PRIMARY } from '../../../../faults/server-failures/steps.ts';
import { touchesAny } from '../../../../model/call-profile.ts';
import {
  LOST_WRITE,
  NOTHING_ON_STANDBY,
  NOTHING_REPLICATED,
  STANDBY_ON_REQUEST,
} from '../../../../model/lost-writes.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { DataTrial } from '../../../../model/stored/data-trial.ts';
import { ARRANGEMENTS } from '../../../../model/topology.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import { serverAt } from '../../../../testbed/app-servers.ts';
import type { IsReplicated } from '../../play/failovers/forgotten.ts';
import type { DataService } from '../../service/data-service.ts';
import type { FaultPlan } from './fault-plan.ts';
import { caseOf } from './plan-data.ts';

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

/** The servers whose replica may lack a confirmed write, each with the way that it fails over. */
export const serversThatMayLag = (service: DataService) =>
  service.servers.flatMap((server) => {
    const failover = server.failingTopology && ARRANGEMENTS[server.failingTopology].failover;
    return failover?.loses === 'latest-writes' ? { server, ...failover } : [];
  });

type LaggingServer = ReturnType<typeof serversThatMayLag>[number];

const isStandby = ({ keepsWritesWith }: LaggingServer): boolean =>
  keepsWritesWith === 'synchronous';

/** @param mayStandbyLag the user has asked for a lagging standby of PostgreSQL or MySQL */
export const planLostWrites = (
  profile: CallProfile,
  service: DataService,
  mayStandbyLag: boolean,
): FaultPlan => {
  const candidates = serversThatMayLag(service);
  // Most hosted databases have a synchronous standby, where a lost commit would be a false alarm.
  const lagging = candidates.filter((one) => mayStandbyLag || !isStandby(one));
  const whyNoStandby = lagging.length < candidates.length ? STANDBY_ON_REQUEST : undefined;
  if (whyNoStandby && lagging.length === 0) return skip(whyNoStandby);
  if (profile.loop) return skip('the application gets no requests that it could confirm');
  // Only the serial check can judge a request whose key the test has made up.
  const canCheckNew =
    profile.identity === 'job' ||
    (profile.identity === 'key' && service.source.service?.verifySerial === true);
  const casesOn = ({ server }: LaggingServer) => {
    const isReplicated: IsReplicated = ({ node }) =>
      node !== WORK_NODE && serverAt(node, service.servers) === server;
    const trials = trialsOf(profile, canCheckNew, isReplicated, { fault: LOST_WRITE });
    return trials.map((data) => caseOf(data, profile, KILL_PRIMARY, server));
  };
  const cases = lagging.flatMap(casesOn);
  const triesStandby = lagging.some((one) => isStandby(one) && casesOn(one).length > 0);
  const untried = mayStandbyLag && !triesStandby ? NOTHING_ON_STANDBY : whyNoStandby;
  if (cases.length === 0)
    return untried ? skip(untried) : { ...skip(NOTHING_REPLICATED), isMoot: true };
  return { cases, ...(untried && { untried }) };
};
