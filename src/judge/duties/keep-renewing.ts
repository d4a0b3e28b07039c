/**
 * The rules about renewals in the duty "keep it": while a holder works, the renewals of its lease
 * must neither stop nor fall behind.
 *
 * A turn with `isExtendedOnDemand` is exempt, because the test decides when its lease is renewed.
 */

import { type Entry, renewalsOf } from '../../history/entries.ts';
import { isFor } from '../../history/meaning.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import type { Exchange } from '../../history/traffic.ts';
import { type HeldTurn, reportsItsAttempt } from '../../history/turn.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { span } from '../../model/phrases.ts';
import { millisToNanos, type Nanos } from '../../model/time.ts';
import { BACKOFF, BUSY_DELAY, nearlyAll, REACTION_TIME } from '../../model/tolerances.ts';
import { workedOnAfter } from './allowances.ts';
import type { WatchedLoss } from './losses.ts';
import { type Accusation, changeLine, endLine, enterLine, exchangeLine } from './proof.ts';

/**
 * The queries that kept an entry alive during a hold: its renewals, and for an entry that ends with
 * its session (`ephemeral`), the heartbeats of that session.
 */
const keepAliveQueries = (
  entry: Entry,
  { process, entered, exited }: HeldTurn,
  run: RunState,
): Exchange[] => {
  const end = Math.min(entry.to, exited?.at ?? run.entries.end);
  const heartbeats = entry.created.ephemeral
    ? run.traffic.sentBy(process, entered.at, end).filter(({ topic }) => topic === 'heartbeat')
    : [];
  return [
    ...renewalsOf(entry).flatMap(({ exchange }) =>
      exchange && exchange.at > entered.at && exchange.at < end ? exchange : [],
    ),
    ...heartbeats,
  ];
};

/**
 * A query that a holder sent by itself after its key had expired, and that changed nothing: a
 * renewal that came too late.
 */
const lateRenewal = (entry: Entry, turn: HeldTurn, run: RunState): Exchange | undefined => {
  const { process, entered, exited } = turn;
  if (entry.ended?.what !== 'expired' || exited?.how !== 'done' || turn.isExtendedOnDemand) {
    return undefined;
  }
  // The query can be taken for a renewal only if nothing else explains it, such as another attempt
  // or a reconnect. That needs a program that reports its attempts.
  const isOnlyTurn = run.turns.ofOwner(entry, entered.at, exited.at).length === 1;
  const wasDisconnected = run.traffic.disconnectsOf(process, entered.at, exited.at).length > 0;
  if (!reportsItsAttempt(turn) || !isOnlyTurn || wasDisconnected) return undefined;
  // A short lease may end before the hold begins, and the queries until then are attempts.
  const since = Math.max(entry.ended.earliestAt, entered.at);
  return run.traffic
    .lockQueriesOf(process, since, exited.at)
    .find(({ reply, changes }) => reply && !reply.error && changes.length === 0);
};

/**
 * Looks for an earlier hold of the same process in which the lock sent the renewal that is missing
 * in this one. `renewalCount` is the number of renewals that this hold had. `isInTime` is false if
 * the earlier renewal came after its key had expired.
 */
const renewalOfEarlierHold = (
  { turn, change }: WatchedLoss,
  renewalCount: number,
  run: RunState,
): { readonly renewal: Exchange; readonly isInTime: boolean } | undefined => {
  const { process, entered, exited } = turn;
  const earlierHolds = run.turns.held.filter(
    (other) => other.entered.at < entered.at && other.process === process,
  );
  for (const earlier of earlierHolds) {
    const [entry] = run.entries.ofTurn(earlier, earlier.entered.at);
    if (!entry) continue;
    // If this hold had two renewals, the earlier hold must have had a third.
    const timelyRenewal = keepAliveQueries(entry, earlier, run)[renewalCount];
    // A late renewal in the earlier hold is evidence only if this hold sent no query about the lock
    // at all.
    const isThisHoldSilent =
      run.traffic.lockQueriesOf(process, entered.at, exited?.at ?? run.entries.end).length === 0;
    const renewal =
      timelyRenewal ?? (isThisHoldSilent ? lateRenewal(entry, earlier, run) : undefined);
    // This hold must have reached the age at which the earlier hold sent that renewal. For a timely
    // renewal, the time until this key expired counts. For a late one, all of this hold's work
    // does.
    const timeToRenew = timelyRenewal
      ? change.at - entered.at
      : workedOnAfter(turn, entered.at, run);
    if (renewal && renewal.at - earlier.entered.at <= timeToRenew) {
      return { renewal, isInTime: timelyRenewal !== undefined };
    }
  }
  return undefined;
};

