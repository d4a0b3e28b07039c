/**
 * Combines the faults of fault-variants.ts with the requests that a lock was seen to send. Each
 * pair that makes sense becomes a trial, in which one contender, the victim, meets that fault at
 * that request. A pair becomes several trials if the fault can hit different numbers of servers, or
 * the victim can have different roles.
 *
 * A request's shape is its text without the values, and its phase is what the victim was doing,
 * such as acquiring or releasing. A self-driven program decides for itself when to lock, and has
 * only the phase `working`.
 */

import { isServerError } from '../../../faults/at-request.ts';
import type { Millis } from '../../../model/time.ts';
import { can } from '../../../model/topology.ts';
import { hasSecondWaiter, THIRD, type Trial } from '../../../model/trial.ts';
import type { PlannedTrial } from '../../../search/planned-trial.ts';
import type { HuntProfile } from '../hunt/profile.ts';
import { KILL, type Variant } from './fault-variants.ts';
import type { LearnedLock, LearnedRequest } from './learn.ts';
import { COPY_ROLES } from './request-roles.ts';
import { canFail } from './server-errors.ts';
import { planned } from './trial-names.ts';

const fits = (
  { fault, phases, sibling }: Variant,
  request: LearnedRequest,
  profile: HuntProfile,
): boolean => {
  if (fault === KILL && profile.lacksTakeover && request.phase !== 'waiting') return false;
  if (sibling && (!profile.hasSiblings || request.victim !== undefined)) return false;
  return (
    (phases?.includes(request.phase) ?? request.phase !== 'starting') &&
    (!isServerError(fault) || canFail(request, fault, profile))
  );
};

/** On independent servers, a fault hits all of them, one, or just enough to lose the quorum. */
const nodeChoices = (
  { fault, lasts }: Variant,
  { voters }: HuntProfile,
): readonly Pick<Trial, 'nodes'>[] => {
  if (voters.length === 0) return [{}];
  const counts =
    typeof fault !== 'string'
      ? [voters.length]
      : [voters.length, 1, ...(lasts === 'lease' ? [Math.ceil(voters.length / 2)] : [])];
  return [...new Set(counts)].map((count) => ({ nodes: voters.slice(0, count) }));
};

/**
 * A waiter that has missed its notification may sleep for a lease. That shows only if the lease is
 * long.
 */
export const LISTENERS_TTL: Millis = 4_000;
/** The test cannot choose which job of a self-driven program comes next, so it tries more often. */
const SELF_DRIVEN_REPEATS = 4;

/** How a trial finds its request again: by its shape, or by its number in the phase. */
const locatorOf = (
  { phase, number, isHeartbeat, isBurst, shape }: LearnedRequest,
  { ownWork }: HuntProfile,
): Pick<Trial, 'shape' | 'request' | 'heartbeat'> => {
  const goesByShape = !isBurst && !isHeartbeat && (ownWork !== undefined || phase === 'starting');
  return goesByShape ? { shape } : { request: number, ...(isHeartbeat && { heartbeat: true }) };
};

/**
 * Who meets whom. Only the writer of a read-write lock is named as a victim. It meets a reader, and
 * if the fault takes its lock away, also the next writer.
 */
const castChoices = (
  { lasts }: Variant,
  { victim }: LearnedRequest,
): readonly Pick<Trial, 'victim' | 'against'>[] => {
  if (victim === undefined) return [{}];
  return lasts === 'lease' ? [{ victim }, { victim, against: THIRD }] : [{ victim }];
};

const trialsAt = (
  request: LearnedRequest,
  variant: Variant,
  lock: LearnedLock,
  profile: HuntProfile,
): PlannedTrial[] => {
  const { phase, roles = COPY_ROLES } = request;
  const { phases: _, ...fault } = variant;
  const locator = locatorOf(request, profile);
  if (profile.isApplication && phase === 'working') {
    return nodeChoices(variant, profile).flatMap((nodes) =>
      roles.map((role) =>
        planned({
          phase,
          ...locator,
          ...nodes,
          ...fault,
          ...(role === 'waiter' && { rival: 'inside' }),
        }),
      ),
    );
  }
  const isBriefDelay = fault.lasts === undefined && String(fault.fault).startsWith('late');
  const needsLongLease =
    isBriefDelay &&
    phase === 'waiting' &&
    lock.listens &&
    !profile.isApplication &&
    profile.mayChangeTtl &&
    can(profile.topology, 'redis');
  const repeats = isBriefDelay && phase === 'working' ? SELF_DRIVEN_REPEATS : 1;
  const aims = nodeChoices(variant, profile).flatMap((nodes) =>
    castChoices(variant, request).map((cast) => ({ ...nodes, ...cast })),
  );
  const needs = {
    ...(needsLongLease && { ttl: LISTENERS_TTL }),
    ...(profile.queues && hasSecondWaiter({ phase, ...fault }) && { series: 'second waiter' }),
  };
  return aims.flatMap((aim) =>
    Array.from({ length: repeats }, (_, repeat) =>
      planned({ phase, ...locator, ...aim, ...fault }, needs, repeat),
    ),
  );
};

/**
 * The trials of the first variant at all requests that it fits, then those of the second, and so
 * on.
 */
export const atEachRequest = (
  variants: readonly Variant[],
  lock: LearnedLock,
  profile: HuntProfile,
): PlannedTrial[] =>
  variants.flatMap((variant) =>
    lock.requests
      .filter((request) => fits(variant, request, profile))
      .flatMap((request) => trialsAt(request, variant, lock, profile)),
  );
