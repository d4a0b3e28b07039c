/** The context for tests of faults on servers and links. It has no contenders. */
import type { Cluster } from '../servers/cluster.ts';
import type { FaultContext } from './fault.ts';
import { withoutContenders } from './without-contenders.ts';

/** `votes`: the nodes that granted c1 its lock. */
export const faultContextOn = (cluster: Cluster, votes: readonly string[] = []): FaultContext => ({
  ...withoutContenders(cluster, 'test', AbortSignal.timeout(60_000)),
  holder: 'c1',
  votesOf: (contender) => (contender === 'c1' ? votes : []),
});
