/**
 * Completes what the servers show of a lock by the experiments: whether it is renewed, and when it
 * ends if no key says so.
 */

import { type Contract, hasOneHolder } from '../../../model/contract.ts';
import { type LockTraits, PREFLIGHT_TTL, RENEWAL_TTL } from '../../../model/custom-lock.ts';
import type { Millis } from '../../../model/time.ts';
import { millis } from '../../../model/time.ts';
import { nearlyAll, SERVER_DELAY } from '../../../model/tolerances.ts';
import type { TopologyKind } from '../../../model/topology.ts';
import { ARRANGEMENTS, can } from '../../../model/topology.ts';
import { clientsOf } from '../../../servers/kinds.ts';
import { handTo, LONGEST_LEASE, measureEnd, movesItsEnd } from './lease-experiments.ts';
import { mayReadValue } from './lease-in-value.ts';
import { changedKeys, keyOfLock } from './observed-keys.ts';
import { type PreflightBed, SECOND_COPY } from './preflight-bed.ts';
import type { Keys } from './server-inspector.ts';

type Lease = Pick<LockTraits, 'ownTtl' | 'leaseInValue' | 'renews' | 'delay'>;

/** A lease that no key shows is waited for so long. */
const HIDDEN_LEASE_LIMIT: Millis = 2 * PREFLIGHT_TTL + 1_000;

/**
 * A lock that reads LOCK_TTL_MS shows its renewal sooner with a short lease. Servers that count in
 * seconds need three.
 */
export const shortLeaseOn = (on: TopologyKind, requested: Millis = 0): Millis =>
  Math.max(RENEWAL_TTL, Math.min(requested, PREFLIGHT_TTL), 3 * (clientsOf(on)?.leaseStep ?? 1));

interface SeenLock {
  readonly name: string;
  readonly on: TopologyKind;
  readonly word: string;
  readonly key: string;
  readonly contract: Contract;
  /** The keys of the free lock. */
  readonly free: Keys;
  readonly hasSession: boolean;
}

/**
 * Where several hold a lock, a writer or a second permit may have another key. A recipe on sessions
 * may also queue in one.
 */
const otherKeysOf = async (bed: PreflightBed, { word, key, free }: SeenLock) => {
  const held = await bed.servers.keys();
  const changed = changedKeys(free, held);
  const own = changed.includes(key) ? key : keyOfLock(word, held, changed) || key;
  const queues = bed.events.flatMap((event) =>
    event.type === 'change' && event.ephemeral ? event.key : [],
  );
  return { own, otherKeys: [...new Set([own, ...queues])].filter((other) => other !== key) };
};

/** Too short a lease accuses nobody, so a measured one ends at the rival's last refusal. */
const hiddenLeaseOf = async (
  bed: PreflightBed,
  { name, key }: SeenLock,
  limit = HIDDEN_LEASE_LIMIT,
): Promise<Lease> => {
  const end = await measureEnd(bed, { name, askedTtl: PREFLIGHT_TTL, limit, key });
  if (end.by !== 'lease') return {};
  const isAsAsked = end.least <= PREFLIGHT_TTL && end.most >= nearlyAll(PREFLIGHT_TTL);
  return {
    leaseInValue: true,
    ownTtl: isAsAsked ? PREFLIGHT_TTL : Math.floor(end.least / 100) * 100,
    ...(end.renews && { renews: true }),
  };
};

/** It is the last step of a preflight, since it may kill a copy or outlast its lease. */
export const completeLease = async (
  bed: PreflightBed,
  lock: SeenLock,
  shown: Lease,
): Promise<Lease & Pick<LockTraits, 'otherKeys'>> => {
  const { on, key, contract, hasSession } = lock;
  const { ownTtl = PREFLIGHT_TTL, leaseInValue } = shown;
  const isExclusive = hasOneHolder(contract);
  if (
    (hasSession && isExclusive) ||
    (await handTo(bed, SECOND_COPY, LONGEST_LEASE)) === undefined
  ) {
    return shown;
  }
  const { own, otherKeys } = isExclusive
    ? { own: key, otherKeys: [] }
    : await otherKeysOf(bed, lock);
  const known = { ...shown, ...(otherKeys.length > 0 && { otherKeys }) };
  if (hasSession) return known;
  if (ownTtl === null || ownTtl > LONGEST_LEASE) {
    return { ...known, ...(isExclusive && (await hiddenLeaseOf(bed, lock))) };
  }
  const quorum =
    ARRANGEMENTS[on].grants === 'majority'
      ? Math.floor((await bed.servers.serversInUse(own)).used.length / 2) + 1
      : 1;
  const renews = await movesItsEnd(bed, {
    key: own,
    quorum,
    inValue: leaseInValue && ownTtl,
    step: clientsOf(on)?.leaseStep ?? 1,
  });
  // A time to live beyond the requested lease may only clean up, if rivals read the value.
  const limit = PREFLIGHT_TTL + millis(SERVER_DELAY);
  const mayCleanUp =
    isExclusive &&
    !leaseInValue &&
    ownTtl > limit &&
    can(on, 'redis') &&
    mayReadValue(bed.events, SECOND_COPY);
  const hidden = mayCleanUp ? await hiddenLeaseOf(bed, lock, limit) : {};
  return { ...known, ...(renews && { renews }), ...(hidden.ownTtl === PREFLIGHT_TTL && hidden) };
};
