/** Puts a running primary and its replica behind one address. */

import { UsageError } from '../../../../model/errors.ts';
import type { ReadyServers, StartContext } from '../../../kind.ts';
import type { NodePlan } from '../../../runtime/plan.ts';
import { HOST_NAME_FORWARD, upstreamOf } from '../../../use-stack.ts';
import { announcedPortOf } from '../announced-port.ts';
import { redisOf } from '../server.ts';
import { waitForReplicas } from '../wait-for-replicas.ts';
import { moveAddress } from './address-record.ts';
import { Member } from './member.ts';
import { Provider } from './provider.ts';
import { attachStackReplica, settingsInStack } from './stack-replication.ts';

export const startProvider = async (context: StartContext): Promise<ReadyServers> => {
  const { plan, runtime, withRole } = context;
  const planOf = (node: string) => plan.nodes.find(({ name }) => name === node) as NodePlan;
  const [primary, replica] = [...withRole('primary'), ...withRole('replica')].map((node) => {
    const port = announcedPortOf(node.name, context);
    const ours = { replicationLink: { host: node.name, port } };
    return new Member(node, settingsInStack(planOf(node.name), port) ?? ours);
  });
  const [ledger] = withRole('ledger');
  if (!primary || !replica || !ledger) {
    throw new UsageError(`${plan.file}: a managed Redis needs a primary, a replica and the ledger`);
  }
  const { stack } = planOf(primary.name);
  await (stack ? attachStackReplica(stack, primary, replica, context) : waitForReplicas(context));

  const leadAddressTo = async (node: string): Promise<void> => {
    const upstream = upstreamOf(planOf(node));
    if (upstream) await context.redirectForward(HOST_NAME_FORWARD, upstream);
    await moveAddress(redisOf(ledger), node);
  };
  await moveAddress(redisOf(ledger), primary.name);
  const { promoteAfter } = plan.settings;
  const provider = new Provider({ primary, replica, moveAddress: leadAddressTo, promoteAfter });
  const { namespace, port } = planOf(ledger.name);
  return {
    succession: provider,
    supervise: () => provider.supervise(),
    lockServers: () => ({
      addressRecord: runtime.address(namespace, port),
      pair: { primary: primary.name, replica: replica.name },
    }),
  };
};
