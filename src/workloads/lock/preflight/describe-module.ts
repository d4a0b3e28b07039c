/**
 * Asks the user's lock module, as in `--lock ./lock.mjs`, which servers it is for, so that `--on`
 * can be left out. The module is loaded in a child process, under a guard, as in a run.
 */

import { fork } from 'node:child_process';
import type { InstanceAssignment, Source } from '../../../model/custom-lock.ts';
import { within } from '../../../model/deadline.ts';
import { type BypassError, UsageError } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';
import { programOf } from '../../../servers/runtime/package-root.ts';
import type { ClusterPlan } from '../../../servers/runtime/plan.ts';
import { endFamily, FAMILY_VARIABLE, newMark } from '../../../servers/runtime/process-family.ts';
import { newProject } from '../../../testbed/choose-mode.ts';
import type { FromContender, ToContender } from '../../../testbed/contender/protocol.ts';
import { nodeUnderGuard } from '../../../testbed/drivers/under-guard.ts';
import { environmentOfPrograms } from '../../../testbed/environment.ts';
import type { CommandGuard } from '../../../testbed/guard/command-guard.ts';
import { RunGuard } from '../../../testbed/guard/run-guard.ts';

const LOAD_LIMIT: Millis = 20_000;

const NO_SERVERS: ClusterPlan = {
  namespaces: [],
  nodes: [],
  externalNodes: [],
  outages: false,
  settings: {},
  file: '',
};

type Variables = Readonly<Record<string, string>>;

const askModule = async (
  file: string,
  environment: Variables,
  guard: InstanceAssignment['guard'],
  signal: AbortSignal,
): Promise<readonly string[] | undefined> => {
  const mark = newMark();
  const child = fork(programOf('src/testbed/contender/main'), [], {
    ...nodeUnderGuard(guard, []),
    env: { ...environmentOfPrograms(environment), [FAMILY_VARIABLE]: mark },
    detached: true,
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
  });
  using _ = { [Symbol.dispose]: () => endFamily({ mark, group: child.pid }) };
  const answered = new Promise<FromContender | undefined>((resolve, reject) => {
    child.once('message', (message: FromContender) => resolve(message));
    child.once('close', () => resolve(undefined)).once('error', reject);
    child.send({ type: 'describe', file } satisfies ToContender, () => {});
  });
  const tooLate = () =>
    new UsageError(`${file} is still loading after ${LOAD_LIMIT / 1000} s`, {
      hint: 'Connect inside its function, not when it is imported.',
    });
  const answer = await within(LOAD_LIMIT, tooLate, answered, signal);
  if (answer?.type === 'described') return answer.on;
  throw new UsageError(answer?.type === 'failed' ? answer.message : `${file} cannot be loaded`);
};

/**
 * @returns the module's `on`, if it exports one.
 * @throws UsageError saying why it cannot be loaded
 */
export const describeModule = async (
  source: Extract<Source, { kind: 'module' }>,
  environment: Variables,
  { commandGuard, signal }: { readonly commandGuard: CommandGuard; readonly signal: AbortSignal },
): Promise<readonly string[] | undefined> => {
  // A refusal counts only if the module then fails. In a run, a variable such as REDIS_URL may lead
  // the same code to a server of the test.
  let refusal: BypassError | undefined;
  await using guard = await RunGuard.open({
    program: { source, on: 'other', environment, lockName: '' },
    plan: NO_SERVERS,
    project: newProject(),
    commandGuard,
    onRefusal: (error) => {
      refusal = error;
    },
  });
  return await askModule(source.file, environment, guard.command, signal).catch((error) => {
    throw refusal ?? error;
  });
};
