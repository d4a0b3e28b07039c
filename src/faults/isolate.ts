/**
 * The `isolate` fault cuts all links to and from some nodes, in both directions. As proof, a probe
 * over each of the contenders' links must get no answer and deliver no command.
 */

import { z } from 'zod';
import { UsageError } from '../model/errors.ts';
import type { Node } from '../servers/cluster.ts';
import type { Link } from '../servers/links/links.ts';
import { combineProofs } from './combine-faults.ts';
import { defineFault, type FaultContext, type Proof } from './fault.ts';
import { aimAtNodes } from './node-fault.ts';
import { prepareArrival, probeLink, proveLinkHealed } from './probed-link.ts';
import { nodeNamesIn, selector } from './target.ts';
import { blackHole } from './toxics.ts';

const parameters = z.strictObject({ kind: z.literal('isolate'), nodes: selector });

/**
 * Checks that a node which connects to other servers has links of its own. Sentinels share theirs,
 * and so do replicas that no fault names. Cutting a shared link would hit other nodes too.
 * @throws UsageError if the node has no links of its own to cut
 */
const assertHasOwnLinks = async (
  { name, role }: Node,
  links: readonly Link[],
  { cluster }: FaultContext,
): Promise<void> => {
  const hasOwnLinks = links.some(({ from }) => from === name);
  // `role` is the one at the start. A replica that has since been promoted connects to nobody.
  const connectsToOthers =
    role === 'sentinel' || (role === 'replica' && (await cluster.succession?.primary()) !== name);
  if (connectsToOthers && !hasOwnLinks) {
    throw new UsageError(`isolate: ${name} shares its own links with others`, {
      hint: 'A replica gets links of its own where it is named (nodes: redis-7); a sentinel can be paused or killed.',
    });
  }
};

export const isolate = defineFault({
  kind: 'isolate',
  sentence:
    'Cut all links of nodes, both ways: contenders, sentinels, replicas, and their own to others where they are named.',
  parameters,
  needs: ({ nodes }) => ({
    nodesWithOwnLinks: nodeNamesIn(nodes),
    outages: true,
    keyServers: true,
    abilities: ['server-links'],
  }),
  aim: ({ nodes }, context) =>
    aimAtNodes(
      context,
      nodes,
      (names) => `isolate ${names}`,
      async (node) => {
        const links = context.cluster.links.filter(
          ({ to, from }) => to === node.name || from === node.name,
        );
        await assertHasOwnLinks(node, links, context);
        const probed = await Promise.all(
          links
            .filter(({ ofContenders }) => ofContenders)
            .map((link) => probeLink(context, link, node)),
        );
        const arrivals = await Promise.all(probed.map(prepareArrival));
        const prove = async (): Promise<Proof> => {
          const seen = await Promise.all(arrivals.map((seeArrival) => seeArrival()));
          // Silence proves nothing on a connection that was closed.
          const failedProbes = seen.filter(
            ({ isSameConnection, answered, arrived }) => !isSameConnection || answered || arrived,
          ).length;
          const answersDirectly = await node.server.answers();
          return {
            proved: failedProbes === 0 && answersDirectly,
            detail: `${failedProbes} of ${probed.length} probes to ${node.name} got through or lost their connection; it ${answersDirectly ? 'answers' : 'does not answer'} its admin link`,
          };
        };
        return {
          ...blackHole(links, 'isolate', 'both', prove),
          targets: links.map(({ name }) => name),
          proveHealed: () => combineProofs(probed.map(proveLinkHealed)),
        };
      },
    ),
});
