/** Registers Consul as a kind of server. A run has one server (`lone-peer`), or three (`peer`). */

import { until } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import type { Endpoint } from '../../../model/topology.ts';
import { electedLeader } from '../../elected-leader.ts';
import type { ReadyServers, ServerKind, StartContext } from '../../kind.ts';
import { checkVersion } from '../../least-version.ts';
import { MetricsProbe } from '../../metrics-server.ts';
import { consulClients } from './clients.ts';
import { CONSUL_API, ConsulServer } from './server.ts';

const READY_LIMIT: Millis = 30_000;

const startConsul = async ({
  plan,
  start,
  withRole,
  signal,
}: StartContext): Promise<ReadyServers> => {
  await start(plan.nodes.filter(({ role }) => role === 'peer' || role === 'lone-peer'));
  const servers = new Map(
    withRole('peer', 'lone-peer').map(({ name, server }) => [name, server as ConsulServer]),
  );
  // Wait until each server can create a session. Knowing the leader is not enough, since a session
  // belongs to an entry in Consul's catalog of nodes, which may be registered later.
  const createsSession = (server: ConsulServer) => () =>
    server.createTestSession().catch(() => undefined);
  await Promise.all(
    [...servers].map(([name, server]) =>
      until(READY_LIMIT, `${name} making a session`, createsSession(server), signal),
    ),
  );
  const [first] = servers.values();
  return {
    version: (await first?.version()) ?? 'unknown',
    ...(servers.size > 1 && { succession: electedLeader(servers) }),
  };
};

const takesWrite = async (name: string, endpoint: Endpoint): Promise<boolean> => {
  await using server = new ConsulServer(name, endpoint);
  return await server.createTestSession().catch(() => false);
};

export const consul: ServerKind = {
  name: 'consul',
  roles: ['peer', 'lone-peer'],
  image: {
    name: 'consul',
    program: 'consul',
    paths: { consul: '/bin/consul', sh: '/bin/sh', rm: '/bin/rm' },
    optional: true,
  },
  connect: (name, endpoint) => new ConsulServer(name, endpoint),
  probe: (name, endpoint, server) =>
    new MetricsProbe(name, endpoint, CONSUL_API, server as ConsulServer),
  clients: consulClients,
  takesWrite,
  async check(roles, program) {
    const [peer] = roles.filter((role) => consul.roles.includes(role));
    if (peer) checkVersion(await program('consul', peer), { server: 'Consul', least: '1.7' });
  },
  start: startConsul,
};
