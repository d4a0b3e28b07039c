/**
 * Classifies an overlap. The first of these classes that applies to either holder is chosen:
 * `undetermined`, `expired-grant`, `overrun`, `chained` and `split-brain`.
 *
 * This file handles locks whose grants are recorded. `CLASSIFIERS` chooses the classifier for each
 * kind of evidence.
 */

import { longestOf } from '../../../history/fault-spans.ts';
import {
  decisionOf,
  type Grant,
  type GrantDecision,
  grantingNodes,
  type LeaseExtension,
  leaseEndWith,
} from '../../../history/grant.ts';
import { hasExpiredKeys, hasLeaseOfRival } from '../../../history/granted-entries.ts';
import { lastRenewalOf, lastSightingOf } from '../../../history/held-key.ts';
import type { Hold } from '../../../history/hold.ts';
import type { HoldSource } from '../../../history/lock-model.ts';
import { lapseOf, lastSeenAlive, lossOf } from '../../../history/loss.ts';
import type { RunState } from '../../../history/run-state.ts';
import { stolenAt } from '../../../history/thefts.ts';
import { NEVER } from '../../../history/time-span.ts';
import { PROXY } from '../../../model/conversation.ts';
import type { OverlapClass } from '../../../model/failures.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { processOf } from '../../../model/incarnation.ts';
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
import { expiredLeaseStartOf, mayHaveHadLease } from './free-periods.ts';
import { classOfSelfDriven, classOfUnseen } from './inferred-class.ts';
import { classOfService } from './service-overlaps.ts';

/**
 * Sorts two holds by the lines of their grants, or by their `enter` lines if they have no grant.
 */
export const inGrantOrder = (one: Hold, other: Hold, run: RunState): readonly [Hold, Hold] => {
  // A program that entered only after its lease had expired was granted the lock first, and gets
  // the position 0. A program that never had a lease is sorted by its `enter`, however long it had
  // waited.
  const position = (hold: Hold): number =>
    expiredLeaseStartOf(hold, run) === undefined ? (hold.grant?.okLine ?? hold.enterLine) : 0;
  return position(one) <= position(other) ? [one, other] : [other, one];
};

type Classifier = (earlier: Hold, later: Hold, run: RunState) => OverlapClass;

/** For an overlap in which at least one holder has no recorded grant. */
const classWithoutGrant: Classifier = (earlier, later, run) => {
  if (expiredLeaseStartOf(earlier, run) !== undefined) return 'overrun';
  if ([earlier, later].some((hold) => hasExpiredKeys(hold, run))) return 'overrun';
  if (run.lock.lease === undefined) return 'split-brain';
  // `keylessSince` marks a holder that is known to have entered without a running lease. It had no
  // expired one either, so it was never granted the lock, or its server lost the key. Without that
  // mark, the grant may only be missing from the history.
  return earlier.keylessSince === undefined && later.keylessSince === undefined
    ? 'undetermined'
    : 'split-brain';
};

