/**
 * The second part of a custom lock's preflight, when its key is known. The first instance takes the
 * lock again, and a second instance asks for it meanwhile. That shows the lease, whether a waiter
 * gives up or queues, and whether each holder writes a value of its own.
 */

import { hasOneHolder, MUTEX } from '../../../model/contract.ts';
import type { LockTraits } from '../../../model/custom-lock.ts';
import { encodeLease } from '../../../model/lease.ts';
import { lockNameOf } from '../../../model/postgres-lock.ts';
import type { Contract } from '../../../model/stored/contract.ts';
import type { Millis } from '../../../model/time.ts';
import { hasAbility, type TopologyKind } from '../../../model/topology.ts';
import { leaseComputedFrom } from './computed-lease.ts';
import type { FirstHold, SeenTraits } from './first-hold.ts';
import { checkConfined } from './first-instance.ts';
import { isLeaseNeeded } from './lease-experiments.ts';
import { leaseInValue, mayReadValue } from './lease-in-value.ts';
import { HANDOVER_LIMIT, holdAgain } from './moves.ts';
import {
  contentIn,
  expires,
  leaseOfInstance,
  leaseOfSession,
  RELEASE_LIMIT,
  remainingTtl,
  valueIn,
} from './observed-keys.ts';
import { UNSEEN, type UnseenLock } from './outcome.ts';
import { type PreflightBed, type PreflightOptions, SECOND_INSTANCE } from './preflight-bed.ts';
import { checkSecondInstanceAsks, competeForLock } from './second-instance.ts';
import { completeLease } from './seen-lease.ts';
import type { Keys } from './server-inspector.ts';

/**
 * Scenarios keep contenders waiting in a queue this long, so the preflight checks whether a waiter
 * gives up sooner.
 */
const QUEUE_WATCH_TIME: Millis = 2_500;

/** The lock is unseen after all if its row in a database turns out not to show who has it. */
export const inspectSecondHold = async (
  bed: PreflightBed,
  name: string,
  on: TopologyKind,
  { reported, key, keysDuringHold: keysInFirstHold, acquireTime }: FirstHold,
  options: PreflightOptions,
): Promise<SeenTraits | UnseenLock> => {
  const { confinedOn, say } = options;
  const { servers } = bed;
  const { contract = MUTEX } = reported;
  const isConfined = confinedOn !== undefined;
  await checkSecondInstanceAsks(bed, name, reported.word);
  const keysWhenFree = await servers.keys();
  // A leader need not release its lock, so it may have to wait until its own earlier lease has
  // ended.
  const keysInSecondHold = await holdAgain(bed, contract.leader ? HANDOVER_LIMIT : RELEASE_LIMIT);
  const value = valueIn(keysInSecondHold, key);
  // A row is the lock only if the second hold writes it again. Otherwise each hold, or each
  // instance, has a row of its own.
  const isRow = isExclusiveRow(key, contract);
  if (isRow && !isTakenAgain(value, valueIn(keysWhenFree, key), contract)) return UNSEEN;
  const repeatsValue = value === valueIn(keysInFirstHold, key);
  const session = await servers.session(key);
  const leaseFromValue = leaseStoredIn(keysInSecondHold, key, bed.wall, on, contract);
  const leaseFromServer = session
    ? await leaseOfSession(bed, key, session)
    : encodeLease(await leaseOfInstance(bed, [keysInFirstHold, keysInSecondHold], key));
  // With `handOver`, the second instance gets the lock after the first. That shows whether a
  // repeated value is the same for all instances, and whether a confined lock stays within its key
  // there too.
  const competition = {
    acquireTime,
    key,
    handOver: repeatsValue || isConfined,
    minWatchTime: minWatchTimeOn(on),
    contract,
    say,
  };
  const { value: valueOfSecondInstance, ...waiterTraits } = await competeForLock(
    bed,
    name,
    competition,
  );
  // The first instance wrote the same value twice, and the second was not seen to write this row.
  // So the row belongs to one instance, and is not the lock.
  if (isRow && repeatsValue && valueOfSecondInstance === undefined && !contract.leader) {
    return UNSEEN;
  }
  // A time in the key's value is a lease only if waiters read that value.
  const shownLease =
    leaseFromValue && mayReadValue(bed.events, SECOND_INSTANCE) ? leaseFromValue : leaseFromServer;
  const lock = {
    name,
    on,
    printedName: reported.word,
    key,
    contract,
    keysWhenFree,
    hasSession: session !== undefined,
  };
  // The slow experiments run only if a planned scenario depends on the lease, or if the lock allows
  // several holders. They then also find the further keys that those use.
  const needsExperiments = isLeaseNeeded(options) || !hasOneHolder(contract);
  const measuredLease = needsExperiments
    ? await bed.restartingPrograms(() => completeLease(bed, lock, shownLease))
    : shownLease;
  const computedLease = await bed.restartingPrograms(() =>
    leaseComputedFrom(bed, options.ttl, key, measuredLease),
  );
  await checkConfined(bed, name);
  const traits: LockTraits = {
    ...reported,
    key,
    ...measuredLease,
    ...computedLease,
    ...(isPermanent(keysWhenFree, key) && { staysWhenFree: true }),
    sameValue:
      repeatsValue && (valueOfSecondInstance === undefined || valueOfSecondInstance === value),
    ...waiterTraits,
    ...durabilityOf(bed),
    fenced: bed.events.some((event) => event.type === 'ok' && event.fencing !== undefined),
    ...(isConfined && { confined: true }),
  };
  return { kind: 'seen', traits };
};

/**
 * Whether the lock is a row of PostgreSQL with one holder, rather than an advisory lock or a key.
 */
const isExclusiveRow = (key: string, contract: Contract): boolean => {
  const form = lockNameOf(key)?.form;
  return form !== undefined && form !== 'advisory' && hasOneHolder(contract);
};

/** Whether the second hold has written the key. A leader's value may stay as it was. */
const isTakenAgain = (
  value: string | undefined,
  valueWhenFree: string | undefined,
  { leader }: Contract,
): boolean => value !== undefined && (Boolean(leader) || value !== valueWhenFree);

/** The lease of an exclusive lock on Redis whose value holds the time at which it ends. */
const leaseStoredIn = (
  keys: Keys,
  key: string,
  now: Millis,
  on: TopologyKind,
  contract: Contract,
) =>
  hasAbility(on, 'redis') && hasOneHolder(contract)
    ? leaseInValue(contentIn(keys, key), now, remainingTtl(keys, key))
    : undefined;

/**
 * How long a waiter is watched at least, to see whether it gives up. That matters only on servers
 * where locks commonly have a queue.
 */
const minWatchTimeOn = (on: TopologyKind): Millis =>
  hasAbility(on, 'queues') ? QUEUE_WATCH_TIME : 0;

const isPermanent = (keys: Keys, key: string): boolean => keys.has(key) && !expires(keys, key);

/** Whether the lock waits until its key is on replicas or on a disk, as with WAIT and WAITAOF. */
const durabilityOf = (bed: PreflightBed): Pick<LockTraits, 'waitsForReplicas' | 'waitsForDisk'> => {
  const shapes = new Set(bed.run.traffic.all.map(({ shape }) => shape));
  if (shapes.has('WAITAOF')) return { waitsForReplicas: true, waitsForDisk: true };
  return shapes.has('WAIT') ? { waitsForReplicas: true } : {};
};
