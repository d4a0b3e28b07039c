/**
 * Refuses a program that signals do not reach, because a daemon has started it in place of its
 * command.
 */
import { pause } from '../model/deadline.ts';
import { BypassError } from '../model/errors.ts';
import type { Millis } from '../model/time.ts';

/** Counted in looks, so that a machine that stands still accuses no program. */
const LOOKS = 500;
const LOOK_INTERVAL: Millis = 10;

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
  for (let look = 0; look < LOOKS; look += 1) {
    if (!(await isConnected())) return;
    await pause(LOOK_INTERVAL);
  }
  throw new BypassError(
    `${copy} was killed, but its connections stayed open: a daemon runs the program, as with \`docker run\`, so no pause or kill reaches it`,
    { hint: `End the copies that still run. ${START_DIRECTLY}` },
  );
};
