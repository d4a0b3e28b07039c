/** Whether a server answered a request in time. */
import { pause } from '../model/deadline.ts';
import type { Millis } from '../model/time.ts';

/**
 * Always resolves after `limit`, even if the request fails at once: the server needs that time to
 * notice a closed connection.
 */
export const answeredWithin = async (
  limit: Millis,
  question: Promise<unknown>,
): Promise<boolean> => {
  const answer = question.then(
    () => true,
    () => false,
  );
  const [answered] = await Promise.all([
    Promise.race([answer, pause(limit).then(() => false)]),
    pause(limit),
  ]);
  return answered;
};
