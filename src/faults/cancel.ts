/**
 * The `cancel` fault cancels a pending acquire or release, as a timeout or a shutdown would.
 * Depending on the lock's language, it uses an interrupt, a context, a task or an AbortSignal.
 */

import { z } from 'zod';
import { until } from '../model/deadline.ts';
import { processOf } from '../model/incarnation.ts';
import { ASKER_NAME } from '../model/scenario.ts';
import type { Millis } from '../model/time.ts';
import { aimAtContenders, mustRun } from './contender-fault.ts';
import { defineFault, type Proof } from './fault.ts';

/** How long the fault keeps trying until there is such an operation to cancel. */
const WAIT_LIMIT: Millis = 5_000;
const RETRY_INTERVAL: Millis = 5;

const parameters = z.strictObject({
  kind: z.literal('cancel'),
  contender: z
    .string()
    .regex(ASKER_NAME, 'a contender such as c1, or an asker such as c1/2')
    .describe('Such as c1 or c1/2.'),
  operation: z
    .enum(['acquire', 'release'])
    .describe('release: the pending one, or else the one that ends the current hold.'),
});

export const cancel = defineFault({
  kind: 'cancel',
  sentence:
    "Cancel a contender's pending acquire or release. A holder's release is cancelled before it has sent anything.",
  parameters,
  async aim({ contender: asker, operation }, context) {
    const { contenders, signal } = context;
    // For the asker `c1/2`, this is `c1`.
    const processName = processOf(asker);
    const aimed = aimAtContenders(context, processName, 'cancel', (name) => {
      mustRun(context, name);
      let isCancelled = false;
      const attempt = async (): Promise<true | undefined> =>
        (await contenders.cancel(asker, operation)) || undefined;
      return {
        async inject() {
          isCancelled = await until(
            WAIT_LIMIT,
            `${asker}'s ${operation}`,
            attempt,
            signal,
            RETRY_INTERVAL,
          ).catch(() => false);
        },
        async prove(): Promise<Proof> {
          return {
            proved: isCancelled,
            detail: isCancelled
              ? `${asker} has the request`
              : `${asker} had no ${operation} to cancel`,
          };
        },
        async heal(): Promise<void> {}, // it ends by itself
        async proveHealed(): Promise<Proof> {
          return { proved: true, detail: `${asker} goes on` };
        },
      };
    });
    return { ...aimed, words: `cancel the ${operation} of ${asker}` };
  },
});
