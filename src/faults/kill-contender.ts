/**
 * The `kill-contender` fault kills contenders with SIGKILL, including their child processes.
 * Healing restarts each of them. With `unnoticed`, their network links are cut first, as if their
 * machines had lost power, so that the servers do not see their connections close. With
 * `afterWork`, an application's open call to the work address takes effect first, so the instance
 * dies before it can record that.
 */

import { z } from 'zod';
import { list } from '../model/phrases.ts';
import type { NodeSelector } from '../model/scenario.ts';
import { combineFaults } from './combine-faults.ts';
import { aimAtContenders } from './contender-fault.ts';
import { cut } from './cut.ts';
import { type AimedFault, defineFault, type FaultContext, type Proof } from './fault.ts';
import { linkNeeds } from './link-fault.ts';
import { contenderSelector } from './target.ts';

const parameters = z.strictObject({
  kind: z.literal('kill-contender'),
  contender: contenderSelector(),
  unnoticed: z
    .boolean()
    .default(false)
    .describe('As if its machine had lost power: no server hears of it.'),
  afterWork: z
    .boolean()
    .default(false)
    .describe('Its open call to the mock API takes effect first, as a charge would.'),
});

export const killContender = defineFault({
  kind: 'kill-contender',
  sentence:
    'SIGKILL contenders, every process of their group; each starts again as its next incarnation when healed. ' +
    '`unnoticed`: as if their machines had lost power, so that no server hears of it.',
  parameters,
  needs: ({ contender, unnoticed }) =>
    unnoticed ? { ...linkNeeds({ from: contender }), outages: true } : {},
  async aim({ contender, unnoticed, afterWork }, context) {
    const { contenders, activeEffects } = context;
    const death = aimAtContenders(context, contender, 'kill', (name) => {
      const effectTarget = `death of ${name}`;
      // Several faults may kill one contender, which restarts when the last of them is healed.
      return {
        ...activeEffects.add(effectTarget, 1, (activeKills) =>
          activeKills.length > 0
            ? contenders.kill(name, 'the nemesis killed it')
            : contenders.restart(name),
        ),
        async prove(): Promise<Proof> {
          const gone = !contenders.alive.includes(name) && contenders.states(name).length === 0;
          return {
            proved: gone,
            detail: `${name} ${gone ? 'has ended, by SIGKILL' : 'still lives'}`,
          };
        },
        async proveHealed(): Promise<Proof> {
          if (activeEffects.valuesFor(effectTarget).length > 0) {
            return { proved: true, detail: `another fault has killed ${name} since` };
          }
          const alive = contenders.alive.includes(name);
          return { proved: alive, detail: `${name} ${alive ? 'lives again' : 'does not live'}` };
        },
      };
    });
    const kill = afterWork ? afterItsWork(death, context) : death;
    return unnoticed ? behindCutLinks(kill, contender, context) : kill;
  },
});

/**
 * Lets the contender's open call take effect, and then kills it. The answer is not sent, because a
 * quick instance would record it before the signal arrives.
 */
const afterItsWork = (death: AimedFault, { failWork }: FaultContext): AimedFault => {
  let withoutOpenCall: readonly string[] = [];
  return {
    ...death,
    words: `let the API call take effect, and ${death.words}`,
    async inject() {
      withoutOpenCall = death.targets.filter((name) => failWork?.(name, 'no-answer') === undefined);
      await death.inject();
    },
    prove: async () =>
      withoutOpenCall.length > 0
        ? { proved: false, detail: `${list(withoutOpenCall)} had no open call` }
        : death.prove(),
  };
};

/**
 * Combines the kill with a cut of the contender's links. The cut comes first, or the operating
 * system would close the connections. The kill does not wait for the proof of the cut, since that
 * takes a while, and the holder might leave meanwhile.
 */
const behindCutLinks = async (
  death: AimedFault,
  contender: NodeSelector,
  context: FaultContext,
): Promise<AimedFault> => {
  const cutLinks = await cut
    .check({ kind: 'cut', nodes: 'all', from: contender, direction: 'both' })
    .aim(context);
  return {
    ...combineFaults([cutLinks, death], `${death.words} behind cut links`),
    async inject() {
      await cutLinks.inject();
      await death.inject();
    },
    async heal() {
      await cutLinks.heal();
      await death.heal();
    },
  };
};
