/**
 * Registers the two kinds of server that locks on Kubernetes Leases need: an API server, and an
 * etcd that stores its objects and that only the API server talks to.
 */
import type { Millis } from '../../../model/time.ts';
import type { ServerKind } from '../../kind.ts';
import { MetricsProbe } from '../../metrics-server.ts';
import { etcd } from '../etcd/kind.ts';
import { kubernetesClients } from './clients.ts';
import { ApiServer, KUBERNETES_API } from './server.ts';

const ETCD_READY_LIMIT: Millis = 30_000;
/** The API server needs 3 s of CPU time to start, and a busy machine may start several at once. */
const API_READY_LIMIT: Millis = 90_000;

const backingEtcd: ServerKind = {
  ...etcd,
  roles: ['api-store'],
  check: async (_, program) => etcd.check?.(etcd.roles, (name) => program(name, 'api-store')),
  async start({ plan, start }) {
    await start(plan.nodes.filter(({ role }) => role === 'api-store'));
    return {};
  },
};

const apiServer: ServerKind = {
  name: 'kubernetes',
  roles: ['api-server'],
  image: {
    name: 'kube-apiserver',
    program: 'kube-apiserver',
    paths: { 'kube-apiserver': '/usr/bin/kube-apiserver' },
    // The image also gets the libraries of the shell, because they include the dynamic loader. Some
    // builds of the API server need the loader but no library, so `ldd` calls them static and does
    // not list it.
    loads: () => ['/bin/sh'],
    optional: true,
  },
  connect: (name, endpoint) => new ApiServer(name, endpoint),
  probe: (name, endpoint, server) =>
    new MetricsProbe(name, endpoint, KUBERNETES_API, server as ApiServer),
  clients: kubernetesClients,
  async check(_, program) {
    await program('kube-apiserver', 'api-server');
  },
  async start({ plan, start, withRole, signal }) {
    // An API server that does not reach its etcd at once waits a second before it tries again.
    await Promise.all(
      withRole('api-store').map(({ server }) => server.answered(ETCD_READY_LIMIT, signal)),
    );
    await start(
      plan.nodes.filter(({ role }) => role === 'api-server'),
      API_READY_LIMIT,
    );
    const [node] = withRole('api-server');
    return node ? { version: await (node.server as ApiServer).version() } : {};
  },
};

export const kubernetes: readonly ServerKind[] = [backingEtcd, apiServer];
