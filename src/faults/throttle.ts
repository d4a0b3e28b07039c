/**
 * The `throttle` fault limits servers to a share of one CPU. The kernel only throttles a process
 * that wants to run. So the proof makes the server do some work, and checks that it was throttled
 * meanwhile.
 */

import { z } from 'zod';
import { until } from '../model/deadline.ts';
import { UsageError } from '../model/errors.ts';
import { type Millis, nanosToMillis } from '../model/time.ts';
import type { Node } from '../servers/cluster.ts';
import { THROTTLE_PERIOD } from '../servers/runtime/runtime.ts';
import { defineFault, type FaultActions, type FaultContext, type Proof } from './fault.ts';
import { aimAtNodes, provedIfItRuns } from './node-fault.ts';
import { selector } from './target.ts';

const PROOF_LIMIT: Millis = 3_000;

const parameters = z.strictObject({
  kind: z.literal('throttle'),
  nodes: selector,
  share: z.number().min(0.01).max(0.9).describe('The share of one CPU that is left, such as 0.1.'),
});

/** If several faults throttle one node, the smallest share applies. */
const throttleNode = (
  node: Node,
  share: number,
  { cluster: { runtime }, clock, activeEffects }: FaultContext,
): FaultActions => {
  const { server } = node;
  if (!server.doWork || !server.cpuTime) {
    throw new UsageError(`throttle: ${node.name} does not tell how much it works`);
  }
  const doWork = server.doWork.bind(server);
  const cpuTime = server.cpuTime.bind(server);
  const cpu = `CPU of ${node.name}`;
  const effect = activeEffects.add(cpu, share, (shares) =>
    runtime.throttle(node.name, Math.min(1, ...shares)),
  );
  /**
   * Makes the node work. `took` is the elapsed time, which grows on a loaded machine. `used` is the
   * CPU time, which stays the same.
   */
  const work = async (): Promise<{ readonly took: Millis; readonly used: Millis }> => {
    const began = clock.now();
    const before = await cpuTime();
    let used = 0;
    // The kernel grants the share anew in each period of 100 ms. A whole period of CPU time uses up
    // the share, at whichever point of a period the work begins.
    while (used < THROTTLE_PERIOD) {
      await doWork();
      used = (await cpuTime()) - before;
    }
    return { took: nanosToMillis(clock.now() - began), used };
  };
  /**
   * Repeats `attempt` until it gives a proof, or the time is up. Throttling shows only while the
   * node works.
   */
  const retryUntilProved = async (what: string, attempt: () => Promise<Proof>): Promise<Proof> => {
    let last: Proof = { proved: false, detail: `${node.name} did not end its work` };
    const proved = async (): Promise<Proof | undefined> => {
      last = await attempt();
      return last.proved ? last : undefined;
    };
    return until(PROOF_LIMIT, what, proved).catch(() => last);
  };
  let periodsBeforeFault = 0;
  return {
    async inject() {
      periodsBeforeFault = await runtime.throttled(node.name);
      await effect.inject();
    },
    /**
     * Two things must hold. The kernel has throttled the node, which load alone does not cause. And
     * the work took longer than its CPU time.
     */
    prove: () =>
      retryUntilProved('throttling', async () => {
        const { took, used } = await work();
        const periods = (await runtime.throttled(node.name)) - periodsBeforeFault;
        // The work must have got less of a CPU than halfway between `share` and all of it. For a
        // share of 0.1, `used` must be below 55 % of `took`.
        const wasSlowed = took * (1 + share) > 2 * used;
        return {
          proved: periods > 0 && wasSlowed,
          detail: `${node.name} was throttled in ${periods} periods; ${used.toFixed(0)} ms of work took ${took.toFixed(0)} ms`,
        };
      }),
    heal: effect.heal,
    async proveHealed(): Promise<Proof> {
      if (activeEffects.valuesFor(cpu).length > 0) {
        return { proved: true, detail: `other faults still hold ${node.name} back` };
      }
      return provedIfItRuns(node, () =>
        retryUntilProved('no throttling', async () => {
          const earlier = await runtime.throttled(node.name);
          const { took } = await work();
          const periods = (await runtime.throttled(node.name)) - earlier;
          return {
            proved: periods === 0,
            detail: `${node.name} was throttled in ${periods} periods during ${took.toFixed(0)} ms of work`,
          };
        }),
      );
    },
  };
};

export const throttle = defineFault({
  kind: 'throttle',
  sentence: 'Leave nodes a share of one CPU.',
  parameters,
  needs: () => ({ processes: true, keyServers: true, throttleCounts: true }),
  aim: ({ nodes, share }, context) =>
    aimAtNodes(
      context,
      nodes,
      (names) => `throttle ${names} to ${Math.round(share * 100)} %`,
      (node) => throttleNode(node, share, context),
    ),
});
