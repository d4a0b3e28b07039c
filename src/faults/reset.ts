/**
 * The `reset` fault ends connections between contenders and a server as soon as data moves on them.
 * Toxiproxy then closes a connection that is older than the fault, and sends a TCP reset on a newer
 * one. Idle connections stay open, so the proof of the healing says how many the fault has missed.
 */

import { z } from 'zod';
import { until } from '../model/deadline.ts';
import { plural } from '../model/phrases.ts';
import type { Millis } from '../model/time.ts';
import type { Toxic } from '../servers/links/links.ts';
import { defineFault, type Proof } from './fault.ts';
import { aimAtLinks, linkNeeds, linkParameters } from './link-fault.ts';
import { withToxics } from './toxics.ts';

const parameters = z.strictObject({
  kind: z.literal('reset'),
  ...linkParameters,
  direction: z.enum(['upstream', 'downstream']).default('downstream'),
});

const ANSWER_LIMIT: Millis = 1_000;
/** How long the server may take to notice that a connection has ended. */
const GONE_LIMIT: Millis = 1_000;

const probeResultInWords = (wasAnswered: boolean, hasEnded: boolean): string => {
  if (wasAnswered) return 'was answered';
  return hasEnded ? 'ended its connection' : 'was not answered, and its connection stands';
};

export const reset = defineFault({
  kind: 'reset',
  sentence:
    "End connections on contenders' links to nodes when data moves: upstream before the command arrives, downstream after it was applied. Those that stood are closed, new ones reset.",
  parameters,
  needs: (spec) => ({ ...linkNeeds(spec), abilities: ['protocol'] }),
  aim: (spec, context) =>
    aimAtLinks(context, spec, 'reset', async ({ link, node, probe }) => {
      const { server } = node;
      // The server's IDs of the probe's connection, and of all connections before the fault.
      const probeId = await probe.id?.();
      const idsBeforeFault = (await server.connections?.()) ?? [];
      const toxic: Toxic = {
        name: 'reset',
        type: 'reset_peer',
        direction: spec.direction,
        attributes: { timeout: 0 },
      };
      /** How many connections have survived the fault. Undefined if the server does not answer. */
      let idleCount: number | undefined;
      const countIdle = async (): Promise<number> => {
        // The server notices the end of a connection later than the client. The probe's connection
        // was the last to end, so wait until that one is gone.
        const idsOnceProbeIsGone = async (): Promise<readonly string[] | undefined> => {
          const openIds = (await server.connections?.()) ?? [];
          return probeId !== undefined && openIds.includes(probeId) ? undefined : openIds;
        };
        const openIds = await until(
          GONE_LIMIT,
          'the end of the connection',
          idsOnceProbeIsGone,
        ).catch(async () => (await server.connections?.()) ?? []);
        return idsBeforeFault.filter((id) => openIds.includes(id)).length;
      };
      /**
       * The probe's own command moves data, so its connection must end before the answer comes. A
       * late answer alone proves nothing.
       */
      const actions = withToxics([link], [toxic], async (): Promise<Proof> => {
        const connection = probe.connection;
        const answered = await probe.answers(ANSWER_LIMIT);
        const ended = connection !== undefined && probe.connection !== connection;
        const seen = probeResultInWords(answered, ended);
        return { proved: !answered && ended, detail: `a probe over ${link.name} ${seen}` };
      });
      return {
        ...actions,
        async heal() {
          idleCount = await countIdle().catch(() => undefined);
          await actions.heal();
        },
        healed: () =>
          idleCount === undefined || !server.connections
            ? `${node.name} could not be asked how many connections lay idle`
            : `${plural(idleCount, 'connection')} of ${idsBeforeFault.length} to ${node.name} lay idle and ${idleCount === 1 ? 'was' : 'were'} not reset`,
      };
    }),
});
