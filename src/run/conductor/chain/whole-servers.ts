/** Makes the servers whole again between two laps, so that one failover does not soften the next. */

import type { FailoverRecord } from '../../../history/failover/failover-record.ts';
import { until } from '../../../model/deadline.ts';
import { messageOf } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';
import type { Cluster } from '../../../servers/cluster.ts';
import { SUCCESSION_INTERVAL } from '../../../servers/server.ts';
import { unlessLate } from '../../../testbed/unless-late.ts';
import type { StoryContext } from '../story-context.ts';

/** Sentinel takes about ten seconds to make a returning primary a replica. */
const REJOIN_LIMIT: Millis = 30_000;

const successionsOf = (cluster: Cluster) =>
  (cluster.shards ?? [cluster]).flatMap(({ succession }) => succession ?? []);

/**
 * Call it when the faults of the lap are healed.
 * @returns false if a former primary has not become a replica
 */
export const makeServersWhole = async (
  { cluster: allServers, proxy, story, signal, progress }: StoryContext,
  { servers: { formerPrimaries } }: FailoverRecord,
): Promise<boolean> => {
  progress('restoring the servers for the next failover');
  const cluster = allServers.server(story.recovery.server);
  const successions = successionsOf(cluster);
  for (const node of formerPrimaries) {
    const failure = await cluster.succession?.reinstate?.().catch(messageOf);
    signal.throwIfAborted();
    if (failure) return false;
    const follows = async (): Promise<true | undefined> =>
      (await Promise.all(successions.map((one) => one.follows(node)))).includes(true) || undefined;
    const rejoining = until(REJOIN_LIMIT, node, follows, signal, SUCCESSION_INTERVAL);
    if (!(await unlessLate(rejoining, false, signal))) return false;
    // A replica that has never been the primary has no scripts, and no client is connected to it.
    await cluster.node(node).server.forgetScripts?.();
  }
  if (formerPrimaries.length > 0) {
    await proxy.switchConnections(formerPrimaries, 'closed');
    await proxy.switchConnections(formerPrimaries, 'open');
  }
  return true;
};

/** Gives the provider the patience that this lap's kind of failover needs. */
export const setPatienceOfProvider = ({ cluster, story }: StoryContext): void => {
  for (const succession of successionsOf(cluster))
    succession.promoteAfter?.(story.servers?.promoteAfter);
};
