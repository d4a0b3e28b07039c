/** Plans the trials `interrupted-write` of one request. */

import { KILL_PRIMARY } from '../../../../faults/server-failures/steps.ts';
import { effectsIn } from '../../../../model/call-profile.ts';
import { INTERRUPTED_WRITE } from '../../../../model/data.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import { type AppServer, mentionOf, serverAt } from '../../../../testbed/app-servers.ts';
import type { DataService } from '../../service/data-service.ts';
import type { FaultPlan } from './fault-plan.ts';
import { caseOf, type DataCase } from './plan-data.ts';

export const MOST_MOMENTS = 24;
/** If the data cannot be restored, each moment needs fresh servers and instances. */
const MOST_COLD_MOMENTS = 2;

const NO_WRITE = 'the request writes to no Redis, PostgreSQL or MySQL that has a replica';

interface Moment {
  readonly at: CallQuery;
  readonly beforeReply?: true;
}

/** The server of this query, if it is a Redis, PostgreSQL or MySQL that the test can fail over. */
export const failingServerAt = (node: string, { servers }: DataService): AppServer | undefined => {
  const server = serverAt(node, servers);
  const canFailOver = server.failingTopology !== undefined && server.product !== undefined;
  return canFailOver && node !== WORK_NODE ? server : undefined;
};

/** A row lock is left out, since it ends with its transaction, whose writes have their moments. */
const isLockCommand = (at: CallQuery, { sqlServers = [] }: CallProfile): boolean =>
  at.releasesLock === true ||
  (at.role === 'lock' && (at.takesLock === 'session' || !sqlServers.includes(at.node)));

const beforeReplyTo = (at: CallQuery): Moment => ({ at, beforeReply: true });
const beforeArrivalOf = (at: CallQuery): Moment => ({ at });

/**
 * The moments that most often matter come first. A write inside a transaction has only one moment,
 * because the server rolls it back whether or not it has arrived. A worker's write only loses its
 * reply: if it never arrives, its job is merely late, and the situation `recovery` waits for such jobs.
 */
export const momentsOf = (profile: CallProfile): Moment[] => {
  const places = profile.requests.filter(
    ({ isFirstOnly, worker, isQueue }) => !isFirstOnly && !(worker && isQueue),
  );
  const ofWeb = places.filter(({ worker }) => !worker);
  const isToDatabase = ({ role }: CallQuery): boolean => role !== 'command';
  const effects = effectsIn(places).toSorted(
    (one, other) => Number(isToDatabase(other)) - Number(isToDatabase(one)),
  );
  const lockCommands = ofWeb.filter((at) => isLockCommand(at, profile));
  return [
    ...effects.filter(isToDatabase).map(beforeReplyTo),
    ...lockCommands.flatMap((at) => [beforeReplyTo(at), beforeArrivalOf(at)]),
    ...effects.filter((at) => !isToDatabase(at)).map(beforeReplyTo),
    ...effectsIn(ofWeb).map(beforeArrivalOf),
    ...ofWeb.filter(({ role }) => role === 'write').map(beforeArrivalOf),
  ];
};

/** The same moment with a real failover of the write's server, on fresh servers. */
export const withRealFailover = (dataCase: DataCase, service: DataService): DataCase => {
  const { trial } = dataCase;
  const server = failingServerAt(trial.data.at?.node ?? '', service);
  const failing = server && mentionOf(server);
  return {
    ...dataCase,
    ...(failing && { failing }),
    ...(server?.product !== 'redis' && { servers: { synchronous: true } }),
    trial: { ...trial, fault: KILL_PRIMARY },
    isAlone: true,
  };
};

/** Whether the trial only closes a connection, so that a real failover must confirm its failure. */
export const standsInForFailover = ({ trial }: Pick<DataCase, 'trial'>): boolean =>
  trial.data.fault === INTERRUPTED_WRITE && trial.fault === undefined;

export const planInterruptedWrites = (profile: CallProfile, service: DataService): FaultPlan => {
  // Such an application confirms nothing, and the scenarios of its lock fail its servers over.
  if (profile.loop) return { cases: [], skipped: 'the application gets no requests', isMoot: true };
  const moments = momentsOf(profile).filter(({ at }) => failingServerAt(at.node, service));
  if (moments.length === 0) return { cases: [], skipped: NO_WRITE, isMoot: true };
  const cases = moments
    .slice(0, profile.restores ? MOST_MOMENTS : MOST_COLD_MOMENTS)
    .map((moment) => caseOf({ fault: INTERRUPTED_WRITE, ...moment }, profile));
  return { cases, leftOut: moments.length - cases.length };
};
