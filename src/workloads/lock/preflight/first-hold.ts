/**
 * Finds the key of a custom lock, in the first part of its preflight. One instance takes the lock
 * and releases it. The lock's key is one that changed on the servers with the acquire, and again
 * with the release.
 *
 * For example, a program sets `lock:orders` and increments `stats`, and deletes only the former
 * when it releases. Its key is `lock:orders`.
 */

import { hasOneHolder } from '../../../model/contract.ts';
import { type LockTraits, PREFLIGHT_TTL } from '../../../model/custom-lock.ts';
import { UsageError } from '../../../model/errors.ts';
import type { EventOf } from '../../../model/event.ts';
import { encodeLease, fixedAt, type Lease } from '../../../model/lease.ts';
import { type Millis, nanosToMillis } from '../../../model/time.ts';
import type { TopologyKind } from '../../../model/topology.ts';
import { clientsOf } from '../../../servers/kinds.ts';
import { reportedTraits, type StatedTraits, UNGATED_HOLD } from './first-instance.ts';
import { keepsLockInWords } from './lease-experiments.ts';
import { didNotWait, endHold, HANDOVER_LIMIT, handTo, holdAgain, keepsRivalOut } from './moves.ts';
import {
  changedKeys,
  changesUntil,
  hasExpired,
  keyOfLock,
  lastRemoval,
  leaseOfInstance,
  noKeyFound,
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
import type { Keys } from './server-inspector.ts';

export interface SeenTraits {
  readonly kind: 'seen';
  readonly traits: LockTraits;
}

/**
 * The traits of a lock that gets no second hold. Its `sameValue` and `fenced` are not examined, and
 * stay false.
 */
const afterOneHold = (
  stated: StatedTraits & Pick<LockTraits, 'key' | 'keepsLock'>,
  lease: Lease,
): SeenTraits => ({
  kind: 'seen',
  traits: { ...stated, ...encodeLease(lease), sameValue: false, fenced: false },
});

/** A hold after which the lock can be taken again. */
export interface FirstHold {
  readonly kind: 'released';
  readonly reported: StatedTraits;
  /** The lock's key on the servers. */
  readonly key: string;
  readonly keysDuringHold: Keys;
  /** How long the instance took to get the lock. */
  readonly acquireTime: Millis;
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
): Promise<FirstHold | SeenTraits | UnseenLock> => {
  const { servers, contenders } = bed;
  const invokedAt = bed.events.find((event) => event.type === 'invoke')?.at ?? enter.at;
  const acquireTime = nanosToMillis(enter.at - invokedAt);
  const keysAtEntry = await servers.keys();
  // A program that does not wait for the order to release gets the time to show that.
  await bed.rest(UNGATED_HOLD);
  let reported = await reportedTraits(contenders, name, statedContract);
  const { word: printedName } = reported;
  const heldKeys = await findCandidates(bed, name, printedName, keysBefore, keysAtEntry);
  const { held, candidates, areRecords } = heldKeys;
  // Only its removal at the release tells the lock's row from other data.
  if (areRecords && (candidates.length === 0 || mayKeepKey(reported))) return UNSEEN;
  if (candidates.length === 0) return explainMissingKey(bed, name, on, reported, acquireTime);
  bed.startSecondInstance(await leaseOfSecondInstance(bed, on, printedName, heldKeys, ttl));
  await endHold(bed, name, printedName);

  let released = mayKeepKey(reported) ? candidates : await awaitRelease(bed, printedName, heldKeys);
  if (areRecords && released.length !== 1) return UNSEEN;
  if (released.length === 0) {
    const outcome = await explainStayingKeys(bed, name, on, { reported, ...heldKeys }, say);
    if (outcome !== 'election') return outcome;
    say(`${name} does not release its record, so it is tested as an election (--leader).`);
    reported = { ...reported, contract: { ...reported.contract, leader: true } };
    released = candidates;
  }
  await checkWaitsForOrders(bed, name, printedName, acquireTime);
  const key = keyOfLock(printedName, held, released);
  if (hasOneHolder(reported.contract) && (await isSharedCount(bed, key, enter))) return UNSEEN;
  if (!reported.contract?.oncePer) {
    return { kind: 'released', reported, key, keysDuringHold: held, acquireTime };
  }
  // The lock is not granted again before the next period.
  await checkSecondInstanceAsks(bed, name, printedName);
  return afterOneHold({ ...reported, key }, await leaseOfInstance(bed, [held], key));
};

/**
 * Whether the acquire has only counted up or down, in a key that outlasts the release. All holders
 * share such a key, so it does not show who has the lock.
 */
const isSharedCount = async (
  bed: PreflightBed,
  key: string,
  enter: EventOf<'enter'>,
): Promise<boolean> => {
  const grant = changesUntil(bed, key, enter).at(-1);
  return grant?.adds === true && grant.entry === undefined && (await bed.servers.keys()).has(key);
};

/**
 * Explains a release that has changed no key. The winner of an election never releases, but an
 * election is assumed only on the kinds of server where most locks are elections.
 * @throws UsageError if nothing explains it
 */
const explainStayingKeys = async (
  bed: PreflightBed,
  name: string,
  on: TopologyKind,
  { reported, held, candidates }: HeldKeys & Pick<FirstHold, 'reported'>,
  say: (line: string) => void,
): Promise<SeenTraits | UnseenLock | 'election'> => {
  const { word: printedName } = reported;
  const hasElections = clientsOf(on)?.hasElections;
  if (!hasElections && (await blocksSecondInstance(bed, name, printedName))) {
    bed.ruleOutRefusals(`${name} has finished its release, and the lock stays taken`);
    // That is a bug for a run to prove, with a lease that is long enough to show it.
    say(keepsLockInWords(name));
    const key = keyOfLock(printedName, held, candidates);
    const lease = await leaseOfInstance(bed, [held], key);
    const longLease = lease.kind === 'requested' ? fixedAt(PREFLIGHT_TTL) : lease;
    return afterOneHold({ ...reported, key, keepsLock: true }, longLease);
  }
  // If the second instance got the lock although the keys have stayed, they are other data, such as
  // a counter. In a database, the real lock may always be some other row.
  if (bed.servers.hasRecords || (!hasElections && hasReleased(bed))) return UNSEEN;
  if (!hasElections) throw keyStaysError(name, candidates[0]);
  return 'election';
};

/**
 * The first instance has the lock, and no key shows that. A lock need not be a key: it can be a
 * subscription, for example.
 * @throws UsageError if the program has a mistake that explains the missing key
 */
const explainMissingKey = async (
  bed: PreflightBed,
  name: string,
  on: TopologyKind,
  reported: StatedTraits,
  acquireTime: Millis,
): Promise<SeenTraits | UnseenLock> => {
  const { word: printedName, contract } = reported;
  const invokedAt = bed.events.find(({ type }) => type === 'invoke')?.at ?? 0;
  const hasAskedServers = bed.run.traffic.sentBy(FIRST_INSTANCE, invokedAt, bed.now).length > 0;
  const removal = await lastRemoval(bed, printedName);
  // A program that does not wait for the test has left by now, which explains a missing key too.
  if (removal && bed.run.turns.isInside(FIRST_INSTANCE)) {
    const { key, node = 'its servers', what } = removal;
    // A reentrant lock is acquired twice and released once before the instance enters. If that has
    // removed the key, the lock has broken the very promise under test, which a run must judge.
    if (contract?.reentrant && what === 'deleted') {
      return afterOneHold({ ...reported, key }, await leaseOfInstance(bed, [], key));
    }
    // The key was the lock only if a second instance can now get in.
    bed.startSecondInstance();
    await checkSecondInstanceAsks(bed, name, printedName);
    if (!(await keepsRivalOut(bed, FREE_LOCK_GRANT_TIME + 2 * acquireTime))) {
      await endHold(bed, name, printedName);
      throw new UsageError(
        `${name} printed \`enter ${printedName}\` after its key ${key} on ${node} had ${what === 'deleted' ? 'been deleted' : what}`,
        {
          hint: 'Is its lease too short, or is it released before the work is over, as by an inner function or after a missing `await`? Test a lock that its holder takes twice with --reentrant.',
        },
      );
    }
  }
  await endHold(bed, name, printedName);
  if (!hasAskedServers) throw noKeyFound(name, on);
  return UNSEEN;
};

/**
 * The second instance gets a short lease, so that a renewal shows sooner. Undefined if the lease is
 * fixed or belongs to a session, which leaves it the same as the first instance's.
 */
const leaseOfSecondInstance = async (
  bed: PreflightBed,
  on: TopologyKind,
  printedName: string,
  { held, candidates }: HeldKeys,
  requested: Millis | undefined,
): Promise<Millis | undefined> => {
  const lease = await leaseOfInstance(bed, [held], keyOfLock(printedName, held, candidates));
  const canUseShortLease = lease.kind === 'requested' && !clientsOf(on)?.sessions;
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
  for (let holds = 1; holds < MOST_HOLDS && candidates.length === 0; holds += 1) {
    if (!(await hasExpired(bed, printedName))) break;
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
    UNGATED_HOLD + Math.min(acquireTime, HANDOVER_LIMIT),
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
  return secondEnteredAt === undefined || hasExpired(bed, printedName);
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
