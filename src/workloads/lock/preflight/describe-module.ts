/**
 * Asks the user's lock module, as in `--lock ./lock.mjs`, which servers it is for, so that `--on`
 * can be left out. The module is loaded in a child process, where it cannot disturb the command.
 */

import { fork } from 'node:child_process';
import { UsageError } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';
import { programOf } from '../../../servers/runtime/package-root.ts';
import type { FromContender, ToContender } from '../../../testbed/contender/protocol.ts';

const LOAD_LIMIT: Millis = 20_000;

/**
 * @returns the module's `on`, if it exports one.
 * @throws UsageError saying why it cannot be loaded
 */
export const describeModule = async (
  file: string,
  env: NodeJS.ProcessEnv,
): Promise<readonly string[] | undefined> => {
  const program = programOf('src/testbed/contender/main');
  const child = fork(program, [], {
    execArgv: [],
    env,
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    timeout: LOAD_LIMIT,
    killSignal: 'SIGKILL',
  });
  const answer = await new Promise<FromContender | undefined>((resolve) => {
    child.once('message', (message: FromContender) => resolve(message));
    child.once('close', () => resolve(undefined));
    child.send({ type: 'describe', file } satisfies ToContender, () => {});
  });
  // So far, only the timeout of `fork` can have killed the child.
  const hasTimedOut = child.killed;
  child.kill('SIGKILL');
  if (answer?.type === 'described') return answer.on;
  if (hasTimedOut) {
    throw new UsageError(`${file} is still loading after ${LOAD_LIMIT / 1000} s`, {
      hint: 'Connect inside its function, not when it is imported.',
    });
  }
  throw new UsageError(answer?.type === 'failed' ? answer.message : `${file} cannot be loaded`);
};
