/**
 * Failover in Redis Cluster, where the other masters elect the replica of a master that fails. This
 * implements `Succession` for one shard.
 */
import { InfrastructureError } from '../../../model/errors.ts';
import type { Node } from '../../cluster.ts';
import type { Succession } from '../../server.ts';
import { firstMajorityOf } from '../redis/promotion.ts';
import type { ClusterServer, Membership } from './server.ts';

type Member = Pick<Membership, 'id'> & Pick<Node, 'runs'> & { readonly server: ClusterServer };

/**
 * `members` has all nodes by name. `shardNames` has the names of the shard's master and its replica.
 */
export const clusterFailover = (
  members: ReadonlyMap<string, Member>,
  shardNames: ReadonlySet<string>,
): Succession => {
  const shardMembers = [...members].filter(([name]) => shardNames.has(name));
  /** Whether the node is a replica. Undefined if it does not answer. */
  const isReplica = async (name: string): Promise<boolean | undefined> =>
    members
      .get(name)
      ?.server.follows()
      .catch(() => undefined);
  return {
    /**
     * The node that half of the cluster sees as the shard's master, if that node agrees. The other
     * half is gone once each shard has failed over.
     */
    async primary(failed) {
      const answers = [...members.values()].map(async ({ server }) => {
        const masters = await server.masters().catch((): readonly string[] => []);
        return shardMembers.find(([, { id }]) => masters.includes(id))?.[0];
      });
      const name = await firstMajorityOf(answers, members.size / 2);
      if (name === undefined || name === failed) return undefined;
      return (await isReplica(name)) === false ? name : undefined;
    },
    async isSettledOn(primary) {
      const id = members.get(primary)?.id ?? '';
      const agrees = async ({ server, runs }: Member): Promise<boolean> =>
        !(await runs()) || ((await server.isClusterUp()) && (await server.masters()).includes(id));
      const answers = [...members.values()].map((member) => agrees(member).catch(() => false));
      return (await Promise.all(answers)).every(Boolean);
    },
    proof: (primary) => `the servers of the cluster say ${primary}, and its ROLE is master`,
    follows: async (name) => (await isReplica(name)) === true,
    title: 'primary',
    followsProof: 'its ROLE is slave',
    whyNoPromotion: async () => '',
    async handOver() {
      const shardStates = await Promise.all(
        shardMembers.map(async ([name, { server }]) => ({
          server,
          isReplica: await isReplica(name),
        })),
      );
      const replica = shardStates.find((node) => node.isReplica);
      if (!replica) throw new InfrastructureError('there is no replica to promote');
      // Without FORCE the replica would ask its master to coordinate, which fails if none answers.
      const hasNoMaster = shardStates.every((node) => node.isReplica !== false);
      await replica.server.call('CLUSTER', 'FAILOVER', ...(hasNoMaster ? ['FORCE'] : []));
    },
    // Cluster nodes are connected directly, not through links, so no fault can isolate one.
    isIsolated: async () => false,
  };
};
