/**
 * The data check: it runs a service on real servers, and stalls its writes for longer than any of
 * its timeouts. No server fails, so whatever is wrong with the data afterwards is the client's doing.
 */
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { CLIENTS } from '../../src/model/clients/clients.ts';
import { type Open, openTogether } from '../../src/model/open-together.ts';
import type { Millis } from '../../src/model/time.ts';
import type { TopologyKind } from '../../src/model/topology.ts';
import { withCluster } from '../../src/servers/cluster.fixture.ts';
import type { Cluster } from '../../src/servers/cluster.ts';
import { clientsOf } from '../../src/servers/kinds.ts';
import { freePorts } from '../../src/servers/runtime/docker/port-access.ts';
import type { Runtime } from '../../src/servers/runtime/runtime.ts';
import { buildWorker } from '../harness/build-worker.ts';
import type { Stock, Tally } from './harms.ts';
import { JobRuns } from './job-runs.ts';
import { sendThroughStall, sendUntilConfirmed, warmPool } from './requests.ts';
import { type Row, stallOf } from './rows.ts';
import { ServiceProcess } from './service-process.ts';
import { type Route, STORES } from './stalls.ts';

/**
 * The processes of a queue are stalled one after the other. Otherwise a job that was stored without
 * a confirmation could make up for a confirmed one that the worker has lost.
 */
export type Role = 'web' | 'worker';
export type Tallies = Partial<Record<Role, Tally>>;

interface Subject {
  /** The command of the service, to which the check adds the role. */
  readonly program: readonly string[];
  readonly roles: readonly Role[];
  readonly product: keyof typeof STORES;
  readonly on: TopologyKind;
  readonly stall: Millis;
}

interface Options {
  readonly infra: Runtime['mode'];
  /** Emptied first. It keeps the output of each process. */
  readonly folder: string;
  readonly signal: AbortSignal;
}

/** A busy machine must not set off a failover, which could lose confirmed writes. */
const WITHOUT_FAILOVER = { promoteAfter: 60_000 };

/** `test` sets these for every program, and some of ours read them when they start. */
const TEST_VARIABLES = { CONTENDER: 'c1', LOCK_TTL_MS: '2000' };

export const rolesOf = ({ isQueue }: Row['client']): Role[] =>
  isQueue ? ['web', 'worker'] : ['web'];

export const subjectOf = ({ client, on, variant }: Row): Subject => ({
  program: [buildWorker(client.worker, client.version).path, variant],
  roles: rolesOf(client),
  product: CLIENTS[client.id].product,
  on,
  stall: stallOf(client),
});

const growthOf = (before: Stock, after: Stock): Stock => ({
  stored: after.stored - before.stored,
  ...(after.distinct !== undefined && { distinct: after.distinct - (before.distinct ?? 0) }),
  ...(after.halves !== undefined && { halves: after.halves - (before.halves ?? 0) }),
});

const startService = async (
  subject: Subject,
  cluster: Cluster,
  { folder, signal }: Options,
  open: Open,
) => {
  const store = await STORES[subject.product](cluster, open);
  const jobRuns = open(new JobRuns());
  const [port] = await freePorts(1);
  const shared = { PORT: String(port), WORK_URL: await jobRuns.listen(), ...TEST_VARIABLES };
  const routes = new Map<Role, Route>();
  const processes: ServiceProcess[] = [];
  for (const role of subject.roles) {
    const route = await store.openRoute();
    const addresses = await clientsOf(subject.on)?.addresses(route.servers, open);
    const variables = { ...addresses?.variables, ...shared };
    const log = join(folder, `${role}.log`);
    routes.set(role, route);
    processes.push(open(new ServiceProcess([...subject.program, role], variables, log)));
  }
  return {
    url: `http://127.0.0.1:${port}/orders`,
    routes,
    /** @param jobs how many different jobs should have run by now, if the service has a worker */
    stock: (jobs: number) => (routes.has('worker') ? jobRuns.stock(jobs, signal) : store.stock()),
    checkRunning() {
      for (const process of processes) process.checkRunning();
    },
  };
};

export const checkData = async (subject: Subject, options: Options): Promise<Tallies> => {
  const { infra, folder, signal } = options;
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  const tallies: Tallies = {};
  const requirements = { topologies: [subject.on], apart: [], servers: WITHOUT_FAILOVER };
  await withCluster(infra, requirements, async (cluster) => {
    await using service = await openTogether(async (open, close) => ({
      ...(await startService(subject, cluster, options, open)),
      [Symbol.asyncDispose]: close,
    }));
    const { url, routes, stock, checkRunning } = service;
    await sendUntilConfirmed(url, signal, checkRunning);
    let latest = await stock(1);
    for (const [role, route] of routes) {
      const warming = await warmPool(url, route, signal);
      const before = await stock((latest.distinct ?? 0) + warming.confirmed);
      const answers = await sendThroughStall(url, route, subject.stall, signal);
      latest = await stock((before.distinct ?? 0) + answers.confirmed);
      checkRunning();
      tallies[role] = { ...answers, ...growthOf(before, latest) };
    }
  });
  return tallies;
};
