import { until } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import type { Node } from '../../cluster.ts';
import type { StartContext } from '../../kind.ts';
import { redisOf } from './server.ts';

const SYNC_LIMIT: Millis = 30_000;

/**
 * Waits until all replicas are in sync. It asks both sides, because after a diskless transfer the
 * primary reports a replica as online while the replica is still loading.
 */
export const waitForReplicas = async ({ withRole, signal }: StartContext): Promise<void> => {
  const replication = (node: Node): Promise<string> => redisOf(node).info('replication');
  const replicas = withRole('replica');
  const online = async (): Promise<true | undefined> => {
    const [primary = '', ...replicaInfos] = await Promise.all(
      [...withRole('primary'), ...replicas].map(replication),
    );
    const onlineCount = (primary.match(/state=online/g) ?? []).length;
    const areAllOnline =
      onlineCount === replicas.length &&
      replicaInfos.every((info) => info.includes('master_link_status:up'));
    return areAllOnline ? true : undefined;
  };
  await until(SYNC_LIMIT, 'replicas online on the primary', online, signal);
};
