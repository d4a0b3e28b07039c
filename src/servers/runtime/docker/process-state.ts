/**
 * Finds out from the Docker engine whether a container's server is running, stopped (paused by a
 * signal or by the engine), exited or absent.
 */

import type { Container } from 'dockerode';
import { until } from '../../../model/deadline.ts';
import { InfrastructureError, messageOf } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';
import type { ProcessState } from '../runtime.ts';
import { call, inspect, statusOf } from './call.ts';

const FREEZE_LIMIT: Millis = 5_000;

/**
 * Pauses a container as `docker pause` does, through the kernel's cgroup freezer. With cgroups v1
 * that may fail on a busy machine (runc #4388), so we retry.
 */
export const freeze = (name: string, container: Container): Promise<true> =>
  until(FREEZE_LIMIT, `${name} freezing`, async () => {
    try {
      await call(`stopping ${name}`, (abortSignal) => container.pause({ abortSignal }));
      return true;
    } catch (error) {
      if (messageOf(error).includes('unable to freeze')) return undefined;
      throw error;
    }
  });

/**
 * The state as `inspect` reports it, in which a process that SIGSTOP has stopped still counts as
 * running.
 */
const containerState = async (container: Container, name: string): Promise<ProcessState> => {
  try {
    const { State } = await inspect(name, container);
    if (State.Paused) return 'stopped';
    return State.Running ? 'running' : 'exited';
  } catch (error) {
    if (error instanceof Error && statusOf(error.cause ?? {}) === 404) return 'absent';
    throw error;
  }
};

/**
 * The state letters of all processes in the container, where `T` means stopped. `inspect` does not
 * show SIGSTOP, but `top` does. It runs `ps` on the engine's machine, so it also works with a
 * remote engine. `psColumns` is this engine's way to ask for the id and the state.
 */
const statesOf = async (
  container: Container,
  name: string,
  psColumns: string,
): Promise<string[]> => {
  const what = `looking at the processes of ${name}`;
  const { Processes } = await call(what, (abortSignal) =>
    container.top({ ps_args: psColumns, abortSignal }),
  );
  if (!Processes) throw new InfrastructureError(`Docker, ${what}: there are none`);
  return (Processes as [string, string][]).map(([, stat]) => stat);
};

/**
 * Whether the container has more than one process. That matters because a signal from the engine
 * reaches only the first.
 * @throws InfrastructureError
 */
export const hasSeveralProcesses = async (
  container: Container,
  name: string,
  psColumns: string,
): Promise<boolean> => (await statesOf(container, name, psColumns)).length > 1;

/**
 * The server counts as stopped only if all its processes are.
 * @throws InfrastructureError
 */
export const processState = async (
  container: Container,
  name: string,
  psColumns: string,
): Promise<ProcessState> => {
  const state = await containerState(container, name);
  if (state !== 'running') return state;
  try {
    return (await statesOf(container, name, psColumns)).every((stat) => stat.startsWith('T'))
      ? 'stopped'
      : 'running';
  } catch (error) {
    // The container may have ended between the two calls.
    const laterState = await containerState(container, name);
    if (laterState === 'running') throw error;
    return laterState;
  }
};
