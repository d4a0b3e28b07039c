/**
 * Classifies an overlap by the first class that applies to either holder (docs/verdicts.md lists
 * them in order).
 */

import { longestOf } from '../../../history/fault-spans.ts';
import { grantingNodes } from '../../../history/grant.ts';
import { lastRenewalOf, lastSightingOf } from '../../../history/held-key.ts';
import {
  decisionOf,
  type Grant,
  type GrantDecision,
  type Hold,
  type LeaseExtension,
  leaseEndWith,
} from '../../../history/holds.ts';
import type { HoldSource } from '../../../history/lock-model.ts';
import { lapseOf, lastSeenAlive, lossOf } from '../../../history/loss.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import { TAP } from '../../../model/conversation.ts';
import type { OverlapClass } from '../../../model/failures.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { processOf } from '../../../model/life.ts';
import type { Nanos } from '../../../model/time.ts';
import {
  CLOCK_ERROR,
  leastRemaining,
  nearlyAll,
  RECORDING_LAG,
  renewalInterval,
} from '../../../model/tolerances.ts';
import { serverFreezes } from '../hold-ups.ts';
import { classOfApplication } from './application-overlaps.ts';
import { leaseBefore, mayHaveHadLease } from './free-periods.ts';
import { classOfSelfDriven, classOfUnseen } from './inferred-class.ts';
import { classOfService } from './service-overlaps.ts';

/** Sorts two holds by their `ok` lines, or by their `enter` lines if there are none. */
export const inGrantOrder = (one: Hold, other: Hold, run: RunState): readonly [Hold, Hold] => {
  // A program that entered only after its lease had expired was granted the lock first. One that
  // never had a lease is the intruder, however long it had waited.
  const position = (hold: Hold): number =>
    leaseBefore(hold, run) === undefined ? (hold.grant?.okLine ?? hold.enterLine) : 0;
  return position(one) <= position(other) ? [one, other] : [other, one];
};

type Classifier = (earlier: Hold, later: Hold, run: RunState) => OverlapClass;

const classByGrants: Classifier = (earlierHold, laterHold, run) => {
  const earlier = earlierHold.grant;
  const later = laterHold.grant;
  if (!earlier || !later) {
    if (leaseBefore(earlierHold, run) !== undefined) return 'overrun';
    if (run.lock.lease === undefined) return 'split-brain';
    // Without an earlier lease, the contender entered without a grant, or its server lost the key.
    return earlierHold.keylessSince === undefined && laterHold.keylessSince === undefined
      ? 'undetermined'
      : 'split-brain';
  }
  // One of them has no key. It is an intruder, unless it may have had an earlier lease and entered
  // late.
  if (isOneKey(earlierHold, earlier, later, run)) {
    return [earlierHold, laterHold].some((hold) => mayHaveHadLease(hold, run))
      ? 'undetermined'
      : 'split-brain';
  }
  const entered = Math.max(earlierHold.enterAt, laterHold.enterAt);
  const possible = earlier.extensions.filter((extension) =>
    mayHaveTakenEffect(extension, earlier, later, run),
  );
  const lostAt = Math.min(
    lapseOf(earlierHold, run),
    run.lock.lease === undefined ? endWithoutLease(earlierHold, earlier, later, run) : NEVER,
  );
  // If both write the same value, the observed key may belong to the other.
  const aliveAt = earlier.token === later.token ? 0 : lastSeenAlive(earlierHold, run);
  const shortest: LeaseCourse = {
    extensions: possible.filter(({ confirmed }) => confirmed),
    aliveAt,
    endedAt: Math.min(lostAt, earlier.releaseInvokedAt ?? lostAt),
  };
  const longest: LeaseCourse = {
    extensions: possible,
    aliveAt,
    endedAt: Math.min(lostAt, earlier.releaseConfirmedAt),
  };
  // A pause during acquire, or an unconfirmed extension or release, makes the class undetermined
  // only if it would change the class.
  const [firstClass, ...otherClasses] = (['earliest', 'latest'] as const).flatMap((when) => {
    const decided = [earlier, later].map((grant): Decided => [grant, decisionOf(grant, when)]) as [
      Decided,
      Decided,
    ];
    return [shortest, longest].map((course) => classAsDecided(decided, course, entered));
  });
  return firstClass !== undefined && otherClasses.every((other) => other === firstClass)
    ? firstClass
    : 'undetermined';
};

