/**
 * The `cut` fault is a network partition between contenders and nodes, in one direction or both.
 * Connections stay open, and the data arrives when the fault is healed.
 */

import { z } from 'zod';
import { defineFault, type Proof } from './fault.ts';
import { aimAtLinks, direction, linkNeeds, linkParameters } from './link-fault.ts';
import { arrivalInWords, prepareArrival } from './probed-link.ts';
import { blackHole } from './toxics.ts';

const parameters = z.strictObject({ kind: z.literal('cut'), ...linkParameters, direction });

export const cut = defineFault({
  kind: 'cut',
  sentence:
    "Black-hole contenders' links to nodes: upstream the command never arrives, downstream it is applied and the answer lost.",
  parameters,
  needs: (spec) => ({
    ...linkNeeds(spec),
    outages: true,
    // Proving a cut of one direction needs the server's protocol, to see whether a command has
    // arrived.
    abilities: spec.direction === 'both' ? [] : ['protocol'],
  }),
  aim: async (spec, context) => ({
    direction: spec.direction,
    ...(await aimAtLinks(context, spec, 'cut', async (probed) => {
      const seeArrival = await prepareArrival(probed);
      /**
       * A command over a connection from before the fault must stay unanswered, and must arrive
       * only if the upstream direction is open.
       */
      const prove = async (): Promise<Proof> => {
        const seen = await seeArrival();
        // Silence proves nothing on a connection that was closed.
        const isStillConnected = seen.isSameConnection;
        const shouldArrive = spec.direction === 'downstream';
        // Some servers cannot tell whether a command has arrived. `needs` admits them only for a
        // cut of both directions, which the missing answer proves by itself.
        const hasArrived = seen.arrived ?? false;
        return {
          proved: isStillConnected && !seen.answered && hasArrived === shouldArrive,
          detail: `${arrivalInWords(probed, seen)}; ${probed.node.name} answers its admin link`,
        };
      };
      return blackHole([probed.link], 'cut', spec.direction, prove);
    })),
  }),
});
