/**
 * Combines the faults of fault-variants.ts with the queries that a lock was seen to send. Each pair
 * that makes sense becomes a trial. It becomes several trials if the fault can hit different
 * numbers of servers, or if both holders and waiters send the query.
 */

import { isServerError } from '../../../faults/at-query.ts';
import type { Millis } from '../../../model/time.ts';
import { hasAbility } from '../../../model/topology.ts';
import { hasSecondWaiter, needsSibling, THIRD, type Trial } from '../../../model/trial.ts';
import type { PlannedTrial } from '../../../search/planned-trial.ts';
import type { HuntProfile } from '../hunt/profile.ts';
import { KILL, type Variant } from './fault-variants.ts';
import type { LearnedLock, LearnedQuery } from './learn.ts';
import { SENDERS } from './query-senders.ts';
import { canFail } from './server-errors.ts';
import { planned } from './trial-names.ts';

const faultFitsQuery = (variant: Variant, query: LearnedQuery, profile: HuntProfile): boolean => {
  const { fault, phases } = variant;
  // Another run has already shown that nobody takes over from a killed holder, so only the kill of
  // a waiter can show anything new.
  if (fault === KILL && profile.lacksTakeover && query.phase !== 'waiting') return false;
  // The variant needs a sibling. Not every lock has one, and neither has the writer of a read-write
  // lock, whose queries are those with a `victim`.
  if (needsSibling(variant) && (!profile.hasSiblings || query.victim !== undefined)) return false;
  const isInPhase = phases?.includes(query.phase) ?? query.phase !== 'starting';
  return isInPhase && (!isServerError(fault) || canFail(query, fault, profile));
};

/**
 * On the independent servers of a Redlock (`voters`), a fault of a query hits all of them, or one.
 * If it lasts for a lease, it may also hit just enough to lose the quorum. Other locks have a
 * single choice, which names no servers.
 */
const nodeChoices = (
  { fault, lasts }: Variant,
  { voters }: HuntProfile,
): readonly Pick<Trial, 'nodes'>[] => {
  if (voters.length === 0) return [{}];
  // A fault that is no string, such as a kill of the victim, does not act on the query itself, so
  // it needs no trials on fewer servers.
  const serverCounts =
    typeof fault !== 'string'
      ? [voters.length]
      : [voters.length, 1, ...(lasts === 'lease' ? [Math.ceil(voters.length / 2)] : [])];
  return [...new Set(serverCounts)].map((count) => ({ nodes: voters.slice(0, count) }));
};

/**
 * A waiter that has missed its notification may sleep for a lease. That shows only if the lease is
 * long.
 */
export const LISTENERS_TTL: Millis = 4_000;
/** The test cannot choose which job of a self-driven program comes next, so it tries more often. */
const SELF_DRIVEN_TRIES = 4;

/** How a trial finds its query again: by its shape, or by its number in the phase. */
const locatorOf = (
  { phase, number, isHeartbeat, isBurst, shape }: LearnedQuery,
  { ownWork }: HuntProfile,
): Pick<Trial, 'shape' | 'request' | 'heartbeat'> => {
  const isSelfDriven = ownWork !== undefined;
  // A burst has no shape to go by.
  const goesByShape = !isBurst && !isHeartbeat && (isSelfDriven || phase === 'starting');
  return goesByShape ? { shape } : { request: number, ...(isHeartbeat && { heartbeat: true }) };
};

/**
 * The choices of victim and competitor, where `{}` stands for the usual pair. A query names its
 * victim only if that is the writer of a read-write lock. The writer competes with a reader. If the
 * fault outlasts its lease, a further trial lets it compete with another writer, the third
 * contender.
 */
const pairChoices = (
  { lasts }: Variant,
  { victim }: LearnedQuery,
): readonly Pick<Trial, 'victim' | 'against'>[] => {
  if (victim === undefined) return [{}];
  return lasts === 'lease' ? [{ victim }, { victim, against: THIRD }] : [{ victim }];
};

const trialsAt = (
  query: LearnedQuery,
  variant: Variant,
  lock: LearnedLock,
  profile: HuntProfile,
): PlannedTrial[] => {
  const { phase, senders = SENDERS } = query;
  // `phases` only selects queries. All other fields of the variant go into the trial.
  const { phases: _, ...faultFields } = variant;
  const locator = locatorOf(query, profile);
  // An application's query gets a trial for each of its senders: the holder, or a waiter while its
  // rival is inside the critical section.
  if (profile.isApplication && phase === 'working') {
    return nodeChoices(variant, profile).flatMap((nodes) =>
      senders.map((sender) =>
        planned({
          phase,
          ...locator,
          ...nodes,
          ...faultFields,
          ...(sender === 'waiter' && { rival: 'inside' }),
        }),
      ),
    );
  }
  // `late-request` or `late-reply`, with the default length of a moment.
  const isBriefDelay = variant.lasts === undefined && String(variant.fault).startsWith('late');
  // A waiter on Redis that `listens` for a release may miss its notification during the delay.
  const needsLongLease =
    isBriefDelay &&
    phase === 'waiting' &&
    lock.listens &&
    !profile.isApplication &&
    profile.mayChangeTtl &&
    hasAbility(profile.topology, 'redis');
  const tries = isBriefDelay && phase === 'working' ? SELF_DRIVEN_TRIES : 1;
  const targets = nodeChoices(variant, profile).flatMap((nodes) =>
    pairChoices(variant, query).map((pair) => ({ ...nodes, ...pair })),
  );
  // Trials in which a third contender queues behind the victim form a series, so that they share
  // runs.
  const runSettings = {
    ...(needsLongLease && { ttl: LISTENERS_TTL }),
    ...(profile.queues &&
      hasSecondWaiter({ phase, ...faultFields }) && { series: 'second waiter' }),
  };
  return targets.flatMap((target) =>
    Array.from({ length: tries }, (_, tryIndex) =>
      planned({ phase, ...locator, ...target, ...faultFields }, runSettings, tryIndex),
    ),
  );
};

/**
 * The trials of the first variant at all queries that it fits, then those of the second, and so on.
 */
export const atEachQuery = (
  variants: readonly Variant[],
  lock: LearnedLock,
  profile: HuntProfile,
): PlannedTrial[] =>
  variants.flatMap((variant) =>
    lock.queries
      .filter((query) => faultFitsQuery(variant, query, profile))
      .flatMap((query) => trialsAt(query, variant, lock, profile)),
  );