const classByGrants: Classifier = (earlierHold, laterHold, run) => {
  const earlier = earlierHold.grant;
  const later = laterHold.grant;
  if (!earlier || !later || [earlierHold, laterHold].some((hold) => hasLeaseOfRival(hold, run))) {
    return classWithoutGrant(earlierHold, laterHold, run);
  }
  // If both grants show the same key, one holder has none. It entered without the lock, unless it
  // may have had an earlier lease and entered late.
  if (isOneKey(earlierHold, earlier, later, run)) {
    return [earlierHold, laterHold].some((hold) => mayHaveHadLease(hold, run))
      ? 'undetermined'
      : 'split-brain';
  }
  const bothInsideAt = Math.max(earlierHold.enterAt, laterHold.enterAt);
  const wasStolen = [earlier, later].some((grant) => stolenAt(grant, run) < bothInsideAt);
  const possibleExtensions = earlier.extensions.filter((extension) =>
    mayHaveTakenEffect(extension, earlier, later, run),
  );
  // Some locks end without a ttl on the server: by a lease that only the lock knows (a lapse), or
  // with their session or connection.
  const lostAt = Math.min(
    lapseOf(earlierHold, run),
    run.lock.lease === undefined ? endWithoutLease(earlierHold, earlier, later, run) : NEVER,
  );
  // If both holders write the same value, a key that was seen may be the later holder's. It then
  // proves nothing about the earlier lease.
  const aliveAt = earlier.token === later.token ? 0 : lastSeenAlive(earlierHold, run);
  // The earlier lease is at its shortest if only confirmed extensions took effect, and its release
  // did so when it was sent. It is at its longest if all extensions took effect, and the release
  // only when it was confirmed.
  const shortest: LeaseCourse = {
    extensions: possibleExtensions.filter(({ confirmed }) => confirmed),
    aliveAt,
    endedAt: Math.min(lostAt, earlier.releaseInvokedAt ?? lostAt),
  };
  const longest: LeaseCourse = {
    extensions: possibleExtensions,
    aliveAt,
    endedAt: Math.min(lostAt, earlier.releaseConfirmedAt),
  };
  // If a process was paused during its acquire, the moment of the grant is uncertain too. So the
  // overlap is classified four times: for the earliest and the latest such moment, each with the
  // shortest and the longest lease. The class is known only if all four agree.
  const [firstClass, ...otherClasses] = (['earliest', 'latest'] as const).flatMap((when) => {
    const decided = [decisionOf(earlier, when), decisionOf(later, when)] as const;
    return [shortest, longest].map((course) => classAsDecided(decided, course, wasStolen));
  });
  return firstClass !== undefined && otherClasses.every((other) => other === firstClass)
    ? firstClass
    : 'undetermined';
};

const classOfReportedHolds: Classifier = (earlier, later, run) => {
  if (run.subject.kind === 'measured-application') return classOfApplication(earlier, later, run);
  if (run.subject.kind === 'observed-service') return classOfService(earlier, later, run);
  return classOfSelfDriven(earlier, later, run);
};

