/**
 * Pins what each server gets, for each way of naming it: the kinds of failover, the trials of a lost
 * lock and of a lost write, and the servers that those runs start. After a deliberate change, run
 * `npm test -- src/cli/server-matrix.test.ts -u`, and read the diff of server-matrix.txt.
 */
import { expect, it } from 'vitest';
import { DATA_NODE } from '../model/data.ts';
import { failoverNameOf } from '../model/failovers.ts';
import type { Story } from '../model/scenario.ts';
import type { TopologyKind } from '../model/topology.ts';
import { planServers } from '../run/planning/cluster-requirements.ts';
import type { RunPlan } from '../run/planning/plan-run.ts';
import { recoveryScenario } from '../run/planning/recovery-scenario.ts';
import { withDataServer } from '../servers/data-server.ts';
import { readServerCommands } from '../servers/kinds/other/server-command.ts';
import { lockNodesOf, nodesOfServer } from '../servers/lock-nodes.ts';
import { readComposeFile } from '../servers/runtime/compose/file.ts';
import { composePath } from '../servers/runtime/package-root.ts';
import { chooseApplicationStack } from '../servers/runtime/stack/application-stack.ts';
import { after, built, projectOf } from '../servers/runtime/stack/stack.fixture.ts';
import type { UsersServers } from '../testbed/users-servers.ts';
import type { FaultPlan } from '../workloads/data/search/plan/fault-plan.ts';
import { storyOfCases, topologyOfCases } from '../workloads/data/search/plan/plan-data.ts';
import { planFault } from '../workloads/data/search/plan/plan-faults.ts';
import {
  planLostWrites,
  serversThatMayLag,
} from '../workloads/data/search/plan/plan-lost-writes.ts';
import { dataWorkload } from '../workloads/data/search/stages/data-workload.ts';
import { place, profileOf, serviceOn } from '../workloads/data/service/service.fixture.ts';
import { chooseFailovers } from '../workloads/recovery/choose-failovers.ts';

interface Naming {
  readonly on: TopologyKind;
  readonly data?: string;
  readonly usersServers?: UsersServers;
  /** The nodes that get the queries of a usual request. The last one has the rows. */
  readonly nodes: readonly string[];
}

const COMPOSE = readComposeFile(composePath());
const MYSQL: UsersServers = { kind: 'database', servers: [{ name: 'mysql' }] };
const MONGODB: UsersServers = { kind: 'database', servers: [{ name: 'mongodb' }] };
const COMMAND: UsersServers = {
  kind: 'commands',
  servers: readServerCommands(['cache=redis-server --port {port}']),
};

const stackOf = (images: Readonly<Record<string, string>>): UsersServers => {
  const servers = Object.entries(images).map(([name, image]) => [name, { image }]);
  const needs = Object.keys(images).flatMap((name) => Object.entries(after(name).depends_on));
  const web = { ...built('FROM node'), expose: ['80'], depends_on: Object.fromEntries(needs) };
  const project = projectOf({ web, ...Object.fromEntries(servers) });
  const stack = chooseApplicationStack(project, { services: [], servers: [], variables: {} });
  return { kind: 'compose', ...stack };
};
const SHOP = { cache: 'redis:7', db: 'postgres:16' };

const NAMINGS: Readonly<Record<string, Naming>> = {
  '--on managed': { on: 'managed', nodes: ['redis-6'] },
  '--on postgresql': { on: 'postgresql', nodes: ['postgres-1'] },
  '--on mysql': { on: 'other', usersServers: MYSQL, nodes: ['mysql'] },
  '--on managed --data postgresql': {
    on: 'managed',
    data: 'postgresql',
    nodes: ['redis-6', DATA_NODE],
  },
  '--on sentinel --data postgresql': {
    on: 'sentinel',
    data: 'postgresql',
    nodes: ['redis-6', DATA_NODE],
  },
  '--on single --data postgresql': {
    on: 'single',
    data: 'postgresql',
    nodes: ['redis-1', DATA_NODE],
  },
  '--on managed --data mysql': { on: 'managed', data: 'mysql', nodes: ['redis-6', DATA_NODE] },
  '--on etcd --data postgresql': { on: 'etcd', data: 'postgresql', nodes: ['etcd-0', DATA_NODE] },
  '--on postgresql --data redis': {
    on: 'postgresql',
    data: 'redis',
    nodes: [DATA_NODE, 'postgres-1'],
  },
  '--on mysql --data redis': {
    on: 'other',
    data: 'redis',
    usersServers: MYSQL,
    nodes: [DATA_NODE, 'mysql'],
  },
  '--on mongodb --data redis': {
    on: 'other',
    data: 'redis',
    usersServers: MONGODB,
    nodes: [DATA_NODE, 'mongodb'],
  },
  '--server COMMAND --data postgresql': {
    on: 'other',
    data: 'postgresql',
    usersServers: COMMAND,
    nodes: ['cache', DATA_NODE],
  },
  '--stack': { on: 'other', usersServers: stackOf(SHOP), nodes: ['cache', 'db'] },
  '--stack, with two Redis': {
    on: 'other',
    usersServers: stackOf({ queue: 'redis:7', ...SHOP }),
    nodes: ['queue', 'cache', 'db'],
  },
  // These two get no trials of the data, which always take a stack's servers as `other`.
  '--stack, with a lock on its Redis': { on: 'single', usersServers: stackOf(SHOP), nodes: [] },
  '--stack --on managed, with a lock on its Redis': {
    on: 'managed',
    usersServers: stackOf(SHOP),
    nodes: [],
  },
};

