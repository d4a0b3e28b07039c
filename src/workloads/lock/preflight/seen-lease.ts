/**
 * The last step of the preflight of a lock whose key the servers show. A reading of the key gives
 * its time to live. This file finds out the rest by experiments: whether the holder renews its
 * lease, and when the lock ends if the key's time to live does not say.
 *
 * Such a "hidden" lease exists, for example, if the key never expires but stores a deadline, after
 * which the next client takes it over.
 */

import { hasOneHolder } from '../../../model/contract.ts';
import { type LockTraits, PREFLIGHT_TTL, RENEWAL_TTL } from '../../../model/custom-lock.ts';
import { encodeLease, fixedAt, fixedLease, hasLease } from '../../../model/lease.ts';
import type { Contract } from '../../../model/stored/contract.ts';
import type { Millis } from '../../../model/time.ts';
import { nanosToMillis } from '../../../model/time.ts';
import { nearlyAll, SERVER_DELAY } from '../../../model/tolerances.ts';
import type { TopologyKind } from '../../../model/topology.ts';
import { ARRANGEMENTS, hasAbility } from '../../../model/topology.ts';
import { clientsOf } from '../../../servers/kinds.ts';
import { freshHold, LONGEST_LEASE, measureEnd } from './lease-experiments.ts';
import { mayReadValue } from './lease-in-value.ts';
import { handTo } from './moves.ts';
import { changedKeys, keyOfLock } from './observed-keys.ts';
import { type PreflightBed, SECOND_INSTANCE } from './preflight-bed.ts';
import { isLeaseRenewed, renewalTimeIn } from './renewal.ts';
import type { Keys } from './server-inspector.ts';

/** `leaseInValue` marks a hidden lease. */
type LeaseTraits = Pick<LockTraits, 'ownTtl' | 'leaseInValue' | 'renews' | 'renewsAfter' | 'delay'>;

/** How long the preflight waits for a hidden lease to end. */
const HIDDEN_LEASE_LIMIT: Millis = 2 * PREFLIGHT_TTL + 1_000;

/**
 * The lease for the second instance. A lock that reads LOCK_TTL_MS shows its renewal sooner with a
 * short lease. It is at least three of the units in which the servers count (`leaseStep`, in
 * milliseconds), since they round down.
 */
export const shortLeaseOn = (on: TopologyKind, requested: Millis = 0): Millis =>
  Math.max(RENEWAL_TTL, Math.min(requested, PREFLIGHT_TTL), 3 * (clientsOf(on)?.leaseStep ?? 1));

interface SeenLock {
  readonly name: string;
  readonly on: TopologyKind;
  readonly printedName: string;
  readonly key: string;
  readonly contract: Contract;
  /** The keys on the servers while nobody has the lock. */
  readonly keysWhenFree: Keys;
  readonly hasSession: boolean;
}

/**
 * A lock with several holders may use another key for a writer or a second permit. A lock that is
 * built on sessions may also keep its queue in another key.
 * @returns the key of the present holder, and all keys besides the one that is already known
 */
const otherKeysOf = async (bed: PreflightBed, { printedName, key, keysWhenFree }: SeenLock) => {
  const held = await bed.servers.keys();
  const changed = changedKeys(keysWhenFree, held);
  const holderKey = changed.includes(key) ? key : keyOfLock(printedName, held, changed) || key;
  const sessionKeys = bed.events.flatMap((event) =>
    event.type === 'change' && event.ephemeral ? event.key : [],
  );
  return {
    holderKey,
    otherKeys: [...new Set([holderKey, ...sessionKeys])].filter((other) => other !== key),
  };
};

/**
 * Measures a hidden lease by killing a holder. It is safe to underestimate the lease, since only an
 * overestimate could make a correct lock look faulty. So the lease is taken to end when the waiting
 * instance was last refused.
 */
