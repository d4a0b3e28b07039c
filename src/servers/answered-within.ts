/** Tells whether a server has answered a probe's query in time. */
import { pause, succeeds } from '../model/deadline.ts';
import type { Millis } from '../model/time.ts';

/**
 * Resolves with true if `query` succeeds within `limit`. It always waits the whole `limit`, even if
 * the query fails at once, because the server needs that time to notice a closed connection.
 */
export const answeredWithin = async (limit: Millis, query: Promise<unknown>): Promise<boolean> => {
  const answer = succeeds(query);
  const [answered] = await Promise.all([
    Promise.race([answer, pause(limit).then(() => false)]),
    pause(limit),
  ]);
  return answered;
};
