/**
 * Waits for a long task of the Docker engine, such as pulling an image. The engine answers such a
 * request at once with status 200, and then streams lines of JSON with its progress. A failure is
 * reported only in those lines, so they must be read to the end.
 */
import type { Readable } from 'node:stream';
import { within } from '../../../model/deadline.ts';
import { InfrastructureError, messageOf } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';

async function* linesOf(stream: Readable): AsyncGenerator<string> {
  let rest = '';
  stream.setEncoding('utf8');
  for await (const chunk of stream) {
    const lines = (rest + String(chunk)).split('\n');
    rest = lines.pop() ?? '';
    yield* lines.filter((line) => line.trim() !== '');
  }
  if (rest.trim() !== '') yield rest;
}

/**
 * Resolves when the task is done. The call that began it resolves long before (apocas/dockerode
 * #647).
 * @param silence How long to wait for the next line.
 * @throws InfrastructureError with the error in the stream, after too long a silence, or when
 *   `signal` aborts
 */
export const followToEnd = async (
  what: string,
  stream: Readable,
  silence: Millis,
  signal?: AbortSignal,
): Promise<void> => {
  const lines = linesOf(stream);
  try {
    for (;;) {
      const { value, done } = await within(silence, `Docker, ${what}`, lines.next(), signal);
      if (done) return;
      // Older engines fill both fields, the newest only `errorDetail`.
      const { error, errorDetail } = JSON.parse(value) as {
        error?: string;
        errorDetail?: { message?: string };
      };
      if (error !== undefined || errorDetail) {
        throw new InfrastructureError(
          `Docker, ${what}: ${errorDetail?.message ?? error ?? 'it failed'}`,
        );
      }
    }
  } catch (cause) {
    if (cause instanceof InfrastructureError) throw cause;
    throw new InfrastructureError(`Docker, ${what}: ${messageOf(cause)}`, { cause });
  } finally {
    stream.destroy();
  }
};
