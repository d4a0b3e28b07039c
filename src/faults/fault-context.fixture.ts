/**
 * The context for tests of faults on servers and their links. No process competes for a lock in
 * these tests, so it pretends that c1 is the holder.
 */

import type { Cluster } from '../servers/cluster.ts';
import type { FaultContext } from './fault.ts';
import { withoutContenders } from './without-contenders.ts';

/** `votes` lists the nodes that granted c1 its lock. */
export const faultContextOn = (cluster: Cluster, votes: readonly string[] = []): FaultContext => ({
  ...withoutContenders(cluster, 'test', AbortSignal.timeout(60_000)),
  holder: 'c1',
  votesOf: (contender) => (contender === 'c1' ? votes : []),
});
