/**
 * A pool of the Node.js processes in which contenders run. Starting such a process takes longer
 * than most of what it does, so the runs of one command reuse them. A process is kept only if it
 * reports that nothing is left of its last run.
 */

import { type ChildProcess, fork } from 'node:child_process';
import { appendFileSync, closeSync, openSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import type { InstanceAssignment } from '../model/custom-lock.ts';
import { markFor } from '../servers/runtime/owner.ts';
import { programOf } from '../servers/runtime/package-root.ts';
import { controlsFileVariable } from '../servers/runtime/preload.ts';
import { FAMILY_VARIABLE, newMark } from '../servers/runtime/process-family.ts';
import type { LogOrder } from './contender/protocol.ts';
import type { HostOptions } from './contender-host.ts';
import { nodeUnderGuard } from './drivers/under-guard.ts';

export interface NodeStart extends HostOptions {
  /** Environment variables beside `PATH`. */
  readonly environment: NodeJS.ProcessEnv;
  /** The guard, if the process is to run a module of the user. */
  readonly guard?: InstanceAssignment['guard'];
}

/** A process keeps its family mark between runs. */
const marks = new WeakMap<ChildProcess, string>();

export const markOf = (child: ChildProcess): string | undefined => marks.get(child);

/** @param entry the file in contender/ that the process runs */
export const startNode = (
  entry: 'main' | 'supervisor',
  { project, log, environment, controls, guard }: NodeStart,
): ChildProcess => {
  const file = programOf(`src/testbed/contender/${entry}`);
  const importAdjustableClock = [
    '--import',
    pathToFileURL(programOf('src/testbed/contender/clock-steps')).href,
  ];
  const { PATH, NODE_PATH } = process.env;
  const output = openSync(log, 'a');
  const mark = newMark();
  try {
    // `detached` gives it a process group: Ctrl-C then reaches only the conductor, and a fault
    // can signal the whole group. The argument only labels the process with its run, so that
    // leftovers can be found.
    const runLabel = markFor(project);
    const child = fork(file, [runLabel], {
      ...nodeUnderGuard(guard, controls === undefined ? [] : importAdjustableClock),
      detached: true,
      stdio: ['ignore', output, output, 'ipc'],
      // Node reads NODE_PATH only at its start, and the user's module may need it.
      env: {
        PATH,
        NODE_PATH,
        [FAMILY_VARIABLE]: mark,
        ...environment,
        ...(controls !== undefined && controlsFileVariable(controls)),
      },
    });
    marks.set(child, mark);
    return child;
  } finally {
    closeSync(output);
  }
};

export class NodeProcesses implements AsyncDisposable {
  /** Each waiting process, with the function that takes it out of the pool. */
  readonly #idle = new Map<ChildProcess, () => void>();

  /**
   * Returns a waiting process, or else a new one. The most recently used one has most of its code
   * compiled. A contender whose clock a fault will move (`controls`) needs a new process, which
   * replaces `Date` at its start. So does one that needs a guard.
   */
  take(start: NodeStart): ChildProcess {
    const mayReuse = start.controls === undefined && !start.guard;
    const latest = mayReuse ? [...this.#idle].at(-1) : undefined;
    if (!latest) return startNode('main', start);
    const [child, forget] = latest;
    forget();
    child.ref();
    appendFileSync(start.log, ''); // it may be read before the process has opened it
    child.send({ type: 'log', file: start.log } satisfies LogOrder, () => {});
    return child;
  }

  /** Removes a run's listeners from a process, and puts it into the pool. */
  giveBack(child: ChildProcess): void {
    for (const event of ['message', 'exit', 'close', 'error']) child.removeAllListeners(event);
    this.keep(child);
  }

  /** Puts a process into the pool, unless it has ended. Nobody else may listen to it any more. */
  keep(child: ChildProcess): void {
    if (child.exitCode !== null || child.signalCode !== null) return;
    const forget = (): void => {
      this.#idle.delete(child);
      child.off('exit', forget);
    };
    child.on('exit', forget);
    child.unref();
    this.#idle.set(child, forget);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const ends = [...this.#idle.keys()].map((child) => {
      child.ref();
      child.kill('SIGKILL');
      return new Promise((resolve) => child.once('exit', resolve));
    });
    await Promise.all(ends);
  }
}
