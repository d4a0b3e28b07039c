/** Starts the servers of one row for the checks of harm. */
import { CLIENTS } from '../../../src/model/clients/clients.ts';
import type { Open } from '../../../src/model/open-together.ts';
import type { Millis } from '../../../src/model/time.ts';
import type { TopologyKind } from '../../../src/model/topology.ts';
import type { Cluster } from '../../../src/servers/cluster.ts';
import { withDataServer } from '../../../src/servers/data-server.ts';
import { readComposeFile } from '../../../src/servers/runtime/compose/file.ts';
import { planCluster } from '../../../src/servers/runtime/compose/plan-cluster.ts';
import { composePath } from '../../../src/servers/runtime/package-root.ts';
import type { ClusterPlan } from '../../../src/servers/runtime/plan.ts';
import type { Runtime } from '../../../src/servers/runtime/runtime.ts';
import { startCluster } from '../../../src/servers/start-cluster.ts';
import type { Row } from '../rows.ts';
import { openMysql } from './mysql.ts';
import { openPostgresql } from './postgresql.ts';
import { openRedis } from './redis.ts';
import type { Store } from './store.ts';

/** A busy machine must not set off a failover, which could lose confirmed writes. */
const WITHOUT_FAILOVER = { promoteAfter: 60_000 };
const START_LIMIT: Millis = 60_000;

const planOf = (topology: TopologyKind): ClusterPlan =>
  planCluster(readComposeFile(composePath()), {
    topologies: [topology],
    apart: [],
    servers: WITHOUT_FAILOVER,
  });

/** A MySQL without a replica is no topology, and starts only beside one, as for `--data`. */
export const startServers = ({ on }: Row, runtime: Runtime): Promise<Cluster> => {
  const plan = on === 'mysql' ? withDataServer(planOf('single'), on) : planOf(on);
  return startCluster({ runtime, plan, signal: AbortSignal.timeout(START_LIMIT) });
};

export const openStore = ({ client, on }: Row, cluster: Cluster, open: Open): Promise<Store> => {
  if (on === 'mysql') return openMysql(cluster, open);
  return CLIENTS[client.id].product === 'redis'
    ? openRedis(cluster, on, open)
    : openPostgresql(cluster, on, open);
};