export const CLASSIFIERS: Readonly<Record<HoldSource, Classifier>> = {
  grants: classByGrants,
  unseen: classOfUnseen,
  'self-driven': classOfReportedHolds,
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

/** The class under one assumption about the two grants, and one course of the earlier lease. */
const classAsDecided = (
  decided: readonly [earlier: GrantDecision, later: GrantDecision],
  { extensions, aliveAt, endedAt }: LeaseCourse,
  wasStolen: boolean,
): OverlapClass => {
  if (decided.some(({ at, leaseEnd }) => leaseEnd <= at)) return 'expired-grant';
  const [earlier, later] = decided;
  const earlierExpiredAt = Math.max(aliveAt, leaseEndWith(extensions, later.at, earlier.leaseEnd));
  if (Math.min(endedAt, earlierExpiredAt) <= later.at) return 'overrun';
  return wasStolen ? 'chained' : 'split-brain';
};

/**
 * When a lock without a ttl legitimately ended before the later grant: with its connection, its
 * session, or a lease that it keeps in its value. `NEVER` if it did not, which means that the lock
 * failed.
 */
const endWithoutLease = (hold: Hold, earlier: Grant, later: Grant, run: RunState): Nanos => {
  const { hiddenLease = NEVER, session } = run.lock;
  const closedAt = connectionEndOf(earlier, later, run);
  if (closedAt !== undefined) return Math.min(closedAt, later.okAt);
  // A fault may come before the test first reads the key. For a lock with a session, the grant then
  // counts as that sighting.
  const sighting = lastSightingOf(hold);
  const isSessionGrant = !sighting && session !== undefined && grantingNodes(earlier).length > 0;
  const seenAt = isSessionGrant ? earlier.okAt : sighting?.at;
  if (seenAt === undefined) return NEVER;
  // The program counts its lease from its own clock, a moment before the grant is observed.
  const leasedAt = lastRenewalOf(hold, later.okAt, run) ?? earlier.start;
  if (leasedAt + nearlyAll(hiddenLease) <= later.okAt) {
    return Math.min(leasedAt + hiddenLease, later.okAt);
  }
  // A key that was stolen, or that the servers may have lost, did not end legitimately.
  if (stolenAt(earlier, run) < NEVER || mayHaveForgotten(earlier.invokeLine, later.okLine, run)) {
    return NEVER;
  }
  const isLost = lossOf(hold, run) !== undefined;
  // The key of a session has no expiry. A key with an expiry has ended legitimately if it is gone
  // after a fault kept its holder from renewing it.
  const hasEnded =
    sighting?.expiry === undefined
      ? hasSessionEnded(earlier, later, { seenAt, isLost }, run)
      : isLost && didFaultHitHolder(earlier, later, run);
  return hasEnded ? seenAt : NEVER;
};

const didFaultHitHolder = (
  { contender, invokedAt }: Grant,
  later: Grant,
  { faults }: RunState,
): boolean => faults.disturbing(contender, 'links', invokedAt, later.okAt).length > 0;

/** When a fault closed a connection of the earlier holder, if its lock may have ended with it. */
export const connectionEndOf = (earlier: Grant, later: Grant, run: RunState): Nanos | undefined => {
  if (
    !run.lock.mayEndWithConnection ||
    stolenAt(earlier, run) < NEVER ||
    !didFaultHitHolder(earlier, later, run)
  ) {
    return undefined;
  }
  // The proxy records a closed connection late, and later still if it was paused.
  const until =
    later.okAt +
    RECORDING_LAG +
    run.pauses.longest(PROXY, earlier.start, later.okAt + RECORDING_LAG);
  return run.traffic.disconnectsOf(processOf(earlier.contender), earlier.start, until)[0];
};

/**
 * Whether the earlier holder's session had ended before the later grant. `seenAt`: the last sight
 * of its key. `isLost`: the servers were seen without that key.
 */
const hasSessionEnded = (
  earlier: Grant,
  later: Grant,
  { seenAt, isLost }: { seenAt: Nanos; isLost: boolean },
  run: RunState,
): boolean => {
  const { session = 0 } = run.lock;
  const isHit = didFaultHitHolder(earlier, later, run);
  // Without a fault, no session ends within half of its length.
  if (!isHit && later.okAt - earlier.start <= leastRemaining(session)) return false;
  if (isLost) return true;
  // On a busy machine, the next reading may come only after the holder has left. If that holder was
  // held up, the later grant is then taken as the sign that its session had ended.
  const isHeldUp =
    isHit || longestOf(serverFreezes(run), earlier.start, later.okAt) > renewalInterval(session);
  return isHeldUp && seenAt < later.okAt && earlier.token !== later.token;
};

/**
 * Whether a fault between these lines may have made the servers lose a key. A server that is only
 * frozen forgets nothing, though its sessions may end. Where replicas can take over, any fault may
 * lose a key.
 */
export const mayHaveForgotten = (
  fromLine: number,
  toLine: number,
  { faults, servers }: RunState,
): boolean => {
  const losses = faults
    .between(fromLine, toLine)
    .filter(({ kind }) => servers.needs === 'primary' || effectsOf(kind).losesKeys);
  const hitNodeCount = servers.nodes.filter((node) =>
    losses.some(({ targets }) => targets.includes(node)),
  ).length;
  // Servers that decide by majority lose nothing with a minority.
  return servers.isReplicatedQuorum ? 2 * hitNodeCount >= servers.nodes.length : hitNodeCount > 0;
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
  // The nodes that granted the later lock no longer had the earlier key. In a consensus cluster,
  // one grant speaks for all nodes.
  const nodesWithoutKey = (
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
      // The answer `1` means that the extension took effect on that node.
      answer === '1' ||
      ((answer === 'timeout' || answer === 'error') && !nodesWithoutKey.includes(node))
    );
  };
  return (
    [...new Set([...nodes, ...said.keys()])].filter(mayHaveApplied).length >= servers.grantsNeeded
  );
};
