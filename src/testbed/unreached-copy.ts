/**
 * Checks that a kill has really ended an instance (*copy*) of the user's program. With a command
 * such as `docker run`, a daemon starts the real program, and our signals reach only the client.
 * Every pause and kill would then test nothing, so such a program is refused.
 */

import { pause } from '../model/deadline.ts';
import { BypassError } from '../model/errors.ts';
import type { Millis } from '../model/time.ts';

/**
 * The limit is a count and not a time, so that no program is blamed when the whole machine stalls.
 */
const MAX_CHECKS = 500;
const CHECK_INTERVAL: Millis = 10;

/** The hint for the user. */
export const START_DIRECTLY =
  'Name a command that starts the program itself. Its servers may run in containers: see --stack.';

/**
 * The kernel closes the connections of a killed process.
 * @throws BypassError if one stays open
 */
export const checkDeath = async (
  copy: string,
  isConnected: () => Promise<boolean>,
): Promise<void> => {
  for (let check = 0; check < MAX_CHECKS; check += 1) {
    if (!(await isConnected())) return;
    await pause(CHECK_INTERVAL);
  }
  throw new BypassError(
    `${copy} was killed, but its connections stayed open: a daemon runs the program, as with \`docker run\`, so no pause or kill reaches it`,
    { hint: `End the copies that still run. ${START_DIRECTLY}` },
  );
};
