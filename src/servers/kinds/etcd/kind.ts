/**
 * Registers etcd as a kind of server. A run has one member (`lone-member`), or a cluster of three
 * (`member`).
 */

import { succeeds } from '../../../model/deadline.ts';
import { UsageError } from '../../../model/errors.ts';
import type { Endpoint } from '../../../model/topology.ts';
import type { ClientSupport, ServerKind } from '../../kind.ts';
import { checkVersion } from '../../least-version.ts';
import { MetricsProbe } from '../../metrics-server.ts';
import { ETCD_API, EtcdServer } from './server.ts';
import { startEtcd } from './start.ts';

/**
 * How the user's program reaches etcd. It must use the addresses in `ETCD_ENDPOINTS`: a client that
 * asks a member for the addresses of the others gets names that do not resolve here.
 */
const etcdClients: ClientSupport = {
  defaultAddress: 'localhost:2379',
  variable: 'ETCD_ENDPOINTS',
  leaseStep: 1_000, // etcd's leases are whole seconds
  answerLimit: 1_000,
  async addresses({ nodes: members }) {
    const nodes = members.map(({ address: { host, port } }) => `http://${host}:${port}`);
    const [url] = nodes;
    if (url === undefined) throw new UsageError('there is no etcd for this lock');
    return { nodes, url, sentinels: [], variables: { ETCD_ENDPOINTS: nodes.join() } };
  },
};

/** A majority must store a new lease, and it leaves no key behind. */
const takesWrite = async (name: string, endpoint: Endpoint): Promise<boolean> => {
  await using member = new EtcdServer(name, endpoint);
  return await succeeds(member.call('lease/grant', { TTL: 1 }));
};

export const etcd: ServerKind = {
  name: 'etcd',
  roles: ['member', 'lone-member'],
  image: {
    name: 'etcd',
    program: 'etcd',
    paths: { etcd: '/usr/bin/etcd', sh: '/bin/sh' },
    optional: true,
  },
  connect: (name, endpoint) => new EtcdServer(name, endpoint),
  probe: (name, endpoint, server) =>
    new MetricsProbe(name, endpoint, ETCD_API, server as EtcdServer),
  clients: etcdClients,
  takesWrite,
  async check(roles, program) {
    const [member] = roles.filter((role) => etcd.roles.includes(role));
    // etcd 3.4.10 is the first version with `--unsafe-no-fsync`.
    if (member) checkVersion(await program('etcd', member), { server: 'etcd', least: '3.4.10' });
  },
  start: startEtcd,
};
