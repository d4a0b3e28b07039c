/** Finds out how two primaries of one group granted the same lock. */

import type { FaultSpan } from '../../history/fault-spans.ts';
import { hasKey } from '../../history/snapshots.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import type { Nanos } from '../../model/time.ts';
import type { Facts } from './facts.ts';
import { grantedOn, type Holder } from './holder.ts';

export interface Failover {
  readonly kind: 'failover';
  /** The server of the earlier grant. */
  readonly first: string;
  /** The server of the later grant. */
  readonly second: string;
  /**
   * `first-stale`, `second-stale`: that server had been replaced before it granted the lock.
   * `promoted`: the second replaced the first without its key. `unrecorded`: it probably did, but
   * the history lacks the promotion.
   */
  readonly how: 'first-stale' | 'second-stale' | 'promoted' | 'unrecorded';
}

/** Undefined if both grants came from the same server, or if a server is unknown. */
export const failoverBetween = (
  earlier: Holder,
  later: Holder,
  facts: Facts,
): Failover | undefined => {
  const first = onlyNode(earlier);
  const second = onlyNode(later);
  if (first === undefined || second === undefined || first === second) return undefined;
  const servers = { kind: 'failover', first, second } as const;
  const { okAt } = later.grant;
  const latest = facts.promotions.findLast(({ at }) => at <= okAt);
  // A promotion may be recorded only after the new primary has granted the lock.
  const next = facts.promotions.find(({ at }) => at > okAt);
  const isReplacing =
    next?.node === second && deposingFault(first, earlier, okAt, facts) !== undefined;
  if (latest?.node === first && !isReplacing) return { ...servers, how: 'second-stale' };
  if (latest?.node === second && latest.at < earlier.grant.okAt) {
    return { ...servers, how: 'first-stale' };
  }
  // If the new primary had the key, the failover did not cause the overlap.
  const { key, start, token } = earlier.grant;
  if (facts.run.snapshots.within(key, start, okAt).some((look) => hasKey(look, second, token))) {
    return undefined;
  }
  return {
    ...servers,
    how: latest?.node === second || next?.node === second ? 'promoted' : 'unrecorded',
  };
};

export const onlyNode = ({ nodes }: Holder): string | undefined =>
  nodes.size === 1 ? [...nodes.keys()][0] : undefined;

/** The fault that cost the holder's primary its place before `until`. */
export const deposingFault = (
  primary: string,
  holder: Holder,
  until: Nanos,
  { faults }: Facts,
): FaultSpan | undefined =>
  faults.findLast(({ kind, nodes, injectAt, healAt }) => {
    const { deposesPrimary, handsOver } = effectsOf(kind);
    return (
      (deposesPrimary || handsOver) &&
      nodes.includes(primary) &&
      injectAt < until &&
      healAt > grantedOn(primary, holder)
    );
  });
