import { succeeds } from '../model/deadline.ts';
import { InfrastructureError } from '../model/errors.ts';
import type { Millis } from '../model/time.ts';
import type { Node } from './cluster.ts';
import type { Runtime } from './runtime/runtime.ts';

/** A server of a stack may first create its data folder, which takes MySQL a long time. */
export const STACK_READY_LIMIT: Millis = 100_000;
/** While we wait for a server's first answer, we check this often whether it has exited. */
const EXIT_CHECK_INTERVAL: Millis = 1_000;

/**
 * Waits until a started server answers.
 * @throws InfrastructureError with the last line of its log: after `limit`, or within a second if
 *   the server has exited
 */
export const waitForAnswer = async (
  { name, server }: Node,
  runtime: Runtime,
  limit: Millis,
  signal: AbortSignal,
): Promise<void> => {
  for (let waited = 0; waited < limit; waited += EXIT_CHECK_INTERVAL) {
    const answers = await succeeds(server.answered(EXIT_CHECK_INTERVAL, signal));
    signal.throwIfAborted();
    if (answers) return;
    if ((await runtime.state(name)) === 'exited') break;
  }
  const log = (await runtime.logs()).get(name)?.trimEnd().split('\n').at(-1);
  throw new InfrastructureError(
    `${name} does not answer; the last line of its log: ${log ?? 'none'}`,
  );
};
