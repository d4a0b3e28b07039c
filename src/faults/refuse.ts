/**
 * The `refuse` fault turns off the links between contenders and a node. Open connections are
 * closed, and new ones are refused.
 */

import { z } from 'zod';
import { succeeds } from '../model/deadline.ts';
import type { Link } from '../servers/links/links.ts';
import { defineFault, type FaultActions, type FaultContext, type Proof } from './fault.ts';
import { aimAtLinks, linkNeeds, linkParameters } from './link-fault.ts';

const parameters = z.strictObject({ kind: z.literal('refuse'), ...linkParameters });

/** Closes the link until the last fault that closed it is healed. */
export const closeLink = (
  { activeEffects }: FaultContext,
  link: Link,
): Pick<FaultActions, 'inject' | 'heal'> =>
  activeEffects.add(`closed ${link.name}`, 1, (closures) =>
    closures.length > 0 ? link.disable() : link.enable(),
  );

export const refuse = defineFault({
  kind: 'refuse',
  sentence:
    "Turn contenders' links to nodes off: connections are closed at once, and new ones refused.",
  parameters,
  needs: linkNeeds,
  aim: (spec, context) =>
    aimAtLinks(context, spec, 'refuse connections on', ({ link, node, probe, silence }) => ({
      ...closeLink(context, link),
      async prove(): Promise<Proof> {
        // `silence` is a generous time for an answer. If the link were open, the probe would have
        // connected again by then.
        const isProbeAnswered = await succeeds(probe.answered(silence));
        const answersDirectly = await node.server.answers();
        const isClosed = await link.isClosed();
        return {
          proved: !isProbeAnswered && answersDirectly && isClosed,
          detail: `a probe over ${link.name} was ${isProbeAnswered ? 'answered' : 'refused'}; ${node.name} ${answersDirectly ? 'answers' : 'does not answer'} its admin link`,
        };
      },
    })),
});
