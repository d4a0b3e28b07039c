/**
 * The `bandwidth` fault limits how many bytes a second pass between the contenders and a Redis. As
 * proof, a probe times a large echo before and during the fault.
 */

import { z } from 'zod';
import { UsageError } from '../model/errors.ts';
import { type Millis, nanosToMillis } from '../model/time.ts';
import { defineFault } from './fault.ts';
import { aimAtLinks, direction, linkNeeds, linkParameters } from './link-fault.ts';
import { proveSlower, usualTimes } from './slower.ts';
import { eachWay, withToxics } from './toxics.ts';

/** The echo is sized so that it takes this long at the limited rate, in each limited direction. */
const PAYLOAD_TIME: Millis = 100;
/**
 * In KB/s. No lock would notice a higher limit, and a machine may be slower than that without any
 * fault.
 */
const MAX_RATE = 100_000;

const parameters = z.strictObject({
  kind: z.literal('bandwidth'),
  ...linkParameters,
  direction: direction.default('both'),
  rate: z
    .number()
    .int()
    .positive()
    .max(MAX_RATE, `at most ${MAX_RATE} KB/s, or it cannot be proved`)
    .describe('Kilobytes a second.'),
});

export const bandwidth = defineFault({
  kind: 'bandwidth',
  sentence: "Limit contenders' links to nodes to so many kilobytes a second.",
  parameters,
  needs: (spec) => ({ ...linkNeeds(spec), keyServers: true, abilities: ['redis'] }),
  aim: ({ rate, ...spec }, context) =>
    aimAtLinks(context, spec, `allow ${rate} KB/s for`, async ({ link, node, probe, floor }) => {
      const { clock } = context;
      // One kilobyte a second is one byte a millisecond.
      const bytes = rate * PAYLOAD_TIME;
      if (!probe.echo) {
        throw new UsageError(
          `bandwidth: ${node.name} sends nothing back that is large enough to show it`,
        );
      }
      const echo = probe.echo.bind(probe);
      const send = async (): Promise<Millis> => {
        const sent = clock.now();
        await echo(bytes);
        return nanosToMillis(clock.now() - sent);
      };
      const usual = await usualTimes(clock, send);
      const toxics = eachWay(spec.direction, (stream) => ({
        name: `bandwidth-${stream}`,
        type: 'bandwidth',
        direction: stream,
        attributes: { rate },
      }));
      // An echo counts as slow once it takes half of the expected time.
      const slowing = { usual, slow: floor + (toxics.length * PAYLOAD_TIME) / 2 };
      // The proof needs a large payload, since a PING passes any limit.
      return withToxics([link], toxics, () =>
        proveSlower(clock, `${bytes} bytes over ${link.name}`, slowing, send),
      );
    }),
});
