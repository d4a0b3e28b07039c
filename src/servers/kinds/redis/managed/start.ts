/** Puts a primary and its replica, which are running and in sync, behind one address. */

import { UsageError } from '../../../../model/errors.ts';
import type { ReadyServers, StartContext } from '../../../kind.ts';
import { announcedPortOf } from '../announced-port.ts';
import { redisOf } from '../server.ts';
import { moveAddress } from './address-record.ts';
import { Member } from './member.ts';
import { Provider } from './provider.ts';

export const startProvider = async (context: StartContext): Promise<ReadyServers> => {
  const { plan, runtime, withRole } = context;
  const [primary, replica] = [...withRole('primary'), ...withRole('replica')].map(
    (node) => new Member(node, announcedPortOf(node.name, context)),
  );
  const [ledger] = withRole('ledger').map(redisOf);
  const ledgerPlan = plan.nodes.find(({ role }) => role === 'ledger');
  if (!primary || !replica || !ledger || !ledgerPlan) {
    throw new UsageError(`${plan.file}: a managed Redis needs a primary, a replica and the ledger`);
  }
  await moveAddress(ledger, primary.name);
  const { promoteAfter } = plan.settings;
  const provider = new Provider({ primary, replica, ledger, promoteAfter });
  return {
    succession: provider,
    supervise: () => provider.supervise(),
    lockServers: () => ({ addressRecord: runtime.address(ledgerPlan.namespace, ledgerPlan.port) }),
  };
};
