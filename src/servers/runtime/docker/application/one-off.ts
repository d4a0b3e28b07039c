/** Runs a command to its end in a container, with its input, its output and its exit code. */

import type { Container } from 'dockerode';
import { until, within } from '../../../../model/deadline.ts';
import { LONGEST_TIMER, type Millis } from '../../../../model/time.ts';
import type { CommandContext, ServiceCommand } from '../../application.ts';
import { call, callUnlessGone } from '../call.ts';
import { attach, followOutput } from './attach.ts';
import type { EngineAccess } from './engine-access.ts';

/** The engine knows the exit code of an `exec` a moment after its output has ended. */
const EXIT_CODE_LIMIT: Millis = 10_000;

type Streams = Pick<CommandContext, 'onOutput' | 'signal'> & Partial<Pick<CommandContext, 'stdin'>>;

export const exitCodeOf = async (container: Container, name: string): Promise<number> => {
  const { StatusCode } = await call(`waiting for ${name}`, () => container.wait(), LONGEST_TIMER);
  return StatusCode;
};

/** Starts a new container, and removes it when it has ended or the signal aborts. */
export const runToEnd = async (
  engine: EngineAccess,
  name: string,
  container: Container,
  { stdin, onOutput, signal }: Streams,
): Promise<number> => {
  try {
    const stream = await attach(container, name, stdin !== undefined);
    const printed = followOutput(container, stream, onOutput);
    await engine.start(name, container);
    stdin?.pipe(stream);
    await within(LONGEST_TIMER, name, printed, signal);
    return await exitCodeOf(container, name);
  } finally {
    // Nothing needs to wait for this. If it fails, the end of the run removes the container.
    callUnlessGone(`removing ${name}`, (abortSignal) =>
      container.remove({ force: true, v: true, abortSignal }),
    ).catch(() => {});
  }
};

/** Runs a command in a container that is running, as `docker exec` does. */
export const runInside = async (
  container: Container,
  { service, words, variables, user, workdir }: ServiceCommand,
  { stdin, onOutput, signal }: CommandContext,
): Promise<number> => {
  const what = `running a command in ${service}`;
  const exec = await call(what, (abortSignal) =>
    container.exec({
      Cmd: [...words],
      Env: Object.entries(variables).map(([name, value]) => `${name}=${value}`),
      ...(user !== undefined && { User: user }),
      ...(workdir !== undefined && { WorkingDir: workdir }),
      AttachStdin: true,
      AttachStdout: true,
      AttachStderr: true,
      abortSignal,
    }),
  );
  const stream = await call(what, () => exec.start({ hijack: true, stdin: true }));
  stdin.pipe(stream);
  await within(LONGEST_TIMER, what, followOutput(container, stream, onOutput), signal).finally(() =>
    stream.destroy(),
  );
  return until(EXIT_CODE_LIMIT, what, async () => {
    const { Running, ExitCode } = await call(what, (abortSignal) => exec.inspect({ abortSignal }));
    return Running ? undefined : (ExitCode ?? undefined);
  });
};
