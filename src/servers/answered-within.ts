/**
 * Tells whether a server answered a request in time. Probes (the connections with which the test
 * checks that a network fault works) use it on a request that they send over the faulty link.
 */
import { pause } from '../model/deadline.ts';
import type { Millis } from '../model/time.ts';

/**
 * Resolves with true if `request` succeeds within `limit`. It always waits the whole `limit`, even
 * if the request fails at once, because the server needs that time to notice a closed connection.
 */
export const answeredWithin = async (
  limit: Millis,
  request: Promise<unknown>,
): Promise<boolean> => {
  const answer = request.then(
    () => true,
    () => false,
  );
  const [answered] = await Promise.all([
    Promise.race([answer, pause(limit).then(() => false)]),
    pause(limit),
  ]);
  return answered;
};
