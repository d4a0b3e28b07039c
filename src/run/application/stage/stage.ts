/** What the nemesis works with in a run of a service. */

import type { ContenderControl } from '../../faults/contender-control.ts';
import type { FailWork } from '../../faults/fault.ts';
import type { Detainer } from '../../nemesis/detention.ts';
import type { TrialRunner, TrialsOptions } from '../../nemesis/trial/trials.ts';
import type { Watch } from '../../nemesis/watch.ts';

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
  /** Resolves when every copy is ready. Undefined if the test cannot direct them. `onStarted` may be called earlier, when only waiting is left. */
  stage(onStarted: () => void): Promise<Stage | undefined>;
  /** Records it if the copies have stopped with work left, and without a fault. @returns whether they have */
  noteStandstill?(): Promise<boolean>;
}
