/**
 * Finds the key of a custom lock, in the first part of its preflight. One instance takes the lock
 * and releases it. The lock's key is one that changed on the servers with the acquire, and again
 * with the release.
 *
 * For example, a program sets `lock:orders` and increments `stats`, and deletes only the former
 * when it releases. Its key is `lock:orders`.
 */

import { UsageError } from '../../../model/errors.ts';
import type { EventOf } from '../../../model/event.ts';
import { type Millis, type Nanos, nanosToMillis } from '../../../model/time.ts';
import type { TopologyKind } from '../../../model/topology.ts';
import { clientsOf } from '../../../servers/kinds.ts';
import {
  didNotWait,
  endHold,
  HOLD_LIMIT,
  holdAgain,
  reportedTraits,
  type StatedTraits,
  UNGATED_HOLD,
} from './first-instance.ts';
import { awaitEntry, handTo, keepsLockInWords } from './lease-experiments.ts';
import {
  changedKeys,
  hasExpired,
  keyGoneBeforeEnter,
  keyOfLock,
  noKeyFound,
  observedLeaseOf,
  RELEASE_LIMIT,
  releasedKeys,
  removedKeys,
} from './observed-keys.ts';
import { UNSEEN, type UnseenLock } from './outcome.ts';
import {
  FIRST_INSTANCE,
  type PreflightBed,
  type PreflightOptions,
  SECOND_INSTANCE,
} from './preflight-bed.ts';
import { checkSecondInstanceAsks } from './second-instance.ts';
import { shortLeaseOn } from './seen-lease.ts';
import type { EventsByNode, Keys } from './server-inspector.ts';

export interface FirstHold {
  readonly kind: 'seen';
  readonly reported: StatedTraits;
  /** The lock's key on the servers. */
  readonly key: string;
  readonly keysDuringHold: Keys;
  /** How long the instance took to get the lock. */
  readonly acquireTime: Millis;
  /** The lock stayed taken after its release. */
  readonly keepsLock?: true;
}

/** The keys on the servers while the first instance has the lock. */
interface HeldKeys {
  readonly held: Keys;
  /** The keys that may be the lock. */
  readonly candidates: readonly string[];
  /** The candidates are ordinary rows of a database, since nothing there looked like a lock. */
  readonly areRecords: boolean;
}

/**
 * Inspects the hold that began with `enter`, and ends it. It also starts the second instance, and
 * checks that the program waits for its orders.
 * @throws UsageError for a mistake in the lock
 */
export const inspectFirstHold = async (
  bed: PreflightBed,
  name: string,
  on: TopologyKind,
  keysBefore: Keys,
  enter: EventOf<'enter'>,
  { contract: statedContract, say, ttl }: PreflightOptions,
): Promise<FirstHold | UnseenLock> => {
  const { servers, contenders } = bed;
  const invokedAt = bed.events.find((event) => event.type === 'invoke')?.at ?? enter.at;
  const acquireTime = nanosToMillis(enter.at - invokedAt);
  const keysAtEntry = await servers.keys();
  const keyEventsAtEntry = await servers.keyEvents();
  // A program that does not wait for the order to release gets the time to show that.
  await bed.rest(UNGATED_HOLD);
  let reported = await reportedTraits(contenders, name, statedContract);
  const { word: printedName } = reported;
  const heldKeys = await findCandidates(bed, name, printedName, keysBefore, keysAtEntry);
  const { held, candidates, areRecords } = heldKeys;
  // Only its removal at the release tells the lock's row from other data.
  if (areRecords && (candidates.length === 0 || mayKeepKey(reported))) return UNSEEN;
  if (candidates.length === 0) {
    await checkMissingKey(bed, name, on, { printedName, invokedAt, acquireTime, keyEventsAtEntry });
    return UNSEEN;
  }
  bed.startSecondInstance(leaseOfSecondInstance(on, printedName, heldKeys, ttl));
  await endHold(bed, name, printedName);

  let released = mayKeepKey(reported) ? candidates : await awaitRelease(bed, printedName, heldKeys);
  if (areRecords && released.length !== 1) return UNSEEN;
  const hold = { kind: 'seen', keysDuringHold: held, acquireTime } as const;
  if (released.length === 0) {
    const reason = await whyKeysStay(bed, name, on, printedName, candidates);
    if (reason === 'other-data') return UNSEEN;
    if (reason === 'kept-lock') {
      // That is a bug for a run to prove, so the preflight accepts the lock.
      say(keepsLockInWords(name));
      return { ...hold, reported, key: keyOfLock(printedName, held, candidates), keepsLock: true };
    }
    say(`${name} does not release its record, so it is tested as an election (--leader).`);
    reported = { ...reported, contract: { ...reported.contract, leader: true } };
    released = candidates;
  }
  await checkWaitsForOrders(bed, name, printedName, acquireTime);
  return { ...hold, reported, key: keyOfLock(printedName, held, released) };
};

