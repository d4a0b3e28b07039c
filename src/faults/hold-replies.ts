/**
 * Delays every answer of a node to contenders until it is healed. So a fault can come in the middle
 * of a lock's operation.
 */
import { z } from 'zod';
import type { Millis } from '../model/time.ts';
import type { Toxic } from '../servers/links/links.ts';
import { defineFault, type Proof } from './fault.ts';
import { aimAtLinks, linkNeeds, linkParameters } from './link-fault.ts';
import { arrivalInWords, prepareArrival } from './probed-link.ts';
import { wholeMillis, withToxics } from './toxics.ts';

/** Longer than any run. Removing the toxic delivers what it held at once. */
const LONG: Millis = 3_600_000;

/** The proof takes up to a second to see that no answer comes. */
const SHORTEST: Millis = 2_000;

const parameters = z.strictObject({
  kind: z.literal('hold-replies'),
  ...linkParameters,
  atMost: wholeMillis
    .min(SHORTEST, `at least ${SHORTEST} ms, or it cannot be proved`)
    .default(LONG)
    .describe('Milliseconds after which an answer goes on by itself.'),
});

export const holdReplies = defineFault({
  kind: 'hold-replies',
  sentence:
    'Hold the answers of nodes on their way to contenders; healing lets them all go at once. Commands arrive and are applied.',
  parameters,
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
        return {
          proved: seen.stood && !seen.answered && seen.arrived === true,
          detail: arrivalInWords(probed, seen),
        };
      });
    }),
});
