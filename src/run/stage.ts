/** What the nemesis works with in a run of a service. */

import type { FailWork } from '../faults/fault.ts';
import type { ContenderControl } from '../testbed/contender-control.ts';
import type { Watch } from '../testbed/watch.ts';
import type { TrialRunner, TrialsOptions } from '../workloads/lock/trials/trials.ts';
import type { Detainer } from './nemesis/detention.ts';

/** The lock and its contenders, as the nemesis is to see them. */
export interface Stage {
  readonly key: string;
  readonly contenders: ContenderControl;
  readonly watch: Watch;
  readonly detainer?: Detainer;
  readonly failWork?: FailWork;
  /** Call it after the recovery, while the copies still work. */
  settle?(isTrial: boolean): Promise<void>;
  readonly trialsOf?: (options: TrialsOptions) => TrialRunner;
  /** Call it when the contenders begin. */
  go(): Promise<void>;
}

export interface ServiceRun extends Disposable {
  /**
   * Resolves when every copy is ready. Undefined if the test cannot direct them. `onStarted` may be
   * called earlier, when only waiting is left.
   */
  stage(onStarted: () => void): Promise<Stage | undefined>;
  /**
   * Records it if the copies have stopped with work left, and without a fault.
   * @returns whether they have
   */
  noteStandstill?(): Promise<boolean>;
}
