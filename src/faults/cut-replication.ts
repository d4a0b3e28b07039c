/**
 * The `cut-replication` fault drops the data that the primary sends to its replicas, and
 * optionally their acknowledgements too. Connections stay open, and clients notice nothing. A lock
 * that is granted now is missing on the replicas, so a later failover loses it.
 *
 * As proof, a marker is written on the primary and must not reach the replicas.
 */

import { z } from 'zod';
import { UsageError } from '../model/errors.ts';
import { list } from '../model/phrases.ts';
import { combineFaults } from './combine-faults.ts';
import { type AimedFault, defineFault, type FaultContext } from './fault.ts';
import { awaitReplicas, proveReplicationCut } from './replication.ts';
import { findNodes, findPrimary } from './target.ts';
import { blackHole } from './toxics.ts';

const parameters = z.strictObject({
  kind: z.literal('cut-replication'),
  direction: z
    .enum(['downstream', 'both'])
    .default('downstream')
    .describe(
      "downstream: the primary's data is dropped, and ACKs arrive. both: ACKs are dropped too, so the primary notices after a while.",
    ),
  to: z
    .array(z.string())
    .min(1)
    .optional()
    .describe('Only these replicas, which then get links of their own. Default: all.'),
});

const cutFromPrimary = async (
  { direction, to: chosenReplicas }: z.infer<typeof parameters>,
  context: FaultContext,
): Promise<AimedFault> => {
  const { cluster } = context;
  const primary = await findPrimary(context);
  const replicas = await findNodes(context, chosenReplicas ?? 'replicas');
  // Replicas connect to the primary, so their links lead to it. So do those of the lock's clients
  // (`ofContenders`) and of the sentinels, which must stay intact.
  const links = cluster.links.filter(
    (link) =>
      link.to === primary.name &&
      !link.ofContenders &&
      link.from !== 'sentinels' &&
      (!chosenReplicas || chosenReplicas.includes(link.from)),
  );
  if (links.length === 0) {
    throw new UsageError(
      `there is no replication link to ${primary.name}${chosenReplicas ? ` from ${chosenReplicas.join(', ')} alone` : ''}`,
    );
  }
  // Lets the replicas catch up, and measures how long a marker takes to reach them without the
  // fault.
  const usualDelay = await awaitReplicas(primary, replicas, context);
  return {
    ...blackHole(links, 'cut-replication', direction, () =>
      proveReplicationCut(primary, replicas, usualDelay, context),
    ),
    targets: links.map(({ name }) => name),
    nodes: [primary.name, ...replicas.map(({ name }) => name)],
    words: `cut replication ${chosenReplicas ? `to ${list(chosenReplicas)}` : `from ${primary.name}`}${direction === 'both' ? ', both ways' : ''}`,
  };
};

export const cutReplication = defineFault({
  kind: 'cut-replication',
  sentence:
    'Black-hole the bytes from the primary to its replicas, or both ways; sentinels and clients go on.',
  parameters,
  needs: ({ to = [] }) => ({ nodesWithOwnLinks: to, keyServers: true, abilities: ['replication'] }),
  async aim(spec, context) {
    // The cut comes before the lock is taken, so it must cover each shard that may get the lock.
    const shards = context.cluster.shards ?? [];
    if (shards.length <= 1 || spec.to) return cutFromPrimary(spec, context);
    const cuts = await Promise.all(
      shards.map((shard) => cutFromPrimary(spec, { ...context, shard })),
    );
    return combineFaults(cuts, `cut replication in ${shards.length} shards`);
  },
});
