/**
 * What the test beds of one command share: the processes of contenders, since to start Node takes longer than most of what they do, and slots to
 * start. A process stays only if it reports that nothing is left of its run. Programs and modules of the user never outlive their run.
 */

import type { ChildProcess } from 'node:child_process';
import { SetupDump } from './setup-dump.ts';
import { Slots } from './slots.ts';

export class TestbedPool implements AsyncDisposable {
  readonly #idle = new Map<ChildProcess, () => void>();
  /** Starting needs the processors, and a run that has started mostly waits. */
  readonly testbedStarts: Slots;
  /** More programs at once would be ready no sooner, and would delay every answer in the runs under way. */
  readonly programStarts: Slots;
  readonly setupDump = new SetupDump();

  constructor(processors: number) {
    this.testbedStarts = new Slots(processors);
    this.programStarts = new Slots(processors + 1);
  }

  /** A contender's process that waits for a run, if there is one. The latest has most of its code compiled. */
  take(): ChildProcess | undefined {
    const latest = [...this.#idle].at(-1);
    if (!latest) return undefined;
    const [child, forget] = latest;
    forget();
    child.ref();
    return child;
  }

  /** Nobody else may listen to it any more. A process that has ended is not kept. */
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
    const ended = [...this.#idle.keys()].map((child) => new Promise((resolve) => child.once('exit', resolve)));
    for (let child = this.take(); child; child = this.take()) child.kill('SIGKILL');
    await Promise.all(ended);
  }
}
