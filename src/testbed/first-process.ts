/**
 * The *first process* of an instance is the one that the user's command or image has started. A
 * deploy sends SIGTERM only to that process, which must pass it on to any others.
 */

import { readFileSync, readlinkSync } from 'node:fs';
import type { InstanceContainer } from '../servers/runtime/application.ts';
import { hasSignalIn } from '../servers/runtime/proc-stat.ts';
import { kill, processTable } from '../servers/runtime/process-table.ts';

export interface FirstProcess {
  /** Such as `process 4711`. */
  readonly name: string;
  /**
   * Why SIGTERM would not reach the application, as a clause. Undefined if it would, or if the
   * system does not tell. Some programs show that they ignore the signal only when they get it.
   * `mayEnd` allows sending it to find out, and is meant for an idle instance.
   */
  whyDeaf(options?: { readonly mayEnd?: boolean }): Promise<string | undefined>;
  /** What the user should change if SIGTERM does not reach the application, as a sentence. */
  readonly remedy: string;
  /** Sends SIGTERM, or the stop signal that a container names. */
  terminate(): Promise<void>;
  hasExited(): Promise<boolean>;
}

/**
 * Detects a shell that would not pass SIGTERM on to the program that it has started.
 * @returns the name of the shell, if this process is one and has no handler for SIGTERM
 */
const deafShellAt = (pid: number): string | undefined => {
  try {
    const status = readFileSync(`/proc/${pid}/status`, 'utf8');
    if (hasSignalIn(status, 'SigCgt', 'SIGTERM')) return undefined;
    return /\/((?:ba|da|a|k|z)?sh)$/.exec(readlinkSync(`/proc/${pid}/exe`))?.[1];
  } catch {
    return undefined; // it has ended, or there is no /proc
  }
};

export const localProcess = (pid: number): FirstProcess => ({
  name: `process ${pid}`,
  async whyDeaf() {
    const shell = deafShellAt(pid);
    return shell && `the shell ${shell} swallows SIGTERM`;
  },
  remedy: "Start it with exec: sh -c 'exec ./worker'.",
  terminate: async () => kill(pid, 'SIGTERM'),
  // A process that is gone has no start time.
  hasExited: async () => processTable.startOf(pid) === undefined,
});

/** The first process of a container that runs now. */
export const containerProcess = (container: InstanceContainer): FirstProcess => {
  const startsSoFar = container.starts;
  return {
    name: "its container's first process",
    whyDeaf: ({ mayEnd = false } = {}) => container.whyDeaf(mayEnd),
    remedy:
      'Handle the signal in the application, and let a script start it with exec. `init: true` in the compose file makes it exit at once.',
    terminate: () => container.terminate(),
    // If the container has been started again, its first process is another one.
    hasExited: async () => container.state === 'ended' || container.starts !== startsSoFar,
  };
};
