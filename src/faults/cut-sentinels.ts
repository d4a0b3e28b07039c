/**
 * The `cut-sentinels` fault cuts the Redis sentinels off from healthy nodes. Clients and replicas
 * stay connected, so the sentinels may replace a primary that still grants locks.
 */

import { z } from 'zod';
import { UsageError } from '../model/errors.ts';
import type { Node } from '../servers/cluster.ts';
import { defineFault, type Proof } from './fault.ts';
import { aimAtNodes } from './node-fault.ts';
import { selector, successionOf } from './target.ts';
import { blackHole } from './toxics.ts';

const parameters = z.strictObject({
  kind: z.literal('cut-sentinels'),
  nodes: selector.default('primary'),
});

export const cutSentinels = defineFault({
  kind: 'cut-sentinels',
  sentence: "Black-hole sentinels' links to nodes, both ways; clients and replicas go on.",
  parameters,
  needs: () => ({ keyServers: true, abilities: ['sentinels'] }),
  aim: ({ nodes }, context) =>
    aimAtNodes(
      context,
      nodes,
      (names) => `cut sentinels off from ${names}`,
      async (node: Node) => {
        const links = context.cluster.links.filter(
          ({ from, to }) => from === 'sentinels' && to === node.name,
        );
        if (links.length === 0) {
          throw new UsageError(`cut-sentinels: sentinels have no link to ${node.name}`, {
            hint: 'They watch the primary and its replicas: name one of these.',
          });
        }
        const prove = async (): Promise<Proof> => {
          const silent = await successionOf(context).isIsolated(node.name, context.signal);
          // A dead node would be silent too, so it must still answer its admin link.
          const answers = await node.server.answers();
          return {
            proved: silent && answers,
            detail: `sentinels ${silent ? 'hear nothing of' : 'still hear'} ${node.name}; it ${answers ? 'answers' : 'does not answer'} its admin link`,
          };
        };
        return {
          ...blackHole(links, 'cut-sentinels', 'both', prove),
          targets: links.map(({ name }) => name),
        };
      },
    ),
});
