/**
 * Decides whether a failover explains why two holders had the same lock, each from another server.
 * Typically the primary grants the lock and dies before it has replicated the key, and the promoted
 * replica grants the lock again. Or a replaced primary does not know that yet, and goes on
 * granting.
 */

import type { FaultSpan } from '../../history/fault-spans.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import type { Nanos } from '../../model/time.ts';
import type { Facts } from './facts.ts';
import { grantedOn, type Holder } from './holder.ts';
import { ownKeyTestOf } from './own-key.ts';

export interface Failover {
  readonly kind: 'failover';
  /** The server of the earlier grant. */
  readonly first: string;
  /** The server of the later grant. */
  readonly second: string;
  /**
   * - `first-stale`, `second-stale`: that server had been replaced before it granted the lock.
   * - `promoted`: the second replaced the first without its key.
   * - `unrecorded`: it probably did, but the history lacks the promotion.
   */
  readonly how: 'first-stale' | 'second-stale' | 'promoted' | 'unrecorded';
}

/**
 * Undefined if both grants came from the same server, a server is unknown, or the new primary had
 * the key.
 */
export const failoverBetween = (
  earlier: Holder,
  later: Holder,
  facts: Facts,
): Failover | undefined => {
  const first = onlyNode(earlier);
  const second = onlyNode(later);
  if (first === undefined || second === undefined || first === second) return undefined;
  const servers = { kind: 'failover', first, second } as const;
  const laterGrantAt = later.grant.okAt;
  const lastPromotion = facts.promotions.findLast(({ at }) => at <= laterGrantAt);
  // A promotion may be recorded only after the new primary has granted the lock.
  const nextPromotion = facts.promotions.find(({ at }) => at > laterGrantAt);
  const wasSecondTakingOver =
    nextPromotion?.node === second &&
    deposingFault(first, earlier, laterGrantAt, facts) !== undefined;
  // The first server was the rightful primary, so the second granted the lock although it had been
  // replaced.
  if (lastPromotion?.node === first && !wasSecondTakingOver) {
    return { ...servers, how: 'second-stale' };
  }
  // The second server was the primary already when the first granted the lock.
  if (lastPromotion?.node === second && lastPromotion.at < earlier.grant.okAt) {
    return { ...servers, how: 'first-stale' };
  }
  // If the new primary had the key, the failover did not cause the overlap.
  const { key, start } = earlier.grant;
  const showsEarlierKey = ownKeyTestOf(earlier.grant, facts.run);
  const readingsOfKey = facts.run.readings.within(key, start, laterGrantAt);
  if (readingsOfKey.some((reading) => showsEarlierKey(reading, second))) return undefined;
  return {
    ...servers,
    how:
      lastPromotion?.node === second || nextPromotion?.node === second ? 'promoted' : 'unrecorded',
  };
};

export const onlyNode = ({ nodes }: Holder): string | undefined =>
  nodes.size === 1 ? [...nodes.keys()][0] : undefined;

/** The outage or planned failover after which the holder's server was no longer the primary. */
export const deposingFault = (
  primary: string,
  holder: Holder,
  until: Nanos,
  { faults }: Facts,
): FaultSpan | undefined => {
  const deposing = faults.filter(({ kind, nodes, injectAt, healAt }) => {
    const { deposesPrimary, handsOver } = effectsOf(kind);
    return (
      (deposesPrimary || handsOver) &&
      nodes.includes(primary) &&
      injectAt < until &&
      healAt > grantedOn(primary, holder)
    );
  });
  const last = deposing.at(-1);
  // An operator's promotion may only be the answer to an outage.
  const outage = deposing.findLast(
    ({ kind, healAt }) => effectsOf(kind).deposesPrimary && healAt > (last?.injectAt ?? 0),
  );
  return outage ?? last;
};
