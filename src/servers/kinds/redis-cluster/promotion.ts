/** When a master of a cluster fails, the other masters elect its replica. */
import { InfrastructureError } from '../../../model/errors.ts';
import type { Succession } from '../../server.ts';
import { majorityOf } from '../redis/promotion.ts';
import type { ClusterServer, Membership } from './server.ts';

type Member = Pick<Membership, 'id'> & { readonly server: ClusterServer };

/** `keeping`: the names of the lock's master and its replica. */
export const clusterFailover = (
  members: ReadonlyMap<string, Member>,
  shardNodes: ReadonlySet<string>,
): Succession => {
  const shard = [...members].filter(([name]) => shardNodes.has(name));
  const follows = async (name: string): Promise<boolean | undefined> =>
    members
      .get(name)
      ?.server.follows()
      .catch(() => undefined);
  return {
    async primary() {
      const answers = [...members.values()].map(async ({ server }) => {
        const masters = await server.masters().catch((): readonly string[] => []);
        return shard.find(([, { id }]) => masters.includes(id))?.[0];
      });
      const name = majorityOf(await Promise.all(answers));
      return name !== undefined && (await follows(name)) === false ? name : undefined;
    },
    proof: (primary) => `most servers of the cluster say ${primary}, and its ROLE is master`,
    follows: async (name) => (await follows(name)) === true,
    title: 'primary',
    followsProof: 'its ROLE is slave',
    whyNoPromotion: async () => '',
    async handOver() {
      const leaderViews = await Promise.all(
        shard.map(async ([name, { server }]) => ({ server, follows: await follows(name) })),
      );
      const replica = leaderViews.find((one) => one.follows);
      if (!replica) throw new InfrastructureError('there is no replica to promote');
      // Without FORCE the replica would ask its master to coordinate the failover.
      const isAlone = leaderViews.every((one) => one.follows !== false);
      await replica.server.call('CLUSTER', 'FAILOVER', ...(isAlone ? ['FORCE'] : []));
    },
    // Cluster nodes are connected directly, not through links.
    isIsolated: async () => false,
  };
};
