/** The advice for failures that no lock of this kind can avoid. */

import { isRedis, isReplicatedQuorum } from '../../history/quorum.ts';
import { decisiveOverlap } from '../../judge/verdict/decisive-overlap.ts';
import { wordsOfRuns } from '../../model/subject.ts';
import { arrangementOf } from '../../model/topology.ts';
import type { RunResult } from '../../model/verdict.ts';

/**
 * Whether the lock already uses a consensus system, such as etcd or ZooKeeper, whose servers
 * replicate by majority. `etcd-single`, one server of such a system, counts too.
 */
const isConsensus = ({ topology }: RunResult): boolean =>
  isReplicatedQuorum(arrangementOf(topology.replace('-single', '')));

/** No choice of server can prevent an overrun. */
const isOverrun = ({ checks }: RunResult): boolean => decisiveOverlap(checks)?.class === 'overrun';

const hasRepeatedTokens = (result: RunResult): boolean =>
  isRedis(result) &&
  result.checks.some(({ name, verdict }) => name === 'fencing' && verdict === 'fail');

/**
 * The advice for these unsafe runs, or undefined if there are none. It also suggests a consensus
 * system where that would help.
 */
export const fencingAdvice = (unsafe: readonly RunResult[]): string | undefined => {
  if (unsafe.length === 0) return undefined;
  if (!wordsOfRuns(unsafe).hasLock) {
    return 'To make it harmless that work runs twice, use an idempotency key.';
  }
  if (unsafe.every(hasRepeatedTokens)) {
    return 'The fencing tokens have failed too. Take them from a server that does not forget them, such as etcd, ZooKeeper or PostgreSQL.';
  }
  const alternative =
    unsafe.some(isConsensus) || unsafe.every(isOverrun) ? '' : ', or a lock on a consensus system';
  return `Where no lock of this kind is safe, use a fencing token that the resource checks${alternative}. If a write depends on a read, store the token when you read.`;
};
