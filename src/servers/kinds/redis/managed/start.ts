/** Hands a running Redis and its replica to the provider. */

import { UsageError } from '../../../../model/errors.ts';
import { announcedPortOf } from '../../../announced-port.ts';
import type { ReadyServers, StartContext } from '../../../kind.ts';
import { startProvider } from '../../../provider.ts';
import type { NodePlan } from '../../../runtime/plan.ts';
import { waitForReplicas } from '../wait-for-replicas.ts';
import { RedisMember } from './member.ts';
import { attachStackReplica, settingsInStack } from './stack-replication.ts';

const proofs = { leads: 'its ROLE is master', follows: 'its ROLE is slave, and it is in sync' };

export const startManaged = async (context: StartContext): Promise<ReadyServers> => {
  const { plan, withRole } = context;
  const planOf = (node: string) => plan.nodes.find(({ name }) => name === node) as NodePlan;
  const [primary, replica] = [...withRole('primary'), ...withRole('replica')].map((node) => {
    const port = announcedPortOf(node.name, context);
    const ours = { replicationLink: { host: node.name, port } };
    return new RedisMember(node, settingsInStack(planOf(node.name), port) ?? ours);
  });
  if (!primary || !replica) {
    throw new UsageError(`${plan.file}: a managed Redis needs a primary and a replica`);
  }
  const { stack, stackService } = planOf(primary.node.name);
  const service = `the service ${stackService} of ${stack?.project.file}`;
  await (stack ? attachStackReplica(service, primary, replica, context) : waitForReplicas(context));
  return startProvider({ primary, replica, proofs }, context);
};
