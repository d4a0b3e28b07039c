/**
 * The `hold-request` fault holds back one query of a contender until it is healed. This lets
 * another instance overtake it, for example between checking that a job is due and taking the lock.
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
          trap = await context.proxy.setTrap({
            contender: name,
            // Any query but a heartbeat. `burst` stands for bytes that the proxy cannot parse.
            topics: ['lock', 'burst', 'other'],
            shape,
            count,
            holds: 'request',
            scope: 'connection',
          });
          // The scenario may have made the contender wait at a gate before its acquire, so that it
          // could not send the query before the trap was set. Let it go on now.
          await context.contenders.gate(name, 'acquire', 'open');
        },
        async prove(): Promise<Proof> {
          const query = await trap?.sprung;
          return {
            proved: query !== undefined,
            detail: `the proxy holds ${query?.text ?? 'nothing'}`,
          };
        },
        heal: async () => trap?.lift(),
        proveHealed: async () => ({ proved: true, detail: 'the request has gone on' }),
      };
    });
  },
});
