/**
 * The `slow-close` fault delays the end of connections, so that clients learn late that Redis has
 * closed them. As proof, it times how long a connection takes to end after QUIT, before and during
 * the fault.
 */

import { once } from 'node:events';
import { connect } from 'node:net';
import { z } from 'zod';
import { namedWithin } from '../model/deadline.ts';
import { type Clock, type Millis, nanosToMillis } from '../model/time.ts';
import type { Address } from '../model/topology.ts';
import type { Toxic } from '../servers/links/links.ts';
import { defineFault } from './fault.ts';
import { aimAtLinks, linkNeeds, linkParameters } from './link-fault.ts';
import { proveSlower, usualTimes } from './slower.ts';
import { delay, withToxics } from './toxics.ts';

/** How much longer than the delay a measurement may take. */
const SLACK: Millis = 3_000;

const parameters = z.strictObject({
  kind: z.literal('slow-close'),
  ...linkParameters,
  delay: delay.describe('How much later the end of a connection arrives.'),
});

/** The time from the node's answer to QUIT to the end of the connection. */
const timeClose = async (address: Address, clock: Clock, limit: Millis): Promise<Millis> => {
  const socket = connect(address.port, address.host);
  try {
    socket.write('QUIT\r\n');
    await namedWithin(limit, 'QUIT', once(socket, 'data'));
    const repliedAt = clock.now();
    await namedWithin(limit, 'the end of the connection', once(socket, 'end'));
    return nanosToMillis(clock.now() - repliedAt);
  } finally {
    socket.destroy();
  }
};

export const slowClose = defineFault({
  kind: 'slow-close',
  sentence: "Delay the end of connections on contenders' links to nodes.",
  parameters,
  needs: (spec) => ({ ...linkNeeds(spec), outages: true, abilities: ['redis'] }),
  aim: (spec, context) =>
    aimAtLinks(
      context,
      spec,
      `delay the end of connections by ${spec.delay} ms on`,
      async ({ link, floor }) => {
        const { clock } = context;
        const close = (): Promise<Millis> => timeClose(link.address, clock, spec.delay + SLACK);
        const usual = await usualTimes(clock, close);
        // `floor` is above 0 if other faults slow the link already. Their delay must not count as
        // this one's.
        const delayOfOtherFaults = floor > 0 ? Math.min(...usual) : 0;
        // A close counts as slow once it shows half of this fault's delay.
        const slowing = { usual, slow: delayOfOtherFaults + spec.delay / 2 };
        const toxic: Toxic = {
          name: 'slow-close',
          type: 'slow_close',
          direction: 'downstream',
          attributes: { delay: spec.delay },
        };
        const what = `the end of a connection over ${link.name}, after the node's goodbye,`;
        return withToxics([link], [toxic], () => proveSlower(clock, what, slowing, close));
      },
    ),
});
