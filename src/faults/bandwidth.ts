/** Limits how many bytes a second pass a link. */
import { z } from 'zod';
import { UsageError } from '../model/errors.ts';
import { type Millis, millis } from '../model/time.ts';
import { defineFault } from './fault.ts';
import { aimAtLinks, direction, linkNeeds, linkParameters } from './link-fault.ts';
import { proveSlower, usualTimes } from './slower.ts';
import { eachWay, withToxics } from './toxics.ts';

/** A payload that takes so long at that rate, each way that is limited. */
const PAYLOAD: Millis = 100;
/** No lock would notice more, and a machine may not carry more by itself. */
const HIGHEST_RATE = 100_000;

const parameters = z.strictObject({
  kind: z.literal('bandwidth'),
  ...linkParameters,
  direction: direction.default('both'),
  rate: z
    .number()
    .int()
    .positive()
    .max(HIGHEST_RATE, `at most ${HIGHEST_RATE} KB/s, or it cannot be proved`)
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
      const bytes = rate * PAYLOAD;
      if (!probe.echo) {
        throw new UsageError(
          `bandwidth: ${node.name} sends nothing back that is large enough to show it`,
        );
      }
      const carry = probe.echo.bind(probe);
      const send = async (): Promise<Millis> => {
        const sent = clock.now();
        await carry(bytes);
        return millis(clock.now() - sent);
      };
      const usual = await usualTimes(clock, send);
      const ways = eachWay(spec.direction, (stream) => ({
        name: `bandwidth-${stream}`,
        type: 'bandwidth',
        direction: stream,
        attributes: { rate },
      }));
      const slowing = { usual, slow: floor + (ways.length * PAYLOAD) / 2 };
      // The rate of a payload, against the same just before: a PING passes any limit.
      return withToxics([link], ways, () =>
        proveSlower(clock, `${bytes} bytes over ${link.name}`, slowing, send),
      );
    }),
});