export const CLASSIFIERS: Readonly<Record<HoldSource, Classifier>> = {
  grants: classByGrants,
  unseen: classOfUnseen,
  'self-driven': (earlier, later, run) =>
    (run.begin.application
      ? classOfApplication
      : run.begin.witness
        ? classOfService
        : classOfSelfDriven)(earlier, later, run),
};

/**
 * Whether one observed key was taken for the key of both grants: its value, its servers and its
 * expiry time are the same. Two different keys cannot expire together, since the first one keeps
 * others out until it is gone.
 */
export const isOneKey = (hold: Hold, earlier: Grant, later: Grant, run: RunState): boolean =>
  earlier.token !== '' &&
  earlier.token === later.token &&
  earlier.until !== undefined &&
  Math.abs(earlier.until - (later.until ?? NEVER)) < CLOCK_ERROR &&
  (lossOf(hold, run)?.at ?? NEVER) > later.okAt &&
  grantingNodes(earlier).some((node) => grantingNodes(later).includes(node));

type Decided = readonly [Grant, GrantDecision];

/**
 * A possible course of the earlier lease: the extensions that took effect, and when it ended
 * regardless of them.
 */
interface LeaseCourse {
  readonly extensions: readonly LeaseExtension[];
  /** Its key was seen until then, whatever the lock reported. */
  readonly aliveAt: Nanos;
  readonly endedAt: Nanos;
}

const classAsDecided = (
  decided: readonly [Decided, Decided],
  { extensions, aliveAt, endedAt }: LeaseCourse,
  entered: Nanos,
): OverlapClass => {
  if (decided.some(([, { at, leaseEnd }]) => leaseEnd <= at)) return 'expired-grant';
  const [[, { leaseEnd }], [, { at: laterGrantedAt }]] = decided;
  const earlierExpiredAt = Math.max(aliveAt, leaseEndWith(extensions, laterGrantedAt, leaseEnd));
  if (Math.min(endedAt, earlierExpiredAt) <= laterGrantedAt) return 'overrun';
  return decided.some(([{ thefts }]) => thefts.some((theft) => theft.at < entered))
    ? 'chained'
    : 'split-brain';
};

/**
 * When a lock without a ttl ended by right, before the later grant. `Infinity` if it did not: then
 * the lock failed.
 */
const endWithoutLease = (hold: Hold, earlier: Grant, later: Grant, run: RunState): Nanos => {
  const { hiddenLease = NEVER, session } = run.lock;
  const closedAt = connectionEndOf(earlier, later, run);
  if (closedAt !== undefined) return Math.min(closedAt, later.okAt);
  // If a fault came before the first observation, the grant of a session is the last sight of its
  // key.
  const sighting = lastSightingOf(hold);
  const isSessionGrant = !sighting && session !== undefined && grantingNodes(earlier).length > 0;
  const seenAt = isSessionGrant ? earlier.okAt : sighting?.at;
  if (seenAt === undefined) return NEVER;
  // The program counts its lease from its own clock, a moment before the grant is observed.
  const leasedAt = lastRenewalOf(hold, later.okAt, run) ?? earlier.start;
  if (leasedAt + nearlyAll(hiddenLease) <= later.okAt) {
    return Math.min(leasedAt + hiddenLease, later.okAt);
  }
  if (earlier.thefts.length > 0 || mayHaveForgotten(earlier.invokeLine, later.okLine, run)) {
    return NEVER;
  }
  const isLost = lossOf(hold, run) !== undefined;
  const hasEnded =
    sighting?.expiry === undefined
      ? hasSessionEnded(earlier, later, { seenAt, isLost }, run)
      : isLost && isHolderHit(earlier, later, run);
  return hasEnded ? seenAt : NEVER;
};

