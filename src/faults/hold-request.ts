/**
 * Holds one request of a contender back, so that a rival can overtake it between its check and its
 * lock.
 */

import { z } from 'zod';
import type { Trap } from '../model/trap.ts';
import { aimAtContenders } from './contender-fault.ts';
import { defineFault, type Proof } from './fault.ts';
import { contenderSelector } from './target.ts';

const parameters = z.strictObject({
  kind: z.literal('hold-request'),
  contender: contenderSelector(),
  shape: z.string().describe('As in the `request` lines of a history.'),
  count: z
    .number()
    .int()
    .positive()
    .default(1)
    .describe('Which request of that shape, from now on.'),
});

export const holdRequest = defineFault({
  kind: 'hold-request',
  sentence:
    'Hold back one request of a contender until healed. A waiting contender is let go once the trap is set.',
  parameters,
  async aim({ contender, shape, count }, context) {
    return aimAtContenders(context, contender, `hold back \`${shape}\` of`, (name) => {
      let trap: Trap | undefined;
      return {
        async inject() {
          trap = await context.tap.setTrap({
            contender: name,
            topics: ['lock', 'burst', 'other'],
            shape,
            count,
            holds: 'request',
            scope: 'connection',
          });
          await context.contenders.gate(name, 'acquire', 'open');
        },
        async prove(): Promise<Proof> {
          const request = await trap?.sprung;
          return {
            proved: request !== undefined,
            detail: `the tap holds ${request?.text ?? 'nothing'}`,
          };
        },
        heal: async () => trap?.lift(),
        proveHealed: async () => ({ proved: true, detail: 'the request has gone on' }),
      };
    });
  },
});
