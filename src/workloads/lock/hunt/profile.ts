/**
 * What a hunt knows of a lock and its servers. It decides which faults are tried: only those that a
 * correct lock survives.
 */

import type { Contract } from '../../../model/contract.ts';
import { fixedLease, hasHiddenLease, PREFLIGHT_TTL } from '../../../model/custom-lock.ts';
import { UsageError } from '../../../model/errors.ts';
import type { LockDefinition } from '../../../model/lock.ts';
import { canChoosePhase, steeringOf } from '../../../model/lock-profile.ts';
import type { Millis } from '../../../model/time.ts';
import { ARRANGEMENTS, can, type TopologyKind } from '../../../model/topology.ts';

export interface HuntProfile {
  readonly topology: TopologyKind;
  /**
   * Where the tap's faults are tried. They touch no server, so one server will do if the lock runs
   * on one, and starts sooner.
   */
  readonly tapTopology: TopologyKind;
  /** The lease that contenders ask for. */
  readonly ttl: Millis;
  /** Neither the lock nor the user has fixed the lease. */
  readonly mayChangeTtl: boolean;
  /**
   * Names of independent servers that vote on the lock. Empty where one server, or all together,
   * decide.
   */
  readonly voters: readonly string[];
  /** A minority of the servers may be down, since the others decide without it. */
  readonly canSpareMinority: boolean;
  /** All servers may stand still: none will be replaced for it. */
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
  /** It enters only when replicas have its key. */
  readonly waitsForReplicas?: boolean;
  /** A rival stayed blocked after its release. */
  readonly keepsLock?: boolean;
  /** Several askers of one process share the lock's client or its object. */
  readonly hasSiblings?: boolean;
  /** An acquire or a release can be cancelled. */
  readonly cancels?: boolean;
  /** How long a piece of work takes, if the program decides itself when to take the lock. */
  readonly ownWork: Millis | undefined;
  /** A trial can choose whether its victim acquires, waits, holds or releases. */
  readonly hasPhases: boolean;
  /** It calls the work address. */
  readonly isApplication?: boolean;
  /**
   * The record has the lock of this application, so no third copy is needed to show that a holder
   * has lost it.
   */
  readonly isLockFound?: boolean;
  /** No copy took over from a killed holder, and another run of this command shows that. */
  readonly lacksTakeover?: boolean;
}

/** Short enough for many runs, and long enough for a busy machine. */
const REDIS_TTL: Millis = 1_000;
/** Other servers count in seconds. */
const OTHER_TTL: Millis = 3_000;
const VOTERS = 5;

/** `requested`: the lease of `--ttl`. */
export const huntProfileOf = (lock: LockDefinition, requested: Millis | undefined): HuntProfile => {
  const { on, source, traits } = lock.customLock ?? {};
  if (traits?.sharesLinks) {
    throw new UsageError(
      'a hunt cuts the links of one contender, and with {announce} all contenders share them',
      { hint: 'Use run.' },
    );
  }
  const topology = on ?? (lock.topologies[0] as TopologyKind);
  const { grants, needs } = ARRANGEMENTS[topology];
  const servers = traits?.servers ?? VOTERS;
  // A lease in the key's value may be fixed too, and no server shows that.
  const hiddenTtl = lock.customLock && hasHiddenLease(lock.customLock) ? PREFLIGHT_TTL : undefined;
  const fixedTtl = (traits && fixedLease(traits)) ?? hiddenTtl ?? requested;
  const canPauseAll = can(topology, 'protocol') && !can(topology, 'succession');
  return {
    topology,
    tapTopology:
      (lock.customLock || can(topology, 'consensus')
        ? lock.topologies.find((kind) => kind.endsWith('single'))
        : undefined) ?? topology,
    ttl: fixedTtl ?? (can(topology, 'redis') ? REDIS_TTL : OTHER_TTL),
    mayChangeTtl: fixedTtl === undefined,
    voters:
      grants === 'majority'
        ? Array.from({ length: servers }, (_, index) => `redis-${index + 1}`)
        : [],
    canSpareMinority: needs === 'majority' && servers > 2,
    canPauseAll,
    canRestartAll: canPauseAll && can(topology, 'redis'),
    extends: traits?.extends ?? lock.lease,
    isInProcess: source?.kind !== 'program',
    queues: traits ? traits.queues === true : can(topology, 'queues'),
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
