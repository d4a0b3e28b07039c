/** Decides how long a stream rests between two of its requests. */

import type { Millis } from '../../../../model/time.ts';

export const USUAL_PAUSE: Millis = 100;
/** While the test waits for a stuck instance, other runs need the processor more. */
const PAUSES = { usual: USUAL_PAUSE, longWait: 400 } as const;
/**
 * The least sum of the pauses in a round, in which each instance gets each request, if the stream is
 * gentle. One request of a large application sends hundreds of queries, so a few streams at the usual
 * pace fill the machine. A round must stay well below `PART_PERIOD`, so this does not grow with the
 * number of requests.
 */
const GENTLE_ROUNDS = { usual: 700, longWait: 2_000 } as const;

/** @param roundSize how many requests a round has */
export const pauseAfterRequest = (
  roundSize: number,
  { isGentle, isInLongWait }: { readonly isGentle: boolean; readonly isInLongWait: boolean },
): Millis => {
  const pace = isInLongWait ? 'longWait' : 'usual';
  return Math.max(PAUSES[pace], isGentle ? GENTLE_ROUNDS[pace] / roundSize : 0);
};
