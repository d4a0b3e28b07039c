/** Disables contenders' links: connections are closed, and new ones refused. */
import { z } from 'zod';
import type { Link } from '../servers/links/links.ts';
import { defineFault, type FaultActions, type FaultContext, type Proof } from './fault.ts';
import { aimAtLinks, linkNeeds, linkParameters } from './link-fault.ts';

const parameters = z.strictObject({ kind: z.literal('refuse'), ...linkParameters });

/** Closes the link until the last fault that closed it is healed. */
export const closeLink = (
  { activeEffects }: FaultContext,
  link: Link,
): Pick<FaultActions, 'inject' | 'heal'> =>
  activeEffects.add(`closed ${link.name}`, 1, (all) =>
    all.length > 0 ? link.disable() : link.enable(),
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
        // If the link were open, the probe would have connected again by then.
        const through = await probe.answered(silence).then(
          () => true,
          () => false,
        );
        const direct = await node.server.answers();
        const isClosed = await link.isClosed();
        return {
          proved: !through && direct && isClosed,
          detail: `a probe over ${link.name} was ${through ? 'answered' : 'refused'}; ${node.name} ${direct ? 'answers' : 'does not answer'} its admin link`,
        };
      },
    })),
});
