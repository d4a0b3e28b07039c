/**
 * Writes the sentences about one holder of a lock, from which the explanation of a failure is
 * built: when and on which nodes it got the lock, and what was wrong with that grant.
 */

import { duration, list } from '../../model/phrases.ts';
import { type Nanos, nanosToMillis } from '../../model/time.ts';
import type { Holder } from '../cause/holder.ts';
import type { Narrator } from './narrator.ts';

/**
 * Such as `c1 got lock:orders on redis-3 and redis-4 at 0.71 s`, without a full stop. `lock` is how
 * the clause names the lock.
 */
export const grantClause = (
  { grant, nodes: grantingNodes }: Holder,
  { nodes: nodesInWords, at }: Narrator,
  lock = grant.key,
): string => {
  const where = grantingNodes.size === 0 ? '' : ` on ${nodesInWords([...grantingNodes.keys()])}`;
  return `${grant.contender} got ${lock}${where} ${at(grant.okAt)}`;
};

export const describeGrant = (holder: Holder, narrator: Narrator): string => {
  const { grant, leaseEnd } = holder;
  if (!Number.isFinite(leaseEnd)) return `${grantClause(holder, narrator)}.`;
  return leaseEnd > grant.firstLeaseEnd
    ? `${grantClause(holder, narrator)}, and had extended its lease to ${narrator.time(leaseEnd)}.`
    : `${grantClause(holder, narrator)}. Its lease ran to ${narrator.time(leaseEnd)}.`;
};

/** For a grant whose lease was already over when it came. Any other grant is described as usual. */
export const describeLateGrant = (holder: Holder, narrator: Narrator): string => {
  const { contender, key, start, okAt, firstLeaseEnd } = holder.grant;
  if (firstLeaseEnd > okAt) return describeGrant(holder, narrator);
  const { at } = narrator;
  return `${contender} asked for ${key} ${at(start)}, and was granted it ${at(okAt)}, but its lease had ended ${at(firstLeaseEnd)}.`;
};

/**
 * The test can keep a holder from leaving the critical section, to simulate long work. If that
 * began before `until`, the report mentions it, so that the user does not take the long hold for
 * the bug.
 */
export const describeDetention = ({ hold }: Holder, until: Nanos): string[] => {
  const { detained } = hold.turn;
  return detained && detained.from < until
    ? [`The test kept ${hold.contender} inside, as long work would.`]
    : [];
};

/** Says that the holder had no majority of the nodes. Empty if it had one. */
export const describeMinority = (
  { grant, nodes: nodesWithKey, votes }: Holder,
  { facts }: Narrator,
): string[] => {
  if (votes === 'enough') return [];
  const tooFew = `${grant.contender} had only ${nodesWithKey.size} of ${facts.run.servers.nodes.length} nodes, and that is no majority.`;
  // If the prompt grants had expired, the nodes that still had the key are the slow ones.
  const waited = `It had waited ${duration(nanosToMillis(grant.okAt - grant.askedAt))} for ${list([...nodesWithKey.keys()])}, longer than a lease`;
  return votes === 'expired'
    ? [tooFew, `${waited}: votes that came at once had expired by then.`]
    : [tooFew];
};