const serviceOf = ({ on, data, usersServers }: Naming) => serviceOn(on, data, usersServers);

/** One line for the nodes, and one for each network namespace. */
const serversInWords = (naming: Naming, topology: TopologyKind, story: Story): string => {
  const needs = { nodesWithOwnLinks: [], contenders: [] };
  const workload = dataWorkload(serviceOf(naming));
  const run = { topology, story, needs, workload } as unknown as RunPlan;
  const deployment = { mode: 'docker', usersServers: naming.usersServers } as const;
  const plan = withDataServer(planServers(run, COMPOSE, deployment), naming.data);
  const nodes = [...plan.nodes, ...(plan.dataNode ? [plan.dataNode] : [])].map(
    ({ name, role, port, stackService, access }) =>
      [name, role, port, stackService && `service ${stackService}`, access && 'login']
        .filter(Boolean)
        .join(' '),
  );
  const namespaces = plan.namespaces.map(({ name, links, forwards = [], ports }) => {
    const routes = [...links, ...forwards].map(
      (route) => `${route.name} ${route.upstream}${'access' in route ? ' login' : ''}`,
    );
    return `${name}: ${routes.sort().join(', ')}; ports ${ports.toSorted().join(' ')}`;
  });
  const targets = plan.namedServers?.length
    ? nodesOfServer(plan, story.recovery.server as string)
    : lockNodesOf(plan, undefined);
  return [nodes.sort().join(', '), `faults hit ${targets.join(' ')}`, ...namespaces]
    .map((line) => `      ${line}`)
    .join('\n');
};

/** A request takes a lock on this node, and then writes a row. */
const lostLockOn = (node: string, fault: 'failover' | 'restart', naming: Naming): FaultPlan => {
  const service = serviceOf(naming);
  const rows = naming.nodes.at(-1) as string;
  const write = place('statement', { node: rows });
  const isSql = naming.on !== 'managed' && naming.usersServers !== MONGODB;
  return planFault(fault, {
    service,
    profile: profileOf([place('lock', { node, takesLock: 'session' }), write], {
      sqlServers: isSql ? [rows] : [],
    }),
    fewestServers: topologyOfCases([], service),
    barriers: [node],
    safePlaces: [{ at: write, barrier: node, keptOut: 'refused' }],
    hasRace: false,
    takeover: { kind: 'after', delay: 0 },
  });
};

const lostWriteOn = (node: string, mayStandbyLag: boolean, naming: Naming): FaultPlan => {
  const service = serviceOf(naming);
  if (serversThatMayLag(service).length === 0) return { cases: [] };
  const profile = profileOf([place('command', { node, touches: ['orders'] })]);
  return planLostWrites(profile, service, mayStandbyLag);
};

const matrixOf = (naming: Naming): string[] => {
  const { on, usersServers, nodes } = naming;
  const service = serviceOf(naming);
  const runsByServers = new Map<string, Set<string>>();
  const noteRun = (name: string, topology: TopologyKind, story: Story): void => {
    const servers = serversInWords(naming, topology, story);
    runsByServers.set(servers, (runsByServers.get(servers) ?? new Set<string>()).add(name));
  };
  const kindsWith = (only?: readonly ['recovery']): string =>
    chooseFailovers(service.source, on, usersServers, { ...(only && { only }) })
      .flatMap((listed) => {
        if ('whyNot' in listed) return [];
        const { stories } = recoveryScenario(listed, on, storyOfCases([], service).workload);
        noteRun(failoverNameOf(listed), on, stories[on] as Story);
        return failoverNameOf(listed);
      })
      .join(' ');
  const trialsInWords = ({ cases, skipped = 'none' }: FaultPlan): string => {
    const trials = cases.map((dataCase) => {
      const story = storyOfCases([dataCase], service);
      noteRun(dataCase.name, topologyOfCases([dataCase], service), story);
      return `${dataCase.name} ${JSON.stringify(dataCase.trial.fault)}`;
    });
    return trials.join(', ') || `(${skipped})`;
  };
  return [
    `  kinds: ${kindsWith()}`,
    `  kinds if the recovery is named: ${kindsWith(['recovery'])}`,
    ...nodes.flatMap((node) => [
      `  ${node}`,
      `    restart: ${trialsInWords(lostLockOn(node, 'restart', naming))}`,
      `    lost lock: ${trialsInWords(lostLockOn(node, 'failover', naming))}`,
      `    lost write: ${trialsInWords(lostWriteOn(node, false, naming))}`,
      `    lost write if a standby may lag: ${trialsInWords(lostWriteOn(node, true, naming))}`,
    ]),
    ...[...runsByServers].map(([servers, runs]) => `  ${[...runs].join(' ')}\n${servers}`),
  ];
};

it('gives each server its failovers, its trials and its replicas', async () => {
  const sections = Object.entries(NAMINGS).map(([options, naming]) =>
    [options, ...matrixOf(naming), ''].join('\n'),
  );
  await expect(sections.join('\n')).toMatchFileSnapshot('server-matrix.txt');
});
