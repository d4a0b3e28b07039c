/**
 * Summarises what a custom lock does, and how the test can steer it. This is the one place that
 * draws conclusions from its traits, so planning need not care whether a server showed a fact or an
 * experiment measured it.
 */

import { type CustomLock, isLockVisibleOnServers, type LockTraits } from './custom-lock.ts';
import { hasPhases } from './found-lock.ts';
import { fixedLease, hasLease } from './lease.ts';
import { type Witness, witnessOf } from './service.ts';
import type { Millis } from './time.ts';
import { ARRANGEMENTS, hasAbility } from './topology.ts';

/**
 * How the test controls who asks for the lock, and how long a holder stays.
 * - `orders`: each contender waits for an order before it asks for the lock, and before it leaves.
 *   This is for modules, and for programs that print `try`.
 * - `gates`: a service whose lock is known. The test withholds its load or its queries, and keeps a
 *   holder inside with SIGSTOP.
 * - `work-address`: a service whose work is a call to the work address. The test keeps a holder
 *   inside by not answering that call, and has no say in who asks.
 * - `none`: the test only starts the instances, as with the workers of a job queue.
 */
export type Steering = 'orders' | 'gates' | 'work-address' | 'none';

/** A built-in lock has no traits, and takes orders. */
export const steeringOf = (traits: LockTraits | undefined): Steering => {
  // Only a self-driven program has a `jobDuration`.
  if (traits?.jobDuration === undefined) return 'orders';
  // `busiestKey` is set only if the test can hold the instances back.
  if (traits.service?.busiestKey !== undefined) return 'gates';
  return traits.service?.callsWork ? 'work-address' : 'none';
};

/**
 * Whether the test can bring a contender to acquire, wait, hold or release. A service has these
 * phases only if its lock was found, and is taken and released for each piece of work.
 */
export const canChoosePhase = (traits: LockTraits | undefined): boolean =>
  steeringOf(traits) === 'orders' ||
  (steeringOf(traits) === 'work-address' && hasPhases(traits?.foundLock));

/** `on-demand`: the test extends the lease. */
export type Renewal = 'by-itself' | 'on-demand' | 'none';

export interface LockProfile {
  readonly steering: Steering;
  /** How long its own work takes. Zero if it takes orders, since the story then decides that. */
  readonly usualHold: Millis;
  /** Undefined if the lock reports its holds itself. */
  readonly witness: Witness | undefined;
  /** Its instances stop asking for the lock when the test wants them to. */
  readonly fallsIdle: boolean;
  /** It runs in the contender's own process, as a module does. */
  readonly isInProcess: boolean;

  /** The lock ends by itself after some time. */
  readonly hasLease: boolean;
  /** Undefined if it has no lease, or takes the one that a story asks for. */
  readonly fixedLease: Millis | undefined;
  /** The end of the lease is in the key's value, so the key outlasts it. */
  readonly leaseInValue: boolean;
  /** How long the lock stays blocked after its session has ended. */
  readonly delay: Millis;
  readonly renewal: Renewal;

  /** It stops waiting after a moment if the lock is taken. */
  readonly givesUp: boolean;
  /** Its waiters have entries in a queue on the servers. */
  readonly queues: boolean;
  readonly waitsForReplicas: boolean;
  /** It sends WAITAOF, and so its servers keep an append-only file. */
  readonly waitsForDisk: boolean;
  /** It enters only when its key would survive a crash. */
  readonly waitsUntilDurable: boolean;
  /** Its key stays on the servers when the lock is free. */
  readonly staysWhenFree: boolean;

  /**
   * The test can read its servers. Otherwise all that is known of its lease comes from timing a
   * takeover.
   */
  readonly isObserved: boolean;
  /** The test knows which key the contenders compete for. */
  readonly hasKnownKey: boolean;
  /** The leader of the servers grants the lock, and a majority of them then has its key. */
  readonly isGrantedByLeader: boolean;
  /**
   * While its server is dead, a query fails at once, as it does with Redis. The clients of other
   * servers wait, or exit.
   */
  readonly failsFast: boolean;
  /** Its servers replace their primary on demand. */
  readonly canHandOver: boolean;
}

const renewalOf = ({ traits }: CustomLock): Renewal => {
  if (traits.renews) return 'by-itself';
  return traits.extends ? 'on-demand' : 'none';
};

export const profileOf = (customLock: CustomLock): LockProfile => {
  const { source, on, traits } = customLock;
  const { service } = traits;
  const { grants, needs } = ARRANGEMENTS[on];
  const steering = steeringOf(traits);
  return {
    steering,
    usualHold: traits.jobDuration ?? 0,
    witness: service && witnessOf(service),
    // A service without work of its own asks for the lock only while the test sends it load.
    fallsIdle: steering === 'orders' || service?.hasOwnWork === false,
    isInProcess: source.kind === 'module',
    hasLease: hasLease(traits),
    fixedLease: fixedLease(traits),
    leaseInValue: traits.leaseInValue === true,
    delay: traits.delay ?? 0,
    renewal: renewalOf(customLock),
    givesUp: traits.givesUp === true,
    // The preflight does not fill a semaphore, so it sees none of its waiters. Assume that they
    // queue.
    queues: traits.queues === true || traits.contract?.permits !== undefined,
    waitsForReplicas: traits.waitsForReplicas === true,
    waitsForDisk: traits.waitsForDisk === true,
    // Waiting for replicas (Redis's WAIT) protects nothing if the servers have none.
    waitsUntilDurable:
      traits.waitsForDisk === true ||
      (traits.waitsForReplicas === true && hasAbility(on, 'replication')),
    staysWhenFree: traits.staysWhenFree === true,
    isObserved: isLockVisibleOnServers(on, traits),
    hasKnownKey:
      (steering === 'orders' && !traits.unseen) ||
      (steering === 'gates' && service?.locks !== undefined),
    isGrantedByLeader: grants === 'one' && needs === 'majority',
    failsFast: hasAbility(on, 'redis'),
    canHandOver: hasAbility(on, 'handover'),
  };
};
