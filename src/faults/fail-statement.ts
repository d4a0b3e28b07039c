/**
 * The `fail-statement` fault answers one PostgreSQL statement of a contender with a statement
 * timeout, which also aborts its transaction. This tests whether the lock is released after failed
 * work.
 *
 * Injecting only sets a trap. The error is sent in `prove`, once the trap has caught the statement.
 */

import { z } from 'zod';
import type { Trap } from '../model/trap.ts';
import { aimAtContenders } from './contender-fault.ts';
import { defineFault, type Proof } from './fault.ts';
import { contenderSelector } from './target.ts';

const parameters = z.strictObject({
  kind: z.literal('fail-statement'),
  contender: contenderSelector(),
  shape: z.string().describe('As in the `request` lines of a history.'),
});

export const failStatement = defineFault({
  kind: 'fail-statement',
  sentence:
    "Answer a contender's next PostgreSQL statement of this shape with a statement timeout.",
  parameters,
  async aim({ contender, shape }, context) {
    return aimAtContenders(context, contender, 'fail a statement of', (name) => {
      let trap: Trap | undefined;
      return {
        async inject() {
          trap = await context.proxy.setTrap({
            contender: name,
            topics: ['lock', 'other'],
            shape,
            count: 1,
            holds: 'request',
            scope: 'connection',
          });
        },
        async prove(): Promise<Proof> {
          const query = await trap?.sprung;
          // `errors` lists the errors that the real server could give to this statement. If a
          // timeout is not among them, `lift` lets the statement pass.
          const proved = query?.errors.includes('statement-timeout') === true;
          await (proved ? trap?.fail('statement-timeout') : trap?.lift());
          return {
            proved,
            detail: `${query?.text} ${proved ? 'has timed out' : 'cannot time out'}`,
          };
        },
        heal: async () => trap?.lift(),
        proveHealed: async () => ({ proved: true, detail: 'statements pass again' }),
      };
    });
  },
});
