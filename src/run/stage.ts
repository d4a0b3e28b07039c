/**
 * A stage is a workload's contenders and lock as the nemesis should see them. For example, the
 * stage of an application lets the nemesis keep a holder in its critical section, although an
 * application has no gate at which it would wait.
 *
 * Every optional field replaces the run's own version, which suits contenders that take orders.
 */

import type { FailWork } from '../faults/fault.ts';
import type { ContenderControl } from '../testbed/contender-control.ts';
import type { Watch } from '../testbed/watch.ts';
import type { Detainer } from './nemesis/detention.ts';
import type { TrialRunner, TrialsOptions } from './nemesis/trial-runner.ts';

export interface Stage {
  /** The key that steps wait for, and aim at. */
  readonly key?: string;
  readonly contenders?: ContenderControl;
  /** The events that trigger steps. */
  readonly watch?: Watch;
  /** Keeps a holder in its critical section. */
  readonly detainer?: Detainer;
  /** Makes a holder's work fail, for the fault `fail-work`. */
  readonly failWork?: FailWork;
  /** Creates the player of the story's trials. It is called only if the story has any. */
  readonly trialsOf: (options: TrialsOptions) => TrialRunner;
  /** Is called when the contenders have been told to begin. */
  go?(): Promise<void>;
  /** Waits for work that the faults have delayed. It is called after the recovery. */
  settle?(): Promise<void>;
}
