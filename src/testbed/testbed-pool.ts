/**
 * What all runs of one command share, to save time: our Node.js processes, limits on how much
 * starts at once, and the dump of a slow `--setup`. Each run has a test bed of its own, with fresh
 * servers. Programs and modules of the user never outlive their run.
 */

import type { Millis } from '../model/time.ts';
import { CommandSupport } from '../servers/kinds/redis/command-support.ts';
import { CommandGuard } from './guard/command-guard.ts';
import { NodeProcesses } from './node-processes.ts';
import { SetupDump } from './setup-dump.ts';
import { Slots } from './slots.ts';
import { Supervisors } from './supervisor.ts';

export class TestbedPool implements AsyncDisposable {
  readonly contenders = new NodeProcesses();
  readonly supervisors = new Supervisors();
  /**
   * Limits how many test beds start at once. A start needs a CPU most of the time, while a run that
   * has started mostly waits.
   */
  readonly testbedStarts: Slots;
  /**
   * Limits how many programs start at once. More would be ready no sooner, and would slow down the
   * runs under way.
   */
  readonly programStarts: Slots;
  readonly commandSupport = new CommandSupport();
  readonly setupDump: SetupDump;
  readonly commandGuard: CommandGuard;
  /** For how long the machine has held the preflight up at most. Later runs choose their lease by it. */
  preflightStall: Millis = 0;

  constructor(processors: number, commandGuard = new CommandGuard(), setupDump = new SetupDump()) {
    this.setupDump = setupDump;
    this.commandGuard = commandGuard;
    this.testbedStarts = new Slots(processors + 1);
    this.programStarts = new Slots(processors + 1);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(
      [this.contenders, this.supervisors].map((processes) => processes[Symbol.asyncDispose]()),
    );
  }
}
