/**
 * Registers ZooKeeper as a kind of server. A run has one server (`lone-voter`), or an ensemble of
 * three (`voter`).
 */

import { realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { until } from '../../../model/deadline.ts';
import { UsageError } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';
import type { Endpoint } from '../../../model/topology.ts';
import type { ClientSupport, ReadyServers, ServerKind, StartContext } from '../../kind.ts';
import { checkVersion } from '../../least-version.ts';
import { findProgram } from '../../runtime/programs.ts';
import { SessionConnection } from './connection.ts';
import { leaderOf } from './leader.ts';
import { ZookeeperProbe, ZookeeperServer } from './server.ts';

/** Clients know all servers, and switch to another when one fails. */
const zookeeperClients: ClientSupport = {
  defaultAddress: 'localhost:2181',
  variable: 'ZOOKEEPER_CONNECT',
  leaseStep: 1,
  sessions: true,
  answerLimit: 500,
  async addresses({ nodes: servers }) {
    const nodes = servers.map(({ address: { host, port } }) => `${host}:${port}`);
    if (nodes.length === 0) throw new UsageError('there is no ZooKeeper for this lock');
    const url = nodes.join();
    return { nodes, url, sentinels: [], variables: { ZOOKEEPER_CONNECT: url } };
  },
};

const SESSION_LIMIT: Millis = 2_000;

/** A majority must store a new session. */
const takesWrite = async (name: string, endpoint: Endpoint): Promise<boolean> => {
  await using connection = new SessionConnection(name, endpoint);
  return await connection.answers(SESSION_LIMIT);
};

const READY_LIMIT: Millis = 30_000;

const startZookeeper = async ({
  plan,
  start,
  withRole,
  signal,
}: StartContext): Promise<ReadyServers> => {
  await start(plan.nodes.filter(({ role }) => role === 'voter' || role === 'lone-voter'));
  const servers = new Map(
    withRole('voter', 'lone-voter').map(({ name, server }) => [name, server as ZookeeperServer]),
  );
  // A server reports a mode (leader, follower or standalone) only once it serves clients, and
  // `until` polls for that. On a busy machine the first answer may take seconds.
  const serves = (server: ZookeeperServer) => () => server.mode().catch(() => undefined);
  await Promise.all(
    [...servers].map(([name, server]) =>
      until(READY_LIMIT, `${name} serving`, serves(server), signal),
    ),
  );
  const [first] = servers.values();
  return {
    version: (await first?.version()) ?? 'unknown',
    ...(servers.size > 1 && { succession: leaderOf(servers) }),
  };
};

/** ZooKeeper's jar, and those that it needs. */
const JARS = [
  'zookeeper',
  'zookeeper-jute',
  'metrics-core',
  'slf4j-api',
  'slf4j-simple',
  'snappy-java',
].map((name) => `${name}.jar`);

const javaHome = (): string => dirname(dirname(realpathSync(findProgram('java'))));

export const zookeeper: ServerKind = {
  name: 'zookeeper',
  roles: ['voter', 'lone-voter'],
  image: {
    name: 'zookeeper',
    program: 'zookeeper.jar',
    paths: {
      java: '/usr/bin/java',
      sh: '/bin/sh',
      rm: '/usr/bin/rm',
      ...Object.fromEntries(JARS.map((jar) => [jar, `/usr/share/java/${jar}`])),
    },
    // Java finds its files relative to its program, which is in `/usr/bin` in the image.
    folders: () => ({
      [join(javaHome(), 'lib')]: '/usr/lib',
      [join(javaHome(), 'conf')]: '/usr/conf',
    }),
    loads: () => [join(javaHome(), 'lib/server/libjvm.so')],
    optional: true,
  },
  connect: (name, endpoint) => new ZookeeperServer(name, endpoint),
  probe: (name, endpoint, server) => new ZookeeperProbe(name, endpoint, server as ZookeeperServer),
  clients: zookeeperClients,
  takesWrite,
  async check(roles, program) {
    const [voter] = roles.filter((role) => zookeeper.roles.includes(role));
    if (!voter) return;
    const [jar] = await Promise.all([program('zookeeper.jar', voter), program('java', voter)]);
    // ZooKeeper 3.6 is the first version that reports its uptime, by which we detect a restart.
    checkVersion(jar, { server: 'ZooKeeper', least: '3.6' });
  },
  start: startZookeeper,
};
