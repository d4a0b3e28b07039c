/** What the parts of one `test` command share, beside the context that every command has. */

import type { CommandContext } from '../run/run-context.ts';
import type { Scheduler } from '../scheduling/scheduler.ts';
import type { StartTurns } from '../scheduling/start-turns.ts';
import type { TestDisplay } from './test-display.ts';
import type { TestPhases } from './test-phases.ts';
import type { TestRecord } from './test-record.ts';

export interface TestContext {
  readonly context: CommandContext;
  /**
   * Limits how many runs go on at once. Every run that may overlap with another goes through it.
   */
  readonly scheduler: Scheduler;
  readonly startTurns: StartTurns;
  readonly record: TestRecord;
  readonly display: TestDisplay;
  readonly phases: TestPhases;
}
