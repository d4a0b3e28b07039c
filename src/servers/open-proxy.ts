/** Opens the proxy for a running cluster, in one of the worker threads of choose-thread.ts. */

import { MessageChannel } from 'node:worker_threads';
import { DATA_NODE } from '../model/data.ts';
import { InfrastructureError, messageOf } from '../model/errors.ts';
import { KEY_STORING_ROLES } from '../model/topology.ts';
import { threadForProxy } from './choose-thread.ts';
import type { Cluster } from './cluster.ts';
import { OtherServer } from './kinds/other/server.ts';
import { knownServersOf } from './known-servers.ts';
import type { ProxiedServer } from './links/proxy/protocol.ts';
import { type ProxyOptions, QueryProxy } from './links/proxy/proxy.ts';
import type { ClusterPlan } from './runtime/plan.ts';
import { ignoresHandshakes } from './tls-trouble.ts';

/**
 * The proxy forwards the traffic of all servers that store keys. It also watches the keys of each
 * server for which it gets an `admin` address. Those are our own servers, and a Redis of the user's
 * stack.
 * @throws InfrastructureError
 */
export const openProxy = async (
  cluster: Cluster,
  plan: ClusterPlan,
  {
    refusesWhileDead,
    isBypassed,
    ...options
  }: Omit<ProxyOptions, 'links' | 'servers'> & {
    readonly refusesWhileDead?: boolean;
    readonly isBypassed?: boolean;
  },
): Promise<QueryProxy> => {
  const known = knownServersOf(plan);
  const isInStack = (name: string): boolean =>
    [...plan.nodes, plan.dataNode].some((node) => node?.name === name && node.stack);
  const servers = cluster.withRole(...KEY_STORING_ROLES).map((node): ProxiedServer => {
    const { name, role } = node;
    // The product is known only for some servers whose role is `other`.
    const { product, username, password } = known[name] ?? {};
    const login = password && { password, ...(username && { username }) };
    const isOurs = !isInStack(name) && plan.nodes.some((planned) => planned.name === name);
    const isWatched = isOurs && !isBypassed && !(node.server instanceof OtherServer);
    const admin = isWatched || product === 'redis' ? cluster.addresses.get(name) : undefined;
    // An external server may speak TLS, as with a `rediss://` address of `--own-redis`.
    const speaksTls = cluster.addresses.get(name)?.tls !== undefined;
    return {
      name,
      role,
      ignoresHandshakes: !speaksTls && ignoresHandshakes(node, product),
      isInStack: isInStack(name),
      ...(admin && { admin: { ...admin, ...login } }),
    };
  });
  if (refusesWhileDead) {
    for (const link of cluster.links) link.refuseWhileDead();
    servers.push(...cluster.withRole('sentinel').map(({ name, role }) => ({ name, role })));
  }
  const thread = threadForProxy();
  // If the thread has crashed, that is the real cause of the failure.
  const onFailure = (error: InfrastructureError): void =>
    options.onFailure(
      thread.crash === undefined
        ? error
        : new InfrastructureError(`the proxy: ${messageOf(thread.crash)}`, { cause: thread.crash }),
    );
  const links = [...cluster.clientLinks];
  // The server of `--data` keeps the application's data. It is proxied only in a test of that data,
  // in a run that interrupts its connections, and where the workload needs its queries.
  // All contenders get the same address for it, so `serversFor` gets an empty name.
  const { mode, includesDataServer } = options.keys;
  const dataAddress = (mode === 'data' || includesDataServer) && cluster.serversFor('').data;
  if (dataAddress) {
    servers.push({ name: DATA_NODE, role: 'other', isInStack: isInStack(DATA_NODE) });
    links.push({
      name: `contenders>${DATA_NODE}`,
      from: 'contenders',
      to: DATA_NODE,
      address: dataAddress,
    });
  }
  const { port1: ownPort, port2: hostPort } = new MessageChannel();
  thread.worker.postMessage(hostPort, [hostPort]);
  return QueryProxy.open(ownPort, { ...options, onFailure, servers, links });
};
