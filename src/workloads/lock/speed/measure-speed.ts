/**
 * Measures how quickly one instance gets a free lock. The instance talks to its servers directly,
 * because the proxy and Toxiproxy would make each query several times slower.
 */

import { InfrastructureError } from '../../../model/errors.ts';
import type { LockSpeed } from '../../../model/lock.ts';
import type { Millis } from '../../../model/time.ts';
import { type ExecuteOptions, execute } from '../../../run/conductor/execute.ts';
import type { RunPlan } from '../../../run/planning/plan-run.ts';
import type { Workload } from '../../../run/workload.ts';
import { removeRun } from '../../../testbed/privacy/private-folders.ts';
import type { Testbed } from '../../../testbed/testbed.ts';

/** A client is several times slower until its runtime has compiled it. */
const WARM_UP: Millis = 1_000;
const MEASUREMENT: Millis = 1_500;

const timeOn = async ({ cluster, contenders }: Testbed, roundTrip: Millis): Promise<LockSpeed> => {
  const attributes = { latency: roundTrip, jitter: 0 };
  for (const link of cluster.links.filter(({ ofContenders }) => ofContenders && roundTrip > 0)) {
    await link.add({ name: 'round-trip', type: 'latency', direction: 'downstream', attributes });
  }
  await contenders.timeLock('c1', WARM_UP);
  return await contenders.timeLock('c1', MEASUREMENT);
};

/**
 * Nothing else should run meanwhile.
 * @param plan supplies the servers and the instance. Its steps are not played.
 * @param roundTrip is added to each reply of a server
 * @throws InfrastructureError if the servers or the instance do not work
 */
export const measureSpeed = async (
  plan: RunPlan,
  roundTrip: Millis,
  options: ExecuteOptions,
): Promise<LockSpeed> => {
  let speed: LockSpeed | undefined;
  const workload: Workload = {
    ...plan.workload,
    hasDirectLinks: roundTrip === 0,
    bypassesProxy: true,
    open: async (context) => ({
      ...(await plan.workload.open(context)),
      async stage() {
        speed = await timeOn(context.bed, roundTrip);
        return undefined;
      },
    }),
  };
  const { folder, failure } = await execute(
    { ...plan, workload },
    { ...options, onBegin: (run) => run.skipJudging() },
  );
  options.signal.throwIfAborted();
  if (!speed) {
    throw new InfrastructureError(`${workload.name}: ${failure}`, {
      hint: `Its logs are in ${folder}.`,
    });
  }
  removeRun(folder);
  return speed;
};
