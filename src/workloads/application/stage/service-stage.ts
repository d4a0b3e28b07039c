/** What a run of a service needs beside its test bed, whichever way its holds are observed. */

import type { Stage } from '../../../run/stage.ts';

/** The stage without its trials, which the workload adds. */
export type ServiceStage = Omit<Stage, 'trialsOf'>;

export interface ServiceRun extends Disposable {
  /**
   * Waits until every instance is ready.
   * @param onStarted may be called earlier, when only waiting is left
   * @returns undefined if the test has no way to direct the instances
   */
  stage(onStarted: () => void): Promise<ServiceStage | undefined>;
  /**
   * If the instances have stopped working although work is left and no fault hinders them, this
   * writes that into the history.
   * @returns whether they have stopped
   */
  noteStandstill?(): Promise<boolean>;
}