/**
 * Explains a release that has changed no key. The winner of an election never releases, but an
 * election is assumed only on the kinds of server where most locks are elections.
 * @throws UsageError if nothing explains it
 */
const whyKeysStay = async (
  bed: PreflightBed,
  name: string,
  on: TopologyKind,
  printedName: string,
  candidates: readonly string[],
): Promise<'kept-lock' | 'other-data' | 'election'> => {
  const hasElections = clientsOf(on)?.hasElections;
  if (!hasElections && (await blocksSecondInstance(bed, name, printedName))) {
    bed.ruleOutRefusals(`${name} has finished its release, and the lock stays taken`);
    return 'kept-lock';
  }
  // If the second instance got the lock although the keys have stayed, they are other data, such as
  // a counter. In a database, the real lock may always be some other row.
  if (bed.servers.hasRecords || (!hasElections && hasReleased(bed))) return 'other-data';
  if (!hasElections) throw keyStaysError(name, candidates[0]);
  return 'election';
};

interface HoldWithoutKey {
  readonly printedName: string;
  /** When the test ordered the first instance to acquire the lock. */
  readonly invokedAt: Nanos;
  readonly acquireTime: Millis;
  readonly keyEventsAtEntry: EventsByNode;
}

/**
 * The first instance has the lock, and no key shows that. A lock need not be a key: it can be a
 * subscription, for example. This ends the hold.
 * @throws UsageError if the program has a mistake that explains the missing key
 */
const checkMissingKey = async (
  bed: PreflightBed,
  name: string,
  on: TopologyKind,
  { printedName, invokedAt, acquireTime, keyEventsAtEntry }: HoldWithoutKey,
): Promise<void> => {
  const hasAskedServers = bed.events.some(({ type, at }) => type === 'request' && at >= invokedAt);
  const keyGoneError = keyGoneBeforeEnter(name, printedName, keyEventsAtEntry);
  // A key was removed before the entry. It was the lock only if a second instance can now get in.
  const wasLockLost =
    keyGoneError && (await admitsSecondInstance(bed, name, printedName, acquireTime));
  await endHold(bed, name, printedName);
  if (wasLockLost) throw keyGoneError;
  if (!hasAskedServers) throw noKeyFound(name, on);
};

/** Starts the second instance, and tells whether it enters while the first one is inside. */
const admitsSecondInstance = async (
  bed: PreflightBed,
  name: string,
  printedName: string,
  acquireTime: Millis,
): Promise<boolean> => {
  bed.startSecondInstance();
  await checkSecondInstanceAsks(bed, name, printedName);
  const limit = FREE_LOCK_GRANT_TIME + 2 * acquireTime;
  return (
    (await awaitEntry(bed, 'a second instance to be kept out', SECOND_INSTANCE, limit)) !==
    undefined
  );
};

/**
 * The second instance gets a short lease, so that a renewal shows sooner. Undefined if the lease is
 * fixed or belongs to a session, which leaves it the same as the first instance's.
 */
const leaseOfSecondInstance = (
  on: TopologyKind,
  printedName: string,
  { held, candidates }: HeldKeys,
  requested: Millis | undefined,
): Millis | undefined => {
  const canUseShortLease =
    observedLeaseOf([held], keyOfLock(printedName, held, candidates)).kind === 'requested' &&
    !clientsOf(on)?.sessions;
  return canUseShortLease ? shortLeaseOn(on, requested) : undefined;
};

