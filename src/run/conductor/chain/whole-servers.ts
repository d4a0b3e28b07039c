/** Makes the servers whole again between two laps, so that one failover does not soften the next. */

import { until } from '../../../model/deadline.ts';
import { messageOf } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';
import type { Cluster } from '../../../servers/cluster.ts';
import { SUCCESSION_INTERVAL } from '../../../servers/server.ts';
import { unlessLate } from '../../../testbed/unless-late.ts';
import type { Lap, StoryContext } from '../story-context.ts';

/** Sentinel takes about ten seconds to make a returning primary a replica. */
const REJOIN_LIMIT: Millis = 30_000;

const successionsOf = (cluster: Cluster) =>
  (cluster.shards ?? [cluster]).flatMap(({ succession }) => succession ?? []);

/**
 * @param previous the lap before, whose faults are healed
 * @returns why they are not whole, as a clause. Undefined if they are.
 */
export const makeServersWhole = async (
  { cluster, proxy, story, signal, progress }: StoryContext,
  previous: Lap['earlier'][number],
): Promise<string | undefined> => {
  progress('restoring the servers for the next failover');
  const { formerPrimaries } = previous.record.servers;
  const successions = successionsOf(previous.cluster);
  for (const node of formerPrimaries) {
    const failure = await previous.cluster.succession?.reinstate?.().catch(messageOf);
    signal.throwIfAborted();
    if (failure) return `${node} did not become a replica (${failure})`;
    const follows = async (): Promise<true | undefined> =>
      (await Promise.all(successions.map((one) => one.follows(node)))).includes(true) || undefined;
    const rejoining = until(REJOIN_LIMIT, node, follows, signal, SUCCESSION_INTERVAL);
    if (!(await unlessLate(rejoining, false, signal))) return `${node} did not become a replica`;
    // A replica that has never been the primary has no scripts, and no client is connected to it.
    await cluster.node(node).server.forgetScripts?.();
  }
  if (formerPrimaries.length > 0) {
    await proxy.switchConnections(formerPrimaries, 'closed');
    await proxy.switchConnections(formerPrimaries, 'open');
  }
  for (const succession of successionsOf(cluster))
    succession.promoteAfter?.(story.servers?.promoteAfter);
  return undefined;
};
