/**
 * Writes the sentences that explain how a failover let two holders in. For example: "Replication
 * was cut at 0.50 s, so the key never reached redis-2. redis-1 went down at 0.90 s. redis-2 became
 * the primary without the key, and gave the lock to c2 at 3.10 s."
 *
 * `first` and `second` are the servers of the earlier and the later grant. A server is *stale* if
 * it granted the lock after another had replaced it as the primary.
 */

import { effectsOf } from '../../model/fault-kinds.ts';
import { belongsToSession, lockNameOf } from '../../model/postgres-lock.ts';
import type { Nanos } from '../../model/time.ts';
import type { Holders } from '../cause/cause.ts';
import { deposingFault, type Failover, onlyNode } from '../cause/failover.ts';
import { grantedOn, type Holder } from '../cause/holder.ts';
import type { Narrator } from './narrator.ts';

export const describeFailover = (
  { first, second, how, earlier, later }: Failover & Holders,
  narrator: Narrator,
): string[] => {
  const { contender, okAt } = later.grant;
  const gaveTheLock = `gave the lock to ${contender} ${narrator.at(okAt)}`;
  if (how === 'second-stale') {
    return [
      `${first} had become the primary, but ${second} still acted as one and ${gaveTheLock}.`,
    ];
  }
  if (how === 'first-stale') {
    return [
      `${second} had become the primary before, but ${first} still acted as one. ${second} ${gaveTheLock}.`,
    ];
  }
  return [
    ...describeKeyLeftBehind(earlier, second, okAt, narrator),
    how === 'promoted'
      ? `${second} became the primary without the key, and ${gaveTheLock}.`
      : `${second}, without the key, ${gaveTheLock}.`,
  ];
};

/**
 * Why the holder's key had not reached `successor` by `until`, and what happened to its own
 * primary.
 */
export const describeKeyLeftBehind = (
  holder: Holder,
  successor: string,
  until: Nanos,
  narrator: Narrator,
): string[] => {
  // The holder's primary is known only if exactly one server had its key.
  const primary = onlyNode(holder);
  if (primary === undefined || primary === successor) return [];
  const lock = lockNameOf(holder.grant.key);
  return [
    ...(lock && belongsToSession(lock)
      ? ['Such a lock belongs to its connection, so no standby ever has it.']
      : describeReplication(primary, successor, holder, until, narrator)),
    ...describePrimaryFailure(primary, holder, until, narrator),
  ];
};

/**
 * The evidence that `successor` lacked the key: a cut of the replication, or a reading of the key.
 */
const describeReplication = (
  primary: string,
  successor: string,
  holder: Holder,
  until: Nanos,
  { facts, at }: Narrator,
): string[] => {
  const grantedAt = grantedOn(primary, holder);
  const cut = facts.faults.findLast(
    ({ kind, nodes, provedAt, healAt }) =>
      effectsOf(kind).cutsReplication &&
      nodes.includes(primary) &&
      nodes.includes(successor) &&
      provedAt <= grantedAt &&
      healAt > grantedAt,
  );
  if (cut) {
    return [`Replication was cut ${at(cut.injectAt)}, so the key never reached ${successor}.`];
  }
  const readingWithoutKey = facts.run.readings
    .within(holder.grant.key, grantedAt, until)
    .findLast((reading) => reading.nodes[successor] === null);
  return readingWithoutKey
    ? [`${successor} did not have the key ${at(readingWithoutKey.at)}.`]
    : [];
};

/** The fault that cost the primary its place, such as "redis-1 went down at 0.90 s." */
const describePrimaryFailure = (
  primary: string,
  holder: Holder,
  until: Nanos,
  { facts, at }: Narrator,
): string[] => {
  const fault = deposingFault(primary, holder, until, facts);
  if (!fault) return [];
  const grantedAt = grantedOn(primary, holder);
  // The fault took effect some time between `injectAt` and `provedAt`. If the grant lies between
  // the two, the primary was still answering then, so the sentence names the time of the grant.
  const since = fault.provedAt <= grantedAt ? fault.injectAt : Math.max(fault.injectAt, grantedAt);
  // Each of these effects is a phrase, such as "went down" or "lost its sentinels".
  const { silencesNode, demotesPrimary } = effectsOf(fault.kind);
  return [`${primary} ${silencesNode ?? demotesPrimary} ${at(since)}.`];
};