const isHolderHit = (
  { contender, invokedAt }: Grant,
  later: Grant,
  { faults }: RunState,
): boolean => faults.disturbing(contender, 'links', invokedAt, later.okAt).length > 0;

/** When a fault closed a connection of the earlier holder, if its lock may have ended with it. */
export const connectionEndOf = (earlier: Grant, later: Grant, run: RunState): Nanos | undefined => {
  if (
    !run.lock.mayEndWithConnection ||
    earlier.thefts.length > 0 ||
    !isHolderHit(earlier, later, run)
  ) {
    return undefined;
  }
  const until =
    later.okAt + RECORDING_LAG + run.pauses.longest(TAP, earlier.start, later.okAt + RECORDING_LAG);
  return run.traffic.disconnectsOf(processOf(earlier.contender), earlier.start, until)[0];
};

const hasSessionEnded = (
  earlier: Grant,
  later: Grant,
  { seenAt, isLost }: { seenAt: Nanos; isLost: boolean },
  run: RunState,
): boolean => {
  const { session = 0 } = run.lock;
  const isHit = isHolderHit(earlier, later, run);
  // No session ends so early by itself.
  if (!isHit && later.okAt - earlier.start <= leastRemaining(session)) return false;
  if (isLost) return true;
  // On a busy machine the next observation may come after the holder has left. Then the later grant
  // shows that a held-up session had ended.
  const isHeldUp =
    isHit || longestOf(serverFreezes(run), earlier.start, later.okAt) > renewalInterval(session);
  return isHeldUp && seenAt < later.okAt && earlier.token !== later.token;
};

/**
 * A server that only stands still forgets nothing, though its sessions may end. Where replicas can
 * take over, any fault may lose a key.
 */
const mayHaveForgotten = (
  fromLine: number,
  toLine: number,
  { faults, servers }: RunState,
): boolean => {
  const losses = faults
    .between(fromLine, toLine)
    .filter(({ kind }) => servers.needs === 'primary' || effectsOf(kind).losesKeys);
  const hit = servers.nodes.filter((node) =>
    losses.some(({ targets }) => targets.includes(node)),
  ).length;
  // Servers that decide by majority lose nothing with a minority.
  return servers.isReplicatedQuorum ? 2 * hit >= servers.nodes.length : hit > 0;
};

/**
 * Whether an unconfirmed extension may have taken effect on enough nodes. A silent node did not
 * apply it if that node later granted the lock to the other contender, unless a fault had made it
 * forget the key.
 */
const mayHaveTakenEffect = (
  { confirmed, answers }: LeaseExtension,
  earlier: Grant,
  later: Grant,
  { faults, servers }: RunState,
): boolean => {
  const nodes = grantingNodes(earlier);
  if (confirmed || nodes.length === 0) return true;
  const granted = grantingNodes(later);
  const unlocked = (
    servers.isReplicatedQuorum && granted.length > 0 ? servers.nodes : granted
  ).filter(
    (node) =>
      !faults
        .between(earlier.invokeLine, later.okLine)
        .some(({ targets }) => targets.includes(node)),
  );
  const said = new Map(answers.map((answer) => [answer.node, answer.said]));
  const mayHaveApplied = (node: string): boolean => {
    const answer = said.get(node) ?? 'timeout';
    return (
      answer === '1' || ((answer === 'timeout' || answer === 'error') && !unlocked.includes(node))
    );
  };
  return (
    [...new Set([...nodes, ...said.keys()])].filter(mayHaveApplied).length >= servers.grantsNeeded
  );
};
