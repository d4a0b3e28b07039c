/** The interface between an application's workload and the code that prepares one of its runs. */

import type { Stage } from '../../../run/stage.ts';

/** application-workload.ts adds `trialsOf`. */
export type ServiceStage = Omit<Stage, 'trialsOf'>;

export interface ServiceRun extends Disposable {
  /**
   * Waits until every instance is ready.
   * @param onStarted may be called before this resolves: when the instances have started, and only
   *   the wait for their first work is left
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
