/** The state of a container's process, as the engine reports it. */
import type { Container } from 'dockerode';
import { InfrastructureError } from '../../../model/errors.ts';
import type { ProcessState } from '../runtime.ts';
import { call, statusOf } from './call.ts';

const inspect = async (container: Container, name: string): Promise<ProcessState> => {
  try {
    const { State } = await call(`looking at ${name}`, (abortSignal) =>
      container.inspect({ abortSignal }),
    );
    if (State.Paused) return 'stopped';
    return State.Running ? 'running' : 'exited';
  } catch (error) {
    if (error instanceof Error && statusOf(error.cause ?? {}) === 404) return 'absent';
    throw error;
  }
};

/**
 * `inspect` does not show SIGSTOP, but `top` does. It runs `ps` on the engine's machine, so it also
 * works remotely.
 */
const statesOf = async (container: Container, name: string, columns: string): Promise<string[]> => {
  const what = `looking at the processes of ${name}`;
  const { Processes } = await call(what, (abortSignal) =>
    container.top({ ps_args: columns, abortSignal }),
  );
  if (!Processes) throw new InfrastructureError(`Docker, ${what}: there are none`);
  return (Processes as [string, string][]).map(([, stat]) => stat);
};

/**
 * Signals reach only the first process of a container. `columns`: see `psColumns`.
 * @throws InfrastructureError
 */
export const hasSeveralProcesses = async (
  container: Container,
  name: string,
  columns: string,
): Promise<boolean> => (await statesOf(container, name, columns)).length > 1;

/**
 * `columns`: see `psColumns`.
 * @throws InfrastructureError
 */
export const processState = async (
  container: Container,
  name: string,
  columns: string,
): Promise<ProcessState> => {
  const state = await inspect(container, name);
  if (state !== 'running') return state;
  try {
    return (await statesOf(container, name, columns)).every((stat) => stat.startsWith('T'))
      ? 'stopped'
      : 'running';
  } catch (error) {
    // It may have ended between the two calls.
    const now = await inspect(container, name);
    if (now === 'running') throw error;
    return now;
  }
};
