/**
 * The `hold-replies` fault holds back every reply of a node until it is healed. The contenders'
 * commands still arrive and are applied. So another fault can be placed in the middle of a lock's
 * operation, such as after the server has set the key and before the client knows it.
 *
 * It works as a very long latency on the link. As proof, a probe sends a command, which must arrive
 * and stay unanswered.
 */

import { z } from 'zod';
import type { Millis } from '../model/time.ts';
import { timeSchema } from '../model/time-schema.ts';
import type { Toxic } from '../servers/links/links.ts';
import { defineFault, type Proof } from './fault.ts';
import { aimAtLinks, linkNeeds, linkParameters } from './link-fault.ts';
import { arrivalInWords, prepareArrival } from './probed-link.ts';
import { wholeMillis, withToxics } from './toxics.ts';

/** Longer than any run. Removing the toxic delivers the held replies at once. */
const DEFAULT_HOLD: Millis = 3_600_000;

/** The proof takes up to a second to see that no answer comes. */
const MIN_HOLD: Millis = 2_000;

const parameters = z.strictObject({
  kind: z.literal('hold-replies'),
  ...linkParameters,
  atMost: timeSchema(wholeMillis.min(MIN_HOLD, `at least ${MIN_HOLD} ms, or it cannot be proved`))
    .prefault(DEFAULT_HOLD)
    .describe('The time after which an answer goes on by itself.'),
});

export const holdReplies = defineFault({
  kind: 'hold-replies',
  sentence:
    'Hold the answers of nodes on their way to contenders; healing lets them all go at once. Commands arrive and are applied.',
  parameters,
  // The test must speak the server's protocol, to see whether its command has arrived.
  needs: (spec) => ({ ...linkNeeds(spec), abilities: ['protocol'] }),
  aim: (spec, context) =>
    aimAtLinks(context, spec, 'hold replies on', async (probed) => {
      const seeArrival = await prepareArrival(probed);
      const toxic: Toxic = {
        name: 'hold-replies',
        type: 'latency',
        direction: 'downstream',
        attributes: { latency: spec.atMost, jitter: 0 },
      };
      return withToxics([probed.link], [toxic], async (): Promise<Proof> => {
        const seen = await seeArrival();
        // Silence proves nothing on a connection that was closed.
        const isStillConnected = seen.isSameConnection;
        return {
          proved: isStillConnected && !seen.answered && seen.arrived === true,
          detail: arrivalInWords(probed, seen),
        };
      });
    }),
});
