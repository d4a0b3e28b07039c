/**
 * What the test beds of one command share: Node.js processes, and slots to start. Programs and
 * modules of the user never outlive their run.
 */

import { NodeProcesses } from './node-processes.ts';
import { SetupDump } from './setup-dump.ts';
import { Slots } from './slots.ts';

export class TestbedPool implements AsyncDisposable {
  readonly contenders = new NodeProcesses('main');
  readonly supervisors = new NodeProcesses('supervisor');
  /**
   * Starting needs the processors, though a start waits now and then. A run that has started mostly
   * waits.
   */
  readonly testbedStarts: Slots;
  /**
   * More programs at once would be ready no sooner, and would delay every answer in the runs under
   * way.
   */
  readonly programStarts: Slots;
  readonly setupDump = new SetupDump();

  constructor(processors: number) {
    this.testbedStarts = new Slots(processors + 1);
    this.programStarts = new Slots(processors + 1);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(
      [this.contenders, this.supervisors].map((processes) => processes[Symbol.asyncDispose]()),
    );
  }
}