/** A leader, and a lock for periodic work, are allowed to leave their key in place. */
const mayKeepKey = ({ contract }: StatedTraits): boolean =>
  Boolean(contract?.leader ?? contract?.oncePer);

/**
 * On a busy machine, a short lease may end before its key is seen. Up to this many holds are tried.
 */
const MOST_HOLDS = 3;

/**
 * Finds the keys that may be the lock, which are the keys that the acquire has changed. The first
 * instance must hold the lock.
 */
const findCandidates = async (
  bed: PreflightBed,
  name: string,
  printedName: string,
  keysBefore: Keys,
  keysAtEntry: Keys,
): Promise<HeldKeys> => {
  const { servers } = bed;
  let held = keysAtEntry;
  let candidates = changedKeys(keysBefore, held);
  // Servers may report late that a lease has ended, so their events are read anew each time.
  for (
    let holds = 1;
    holds < MOST_HOLDS &&
    candidates.length === 0 &&
    hasExpired(printedName, await servers.keyEvents());
    holds += 1
  ) {
    await endHold(bed, name, printedName);
    held = await holdAgain(bed);
    candidates = changedKeys(keysBefore, held);
  }
  const areRecords = candidates.length === 0 && servers.hasRecords && bed.usedServers.size > 0;
  if (!areRecords) return { held, candidates, areRecords };
  // The program has used a database, but nothing there looks like a lock. From now on, `keys` lists
  // ordinary rows.
  servers.turnToRecords();
  const records = await servers.keys();
  return { held: records, candidates: [...records.keys()], areRecords };
};

/** @returns the candidates that the release has removed or changed */
const awaitRelease = (
  bed: PreflightBed,
  printedName: string,
  { held, candidates, areRecords }: HeldKeys,
): Promise<readonly string[]> =>
  areRecords ? removedKeys(bed, candidates) : keysOfRelease(bed, printedName, held, candidates);

const keyStaysError = (name: string, key: string | undefined): UsageError =>
  new UsageError(`${name} still had its key ${key} ${RELEASE_LIMIT / 1_000} s after the hold`, {
    hint: 'Does it release the lock, and over the connection that took it? If it is meant to keep it, add --leader or --once-per.',
  });

/**
 * A program that does not wait for the order to release may simply have worked for longer than the
 * hold lasted. It then takes that order as permission for its next attempt, and enters unasked.
 * @throws UsageError if it does
 */
const checkWaitsForOrders = async (
  bed: PreflightBed,
  name: string,
  printedName: string,
  acquireTime: Millis,
): Promise<void> => {
  await bed.rest(
    UNGATED_HOLD + Math.min(acquireTime, HOLD_LIMIT),
    'a sign that it enters without permission',
  );
  if ((await bed.contenders.traits(FIRST_INSTANCE)).entersUnasked)
    throw didNotWait(name, printedName);
};

const hasReleased = ({ events }: PreflightBed): boolean =>
  events.some((event) => event.type === 'ok' && event.f === 'release');

/** An instance gets a free lock within this time. */
const FREE_LOCK_GRANT_TIME: Millis = 1_000;

/**
 * Whether the first instance has finished its release, and the second one stays out until the key
 * expires.
 */
const blocksSecondInstance = async (
  bed: PreflightBed,
  name: string,
  printedName: string,
): Promise<boolean> => {
  if (!hasReleased(bed)) return false;
  await checkSecondInstanceAsks(bed, name, printedName);
  const secondEnteredAt = await handTo(bed, SECOND_INSTANCE, FREE_LOCK_GRANT_TIME);
  return secondEnteredAt === undefined || hasExpired(printedName, await bed.servers.keyEvents());
};

/**
 * Waits for the release to remove or change a key. Another key, such as a counter, may happen to
 * expire first. So a key with the same name as the lock is checked before the others.
 */
const keysOfRelease = async (
  bed: PreflightBed,
  printedName: string,
  held: Keys,
  candidates: readonly string[],
): Promise<readonly string[]> => {
  const namedKeys = candidates.includes(printedName)
    ? await releasedKeys(bed, held, [printedName])
    : [];
  const otherKeys = candidates.filter((key) => key !== printedName);
  return namedKeys.length > 0 || otherKeys.length === 0
    ? namedKeys
    : releasedKeys(bed, held, otherKeys);
};