/** The holder's last renewal was refused, although the server still had its key. */
const futileRenewal = (
  { turn, entry, change }: WatchedLoss,
  since: Nanos,
  run: RunState,
): Accusation | undefined => {
  const { asker, process, key } = turn;
  const isOnlyTurn = run.turns.ofProcess(process, since, change.at).length === 1;
  const renewal = run.traffic
    .lockQueriesOf(process, since, change.at)
    .findLast(
      ({ node, reply }) => node === entry.node && (reply?.at ?? NEVER) < change.at - REACTION_TIME,
    );
  const isRefused = renewal?.reply?.text === '0' && renewal.changes.length === 0;
  if (!reportsItsAttempt(turn) || !isOnlyTurn || !isRefused || !isFor('renew', renewal))
    return undefined;
  return {
    name: 'continuity:stopped-renewing',
    title: 'Its renewal does not recognise its own key, so the lease runs out',
    contenders: [asker],
    key,
    text: `${asker} still had its key, and its renewal changed nothing. The key then expired, without any fault.`,
    advice:
      'Compare what the renewal looks for with what the lock has stored, such as the name of the key and of its owner.',
    proof: [
      ...enterLine(turn),
      exchangeLine(renewal, 'and its key is still there'),
      changeLine(change, 'the lock is lost'),
      ...endLine(turn),
    ],
  };
};

/** The key expired during an undisturbed hold, because the lock stopped renewing it. */
export const stoppedRenewing = (loss: WatchedLoss, run: RunState): Accusation | undefined => {
  const { turn, entry, change } = loss;
  const { asker, process, key, from, entered } = turn;
  if (
    change.what !== 'expired' ||
    turn.isExtendedOnDemand ||
    workedOnAfter(turn, change.at, run) <= 0
  ) {
    return undefined;
  }
  const renewals = keepAliveQueries(entry, turn, run);
  const lastRenewedAt = renewals.at(-1)?.at ?? entered.at;
  const unrenewedFor = change.at - lastRenewedAt;
  const isHit = run.faults.disturbing(process, 'servers', from, change.at).length > 0;
  if (isHit || run.traffic.disconnectsOf(process, entered.at, change.at).length > 0)
    return undefined;
  // A pause can explain a renewal that is missing, but not one that is refused.
  const futile = futileRenewal(loss, lastRenewedAt, run);
  if (futile) return futile;
  const wasPaused = run.pauses.timePausedWithProxy(process, from, change.at) >= unrenewedFor / 10;
  // If the key expired well within one lease of its last renewal, a missing renewal was not the
  // cause.
  const expiredEarly = unrenewedFor < nearlyAll(run.lock.lease ?? run.lock.session ?? 0);
  if (wasPaused || expiredEarly) return undefined;
  // A lock may limit its renewals on purpose. So an earlier hold must have sent the renewal that is
  // missing here.
  const comparison = renewalOfEarlierHold(loss, renewals.length, run);
  if (!comparison) return undefined;
  const { renewal, isInTime } = comparison;
  return {
    name: 'continuity:stopped-renewing',
    contenders: [asker],
    key,
    text: `${asker} let its key expire during a hold without any fault. In an earlier hold it had ${isInTime ? 'renewed the key' : 'sent a request during its work, and found the key gone'}.`,
    proof: [
      exchangeLine(
        renewal,
        isInTime ? 'in an earlier hold' : 'in an earlier hold, whose key had expired',
      ),
      changeLine(entry.created),
      ...enterLine(turn),
      changeLine(change, 'no renewal was sent'),
    ],
  };
};

/**
 * The holder's last attempt to renew, if it got an error or met a fault. An attempt may have
 * several queries.
 */
const failedLastRenewal = (
  { turn: { process, entered, exited }, entry }: WatchedLoss,
  run: RunState,
): Exchange | undefined => {
  const end = exited?.at ?? run.entries.end;
  const sent = run.traffic
    .sentBy(process, entered.at, end)
    .filter(({ topic }) => topic === 'lock' || (topic === 'heartbeat' && entry.created.ephemeral));
  // The last attempt consists of the queries that were sent within a moment of the very last one.
  const attempt = sent.filter(({ at }) => at > (sent.at(-1)?.at ?? 0) - REACTION_TIME);
  // A client may have given up a query that a fault has delayed.
  const hasFailed = ({ at, reply }: Exchange): boolean =>
    reply?.error === true ||
    run.faults.disturbing(process, 'links', at, reply?.at ?? entry.to).length > 0;
  const failed = attempt.findLast(hasFailed);
  // A later heartbeat, or a later query that changed the key, on the same server.
  const makesUpForFailure = ({ node, line, topic, changes }: Exchange): boolean =>
    node === failed?.node && line > failed.line && (topic === 'heartbeat' || changes.length > 0);
  return attempt.some(makesUpForFailure) ? undefined : failed;
};

/**
 * Whether another hold had more renewals than this holder has tried. Without that evidence, the
 * lock may be limiting its renewals on purpose.
 */
const renewsMoreOften = (
  { turn, entry }: WatchedLoss,
  failed: Exchange,
  run: RunState,
): boolean => {
  const triedCount = new Set([...keepAliveQueries(entry, turn, run), failed]).size;
  return run.turns.held.some((other) =>
    run.entries
      .ofTurn(other, other.entered.at)
      .some((otherEntry) => new Set(keepAliveQueries(otherEntry, other, run)).size > triedCount),
  );
};

