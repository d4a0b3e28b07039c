/**
 * The `vanish` fault takes the host of a node off the network. Unlike a paused node, it acknowledges
 * no packet of a client, and answers neither keepalives nor new connections. To the other servers,
 * it is paused. src/servers/runtime/vanish explains how the packets are dropped.
 */

import { z } from 'zod';
import { messageOf, UsageError } from '../model/errors.ts';
import { plural } from '../model/phrases.ts';
import type { ConnectionChange } from '../model/trap.ts';
import type { Node } from '../servers/cluster.ts';
import { whyNoDropper } from '../servers/runtime/vanish/dropper.ts';
import { defineFault, type FaultActions, type FaultContext } from './fault.ts';
import { aimAtNodes } from './node-fault.ts';
import { pauseActionsFor } from './pause.ts';
import { selector } from './target.ts';

const vanishActionsFor = (
  node: Node,
  { cluster, proxy, contenders }: FaultContext,
): FaultActions => {
  const pause = pauseActionsFor(node, cluster, 'stop');
  let change: ConnectionChange = { count: 0, addresses: [] };
  let failure: string | undefined;
  /** Each hop tries a connection to its own port, and fails if that gets any answer. */
  const dropPackets = async (): Promise<void> => {
    change = await proxy.switchConnections([node.name], 'vanished');
    if (change.addresses.length === 0) throw new Error(`${node.name} is not behind the proxy`);
    await contenders.setVanished(change.addresses, true);
  };
  return {
    async inject() {
      // The pause comes second, since it starts the election that moves the server's address.
      failure = await dropPackets().then(() => undefined, messageOf);
      await pause.inject();
    },
    async prove() {
      if (failure !== undefined) return { proved: false, detail: failure };
      const { proved, detail } = await pause.prove();
      const dropped = `the packets of ${plural(change.count, 'connection')} are dropped`;
      return { proved, detail: `${detail}; ${dropped}, and a new one got no answer` };
    },
    async heal() {
      await pause.heal();
      await proxy.switchConnections([node.name], 'open');
      await contenders.setVanished(change.addresses, false);
    },
    proveHealed: pause.proveHealed,
  };
};

export const vanish = defineFault({
  kind: 'vanish',
  sentence:
    'Stop nodes, and drop every packet that a client sends them. The healing resets the old connections. It needs Linux.',
  parameters: z.strictObject({ kind: z.literal('vanish'), nodes: selector }),
  needs: () => ({ processes: true }),
  async aim({ nodes }, context) {
    const obstacle = whyNoDropper();
    if (obstacle !== undefined) throw new UsageError(`fault vanish: ${obstacle}`);
    return aimAtNodes(
      context,
      nodes,
      (names) => `drop all packets to ${names}`,
      (node) => vanishActionsFor(node, context),
    );
  },
});
