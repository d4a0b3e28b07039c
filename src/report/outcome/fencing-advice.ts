/** Says what protects the data where no lock of a kind is safe. */

import { isReplicatedQuorum } from '../../history/quorum.ts';
import { decisiveOverlap } from '../../judge/verdict/decisive-overlap.ts';
import type { RunResult } from '../../model/verdict.ts';

/** `etcd-single` is one server of a consensus system. */
const isConsensus = ({ topology }: RunResult): boolean =>
  isReplicatedQuorum({ topology: topology.replace('-single', '') });

/** No server can keep a holder from outstaying its lease. */
const isOverrun = ({ checks }: RunResult): boolean => decisiveOverlap(checks)?.class === 'overrun';

export const fencingAdvice = (unsafe: readonly RunResult[]): string | undefined => {
  if (unsafe.length === 0) return undefined;
  const alternative =
    unsafe.some(isConsensus) || unsafe.every(isOverrun) ? '' : ', or a lock on a consensus system';
  return `Where no lock of this kind is safe, use a fencing token that the resource checks${alternative}.`;
};
