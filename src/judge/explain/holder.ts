/** Describes how a holder got the lock. */

import { duration, list } from '../../model/phrases.ts';
import { millis, type Nanos } from '../../model/time.ts';
import type { Holder } from '../cause/holder.ts';
import type { Narrator } from './narrator.ts';

/** `c1 got lock:orders on redis-3 and redis-4 at 0.71 s`. */
export const got = (
  { grant, nodes: granting }: Holder,
  { nodes, at }: Narrator,
  lock = grant.key,
): string =>
  `${grant.contender} got ${lock}${granting.size === 0 ? '' : ` on ${nodes([...granting.keys()])}`} ${at(grant.okAt)}`;

export const describeGrant = (holder: Holder, narrator: Narrator): string => {
  const { grant, leaseEnd } = holder;
  if (!Number.isFinite(leaseEnd)) return `${got(holder, narrator)}.`;
  return leaseEnd > grant.firstLeaseEnd
    ? `${got(holder, narrator)}, and had extended its lease to ${narrator.time(leaseEnd)}.`
    : `${got(holder, narrator)}. Its lease ran to ${narrator.time(leaseEnd)}.`;
};

export const describeLateGrant = (holder: Holder, narrator: Narrator): string => {
  const { contender, key, start, okAt, firstLeaseEnd } = holder.grant;
  if (firstLeaseEnd > okAt) return describeGrant(holder, narrator);
  const { at } = narrator;
  return `${contender} asked for ${key} ${at(start)}, and was granted it ${at(okAt)}, but its lease had ended ${at(firstLeaseEnd)}.`;
};

/**
 * Explains a long hold that the test caused. Long work with a running lease is no mistake, so the
 * test did not cause the overlap.
 */
export const describeDetention = ({ hold }: Holder, until: Nanos, { facts }: Narrator): string[] =>
  (facts.run.turns.of(hold).detained?.from ?? until) < until
    ? [`The test kept ${hold.contender} inside, as long work would.`]
    : [];

/** Empty for a holder with enough votes. */
export const describeMinority = (
  { grant, nodes, votes }: Holder,
  { facts }: Narrator,
): string[] => {
  if (votes === 'enough') return [];
  const tooFew = `${grant.contender} had only ${nodes.size} of ${facts.run.servers.nodes.length} nodes, and that is no majority.`;
  const waited = `It had waited ${duration(millis(grant.okAt - grant.askedAt))} for ${list([...nodes.keys()])}, longer than a lease`;
  return votes === 'expired'
    ? [tooFew, `${waited}: votes that came at once had expired by then.`]
    : [tooFew];
};
