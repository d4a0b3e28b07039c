/**
 * The `fail-work` fault makes the work of a lock's holder fail, to test whether the lock is
 * released afterwards. It is for applications whose work is a call to the work address. The open
 * call fails, and so do its retries, until another instance has taken over or `atMost` has passed.
 * With `lost-answer`, only the answer of the open call is lost, which tests whether a retry repeats
 * work that has been done.
 */

import { z } from 'zod';
import { timeSchema } from '../model/time-schema.ts';
import { aimAtContenders } from './contender-fault.ts';
import { defineFault } from './fault.ts';
import { contenderSelector } from './target.ts';

const parameters = z.strictObject({
  kind: z.literal('fail-work'),
  contender: contenderSelector(),
  how: z
    .enum(['status', 'reset', 'lost-answer'])
    .default('reset')
    .describe(
      'status: the answer is 500. reset: the connection breaks. lost-answer: it breaks after the call has taken effect, and retries succeed.',
    ),
  atMost: timeSchema(z.number().int().positive())
    .prefault(10_000)
    .describe('Later retries succeed.'),
});

const VERBS = {
  status: 'answer 500 to the work of',
  reset: 'break the API call of',
  'lost-answer': 'lose the answer to the API call of',
} as const;

export const failWork = defineFault({
  kind: 'fail-work',
  sentence:
    "Fail a holder's call to the mock API, and its further calls for that key until another instance has it.",
  parameters,
  async aim({ contender, how, atMost }, context) {
    return aimAtContenders(context, contender, VERBS[how], (name) => {
      let failure: Disposable | undefined;
      let timer: NodeJS.Timeout | undefined;
      const heal = async (): Promise<void> => {
        clearTimeout(timer);
        failure?.[Symbol.dispose]();
      };
      return {
        async inject() {
          // Calls fail until `failure` is disposed of. It is undefined if no call is open now.
          failure = context.failWork?.(name, how);
          timer = setTimeout(heal, atMost);
        },
        prove: async () => ({
          proved: failure !== undefined,
          detail: failure ? `the call of ${name} has failed` : `${name} had no open call`,
        }),
        heal,
        proveHealed: async () => ({ proved: true, detail: 'calls succeed again' }),
      };
    });
  },
});
