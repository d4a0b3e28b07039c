/**
 * Follows the JSON lines by which the engine reports a long task. Errors come in these lines too,
 * with status 200.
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
 * @throws InfrastructureError with the error in the stream, after `silence` without a line, or when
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