/**
 * One renewal failed, and the lock neither tried again nor told its holder. It is allowed one lease
 * and one backoff to do either.
 */
export const abandonedRenewal = (loss: WatchedLoss, run: RunState): Accusation | undefined => {
  const { turn, change } = loss;
  const { asker, process, key, entered } = turn;
  const lease = run.lock.lease ?? run.lock.session;
  if (change.what !== 'expired' || lease === undefined || turn.isExtendedOnDemand) return undefined;
  const failed = failedLastRenewal(loss, run);
  // The renewal must have failed before the key expired, and the work must have gone on well after.
  if (
    !failed ||
    failed.at > change.earliestAt ||
    workedOnAfter(turn, change.at, run) <= BUSY_DELAY
  ) {
    return undefined;
  }
  const silence = workedOnAfter(turn, failed.at, run);
  // Each fault hit only a single query and was over before the expiry, so a retry would have
  // worked.
  const wereFaultsBrief = run.faults
    .disturbing(process, 'servers', entered.at, turn.exited?.at)
    .every(({ kind, healedAt }) => effectsOf(kind).atQuery && healedAt < change.at);
  if (!wereFaultsBrief || silence <= lease + BACKOFF || !renewsMoreOften(loss, failed, run)) {
    return undefined;
  }
  return {
    name: 'continuity:abandoned-renewal',
    contenders: [asker],
    key,
    text: `One renewal of ${asker} ${failed.reply && !failed.reply.error ? 'was delayed' : 'failed'}. It sent no other in the next ${span(0, silence)}, so its key expired, and it worked on.`,
    proof: [
      ...enterLine(turn),
      exchangeLine(failed, 'the last renewal'),
      changeLine(change),
      ...endLine(turn),
    ],
  };
};

/** The lease must shrink in this many renewals in a row. */
const TREND_LENGTH = 3;

/**
 * Each renewal succeeded but left a shorter lease, until the lease ran out. Two harmless cases look
 * similar: a delayed renewal shortens the lease only once, and a lock that limits its holds stops
 * moving the expiry altogether.
 */
export const shrinkingLease = (
  { turn, entry, change }: WatchedLoss,
  run: RunState,
): Accusation | undefined => {
  const { asker, process, key, entered } = turn;
  const writes = [entry.created, ...renewalsOf(entry)].flatMap((write) =>
    write.ttl ? [{ write, timeLeft: millisToNanos(write.ttl) }] : [],
  );
  const first = writes[0];
  const last = writes.at(-1);
  // The key expired, or a renewal itself ended it.
  const hasRunOut =
    change.what === 'expired' ||
    (change.by === process && change.exchange?.shape === last?.write.exchange?.shape);
  if (!first || !last || writes.length <= TREND_LENGTH || !hasRunOut) return undefined;
  // For each renewal: the time since the previous write, and by how much the new lease is shorter.
  // For example, a lease of 3 s that is renewed to 2.8 s after 1 s has `passed` 1 s and `lost` 0.2
  // s.
  const steps = writes.slice(1).map(({ write, timeLeft }, index) => {
    const before = writes[index] ?? first;
    return { passed: write.at - before.write.at, lost: before.timeLeft - timeLeft };
  });
  const trend = steps.slice(-TREND_LENGTH);
  // The lease shrinks, but by much less than the time that passes, so the expiry still moves.
  const fallsBehind = trend.every(({ passed, lost }) => lost > 0 && lost < passed / 2);
  // The last lease was shorter than the interval between renewals, and clearly shorter than the
  // first.
  const expiredBeforeNextRenewal =
    last.timeLeft < Math.max(...trend.map(({ passed }) => passed)) &&
    last.timeLeft < 0.8 * first.timeLeft;
  // The only faults were slow links, and pauses explain less than half of what the lease has lost.
  const isUndisturbed =
    run.faults
      .disturbing(process, 'servers', entered.at, change.at)
      .every(({ kind }) => effectsOf(kind).delaysLinks) &&
    run.pauses.timePausedWithProxy(process, entered.at, change.at) <
      (first.timeLeft - last.timeLeft) / 2;
  if (!fallsBehind || !expiredBeforeNextRenewal || !isUndisturbed) return undefined;
  return {
    name: 'continuity:shrinking-lease',
    contenders: [asker],
    key,
    text: `Each of the ${steps.length} renewals of ${asker} succeeded, but the lease shrank from ${span(0, first.timeLeft)} to ${span(0, last.timeLeft)} and ran out.`,
    proof: [
      ...enterLine(turn),
      ...[first, ...writes.slice(-2)].map(({ write, timeLeft }) =>
        changeLine(write, `${span(0, timeLeft)} left`),
      ),
      changeLine(change, 'the lock is lost'),
    ],
  };
};
