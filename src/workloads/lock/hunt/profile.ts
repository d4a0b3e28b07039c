/**
 * Gathers what the hunt and the sweep must know of a lock and its servers. They try only faults
 * that a correct lock survives, so this profile decides which faults apply.
 */

import { hasHiddenLease, PREFLIGHT_TTL } from '../../../model/custom-lock.ts';
import { UsageError } from '../../../model/errors.ts';
import { fixedLease } from '../../../model/lease.ts';
import type { LockDefinition } from '../../../model/lock.ts';
import { canChoosePhase, steeringOf } from '../../../model/lock-profile.ts';
import type { Contract } from '../../../model/stored/contract.ts';
import type { Millis } from '../../../model/time.ts';
import { ARRANGEMENTS, hasAbility, type TopologyKind } from '../../../model/topology.ts';

export interface HuntProfile {
  readonly topology: TopologyKind;
  /**
   * The servers for faults of the proxy. Those faults touch no server, so one server will do if the
   * lock runs on one, and it starts sooner.
   */
  readonly proxyTopology: TopologyKind;
  /** The lease that contenders ask for. */
  readonly ttl: Millis;
  /** Neither the lock nor the user has fixed the lease. */
  readonly mayChangeTtl: boolean;
  /** The independent servers of a Redlock. Empty for any other lock. */
  readonly voters: readonly string[];
  /** A minority of the servers may be down, since the others decide without it. */
  readonly canSpareMinority: boolean;
  /** All servers may be paused, since no failover will replace any of them meanwhile. */
  readonly canPauseAll: boolean;
  /** All servers may be killed: they get their keys back from an append-only file. */
  readonly canRestartAll: boolean;
  /** Contenders extend their leases on demand. */
  readonly extends: boolean;
  /** The lock runs in the contender's process, which can get another clock, or connect late. */
  readonly isInProcess: boolean;
  /** Waiters stand in a queue on the servers. */
  readonly queues: boolean;
  readonly contract?: Contract | undefined;
  /** A contender enters only when replicas have its key. */
  readonly waitsForReplicas?: boolean;
  /** In the preflight, a second contender stayed blocked after the first had released the lock. */
  readonly keepsLock?: boolean;
  /** Several threads or jobs of one process share the lock's client or object. */
  readonly hasSiblings?: boolean;
  /** An acquire or a release can be cancelled. */
  readonly cancels?: boolean;
  /** How long a piece of work takes, if the program decides itself when to take the lock. */
  readonly ownWork: Millis | undefined;
  /**
   * The test can choose whether a fault meets a contender that acquires, waits, holds or releases.
   */
  readonly hasPhases: boolean;
  /** The program's work calls WORK_URL, through which the test sees and prolongs each hold. */
  readonly isApplication?: boolean;
  /**
   * The test has recognised this application's lock in its queries, so no third instance is needed
   * to show that a holder has lost it.
   */
  readonly isLockFound?: boolean;
  /** No instance took over from a killed holder, and another run of this command shows that. */
  readonly lacksTakeover?: boolean;
}

export const takesOrders = ({ ownWork }: HuntProfile): boolean => ownWork === undefined;

/** Short enough for many runs, and long enough for a busy machine. */
const DEFAULT_REDIS_TTL: Millis = 1_000;
/** Servers other than Redis count leases in whole seconds. */
const DEFAULT_OTHER_TTL: Millis = 3_000;
const DEFAULT_VOTER_COUNT = 5;

const proxyTopologyOf = (lock: LockDefinition, topology: TopologyKind): TopologyKind => {
  // A built-in lock keeps its usual servers, unless those are a cluster that elects a leader, such
  // as etcd. Every other lock gets a single server if it can run on one.
  if (!lock.customLock && !hasAbility(topology, 'consensus')) return topology;
  return lock.topologies.find((kind) => kind.endsWith('single')) ?? topology;
};

/** The lease that the lock itself has fixed. Undefined if the test may choose one. */
const ownTtlOf = ({ customLock }: LockDefinition): Millis | undefined => {
  if (!customLock) return undefined;
  // A lock may hide its lease in the key's value, where we cannot see whether it is fixed. So it
  // keeps the lease that the preflight has asked for.
  return fixedLease(customLock.traits) ?? (hasHiddenLease(customLock) ? PREFLIGHT_TTL : undefined);
};

/**
 * @param requestedTtl the lease of `--ttl`
 * @throws UsageError if the contenders cannot have network links of their own
 */
export const huntProfileOf = (
  lock: LockDefinition,
  requestedTtl: Millis | undefined,
): HuntProfile => {
  // All three are undefined for a built-in lock.
  const { on, source, traits } = lock.customLock ?? {};
  if (traits?.sharesLinks) {
    throw new UsageError(
      'a hunt must cut off one instance at a time, and with {announce} all instances share one route to the servers',
      { hint: 'Use `test` or `run` instead.' },
    );
  }
  const topology = on ?? (lock.topologies[0] as TopologyKind);
  const { grants, needs } = ARRANGEMENTS[topology];
  const servers = traits?.servers ?? DEFAULT_VOTER_COUNT;
  const fixedTtl = ownTtlOf(lock) ?? requestedTtl;
  const isKnownKindOfServer = hasAbility(topology, 'protocol');
  const hasFailover = hasAbility(topology, 'succession');
  const canPauseAll = isKnownKindOfServer && !hasFailover;
  return {
    topology,
    proxyTopology: proxyTopologyOf(lock, topology),
    ttl: fixedTtl ?? (hasAbility(topology, 'redis') ? DEFAULT_REDIS_TTL : DEFAULT_OTHER_TTL),
    mayChangeTtl: fixedTtl === undefined,
    voters:
      grants === 'majority'
        ? Array.from({ length: servers }, (_, index) => `redis-${index + 1}`)
        : [],
    canSpareMinority: needs === 'majority' && servers > 2,
    canPauseAll,
    canRestartAll: canPauseAll && hasAbility(topology, 'redis'),
    extends: traits?.extends ?? lock.lease,
    isInProcess: source?.kind !== 'program',
    queues: traits ? traits.queues === true : hasAbility(topology, 'queues'),
    contract: lock.contract,
    waitsForReplicas: traits?.waitsForReplicas === true,
    keepsLock: traits?.keepsLock === true,
    hasSiblings: traits?.askers !== undefined,
    cancels: traits?.cancels === true,
    ownWork: traits?.jobDuration,
    hasPhases: canChoosePhase(traits),
    isApplication: steeringOf(traits) === 'work-address',
    isLockFound: traits?.foundLock !== undefined,
  };
};
