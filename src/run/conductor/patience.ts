/**
 * Checks that servers still answer, without mistaking a busy machine for a failure. A server that
 * is slow, but whose process still runs, gets a second and longer chance.
 */

import type { Millis } from '../../model/time.ts';
import type { ClusterPlan } from '../../servers/runtime/plan.ts';
import type { Runtime } from '../../servers/runtime/runtime.ts';

const BUSY_MACHINE_LIMIT: Millis = 30_000;

/**
 * Checks within `limit`. If that fails although all of these servers run, it checks again with a
 * longer limit.
 * @throws the error of the last check
 */
export const checkPatiently = async (
  check: (limit: Millis) => Promise<void>,
  limit: Millis,
  runtime: Pick<Runtime, 'state'>,
  servers: readonly string[],
): Promise<void> => {
  try {
    await check(limit);
  } catch (cause) {
    const states = await Promise.all(
      servers.map((name) => runtime.state(name).catch(() => 'unknown')),
    );
    if (states.some((state) => state !== 'running')) throw cause;
    await check(BUSY_MACHINE_LIMIT);
  }
};

export const harnessOf = ({ namespaces }: ClusterPlan): string[] => [
  'ledger',
  ...namespaces.flatMap(({ toxiproxy }) => toxiproxy?.name ?? []),
];

export const serversOf = (plan: ClusterPlan): string[] => [
  ...new Set([...harnessOf(plan), ...plan.nodes.map(({ name }) => name)]),
];
