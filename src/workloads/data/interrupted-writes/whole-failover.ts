/** Replaces a primary whose replicas have all its writes. */

import { messageOf } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';
import type { TrialsOptions } from '../../../run/nemesis/trial-runner.ts';
import { catchUp } from '../../../servers/provider.ts';
import type { DataBed } from '../calls/data-bed.ts';
import { LaggingFailover } from '../lost-writes/lagging-failover.ts';
import { UnprovedError } from '../trials/round.ts';

const CATCH_UP_LIMIT: Millis = 10_000;

/** On Redis Cluster, only the shard of this node counts. */
const awaitReplicasOf = async (node: string, bed: DataBed): Promise<void> => {
  const server = bed.failingServer;
  const shard = server.shards?.find(({ nodes }) => nodes.includes(node));
  const members = shard?.nodes.map((name) => server.node(name)) ?? server.lockNodes;
  const primary = await (shard ?? server).succession?.primary();
  if (primary === undefined) throw new UnprovedError('the servers had no primary');
  for (const replica of members.filter(({ name }) => name !== primary)) {
    await catchUp(replica, server.node(primary), CATCH_UP_LIMIT, bed.signal).catch((cause) => {
      bed.signal.throwIfAborted();
      throw new UnprovedError(messageOf(cause), { cause });
    });
  }
};

/**
 * Kills the primary that this node is or follows, and resolves when a replica has taken over.
 * @throws UnprovedError, TooLateError
 */
export const failOverWithoutLoss = async (
  node: string,
  { bed, nemesis }: { readonly bed: DataBed; readonly nemesis: TrialsOptions },
  step: string,
): Promise<LaggingFailover> => {
  await awaitReplicasOf(node, bed);
  const failover = new LaggingFailover(bed, nemesis, step);
  await failover.replacePrimariesOf([node]);
  return failover;
};
