/** Polls a server until it answers, for example after a start or a restart. */
import { abortedAfter, pause } from '../model/deadline.ts';
import { InfrastructureError } from '../model/errors.ts';
import type { Millis } from '../model/time.ts';

/**
 * The pause between tries grows, since a JVM takes seconds to start, and the tries slow it down.
 */
const FIRST_PAUSE: Millis = 20;
const LONGEST_PAUSE: Millis = 100;
/** How long to wait for the answer to a single health check. A busy machine may take that long. */
export const PROBE_TIMEOUT: Millis = 2_000;

/**
 * @param name the server's name, for the error message
 * @param rest waits between two tries. Default: a short pause.
 * @throws InfrastructureError after `limit`, or the signal's reason
 */
export const untilAnswered = async (
  name: string,
  server: { answers(limit: Millis, signal: AbortSignal): Promise<boolean> },
  limit: Millis,
  signal?: AbortSignal,
  rest?: (signal: AbortSignal) => Promise<void>,
): Promise<void> => {
  const deadline = abortedAfter(limit, signal);
  let nextPause = FIRST_PAUSE;
  // Each try may use the whole limit: on a busy machine one answer may take long.
  while (!(await server.answers(limit, deadline))) {
    signal?.throwIfAborted();
    if (deadline.aborted) {
      throw new InfrastructureError(`${name} does not answer within ${limit} ms`);
    }
    await (rest?.(deadline) ?? pause(nextPause, deadline)).catch(() => {});
    nextPause = Math.min(1.1 * nextPause, LONGEST_PAUSE);
  }
};