const hiddenLeaseOf = async (
  bed: PreflightBed,
  { name, key }: SeenLock,
  limit = HIDDEN_LEASE_LIMIT,
): Promise<LeaseTraits> => {
  const end = await measureEnd(bed, { name, askedTtl: PREFLIGHT_TTL, limit, key });
  // There is no lease if the lock ended with its connection, stayed taken, or let both instances
  // in.
  if (end.by !== 'lease') return {};
  // The lease lies between the last refusal (`minLease`) and the next grant (`maxLease`).
  const isAsAsked = end.minLease <= PREFLIGHT_TTL && end.maxLease >= nearlyAll(PREFLIGHT_TTL);
  return {
    leaseInValue: true,
    ...encodeLease(fixedAt(isAsAsked ? PREFLIGHT_TTL : Math.floor(end.minLease / 100) * 100)),
    ...(end.renews && { renews: true }),
  };
};

/**
 * This must come last in a preflight, since it may kill an instance or outlast its lease.
 * @param shownLease the lease that the servers have shown so far
 */
export const completeLease = async (
  bed: PreflightBed,
  lock: SeenLock,
  shownLease: LeaseTraits,
): Promise<LeaseTraits & Pick<LockTraits, 'otherKeys'>> => {
  const { name, key, contract, hasSession } = lock;
  const isExclusive = hasOneHolder(contract);
  // A session has already shown its lease and its renewals. Only a lock with several holders goes
  // on, to show its other keys.
  if (hasSession && isExclusive) return shownLease;
  const secondEnteredAt = await handTo(bed, SECOND_INSTANCE, LONGEST_LEASE);
  if (secondEnteredAt === undefined) return shownLease;
  // It has waited for this hold. node-redlock counts its lease from the start of that wait, and then
  // renews too early or not at all. A leader is spared a further hold, since it need not release.
  if (!hasSession && !contract.leader) {
    await freshHold(bed, { name, limit: LONGEST_LEASE }, SECOND_INSTANCE);
  }
  const { holderKey, otherKeys } = isExclusive
    ? { holderKey: key, otherKeys: [] }
    : await otherKeysOf(bed, lock);
  const knownTraits = { ...shownLease, ...(otherKeys.length > 0 && { otherKeys }) };
  if (hasSession) return knownTraits;
  return { ...knownTraits, ...(await experimentOnLease(bed, lock, shownLease, holderKey)) };
};

/**
 * The second instance must have the lock.
 * @returns the traits that add to the shown lease, or overrule it
 */
const experimentOnLease = async (
  bed: PreflightBed,
  lock: SeenLock,
  shownLease: LeaseTraits,
  holderKey: string,
): Promise<LeaseTraits> => {
  const { name, on, contract } = lock;
  const { leaseInValue } = shownLease;
  const length = fixedLease(shownLease) ?? PREFLIGHT_TTL;
  const isExclusive = hasOneHolder(contract);
  // The key never expires, or too late to wait for. Any real lease is then a hidden one.
  if (!hasLease(shownLease) || length > LONGEST_LEASE) {
    return isExclusive ? hiddenLeaseOf(bed, lock) : {};
  }
  const renews = await isLeaseRenewed(bed, {
    name,
    key: holderKey,
    inValue: leaseInValue && length,
    quorum: await quorumOf(bed, on, holderKey),
    step: clientsOf(on)?.leaseStep ?? 1,
  });
  const renewalTime = renewalTimeIn(bed.events, SECOND_INSTANCE, holderKey);
  // A time to live that is longer than the requested lease may only be there to remove abandoned
  // keys. If waiters read the key's value, the real lease may be in there.
  const limit = PREFLIGHT_TTL + nanosToMillis(SERVER_DELAY);
  const mayHaveShorterHiddenLease =
    isExclusive &&
    !leaseInValue &&
    length > limit &&
    hasAbility(on, 'redis') &&
    mayReadValue(bed.events, SECOND_INSTANCE);
  const hiddenLease = mayHaveShorterHiddenLease ? await hiddenLeaseOf(bed, lock, limit) : {};
  // The measurement overrules the time to live only if it found exactly the requested lease.
  return {
    ...(renews && { renews, ...renewalTime }),
    ...(fixedLease(hiddenLease) === PREFLIGHT_TTL && hiddenLease),
  };
};

/** How many servers must have the key for the lock to be held. */
const quorumOf = async (bed: PreflightBed, on: TopologyKind, key: string): Promise<number> => {
  if (ARRANGEMENTS[on].grants !== 'majority') return 1;
  const { used } = await bed.serversInUse(key);
  return Math.floor(used.length / 2) + 1;
};
