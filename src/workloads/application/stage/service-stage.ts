/**
 * The interface between an application's workload and the code that prepares one of its runs
 * (service-run.ts). A "service" is a program that is tested as it is. Its "stage" is what a
 * scenario's steps use to act on its instances, for example to keep one in its critical section.
 * See src/run/stage.ts.
 */

import type { Stage } from '../../../run/stage.ts';

/**
 * A stage without `trialsOf`, which runs the steps that inject a fault at one single request.
 * application-workload.ts adds that.
 */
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
