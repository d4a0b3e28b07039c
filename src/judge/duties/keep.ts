/**
 * Checks the duty "keep it": a holder must not lose its lock by the lock's own doing. This file
 * finds a lock that ends its own key too early. keep-renewing.ts has the rules about missing renewals.
 */

import { lastWrite, renewalsOf } from '../../history/entries.ts';
import type { FaultSpan } from '../../history/fault-spans.ts';
import type { Hold } from '../../history/hold.ts';
import { lossOf } from '../../history/loss.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import { reportsItsAttempt, type Turn } from '../../history/turn.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { duration, span } from '../../model/phrases.ts';
import { isContenderName } from '../../model/scenario.ts';
import { millisToNanos } from '../../model/time.ts';
import {
  nearlyAll,
  OUTPUT_DELAY,
  REACTION_TIME,
  RECORDING_LAG,
  ROUND_TRIP,
} from '../../model/tolerances.ts';
import { workedOnAfter } from './allowances.ts';
import { abandonedRenewal, shrinkingLease, stoppedRenewing } from './keep-renewing.ts';
import type { WatchedLoss } from './losses.ts';
import {
  type Accusation,
  asDecidingWrite,
  changeLine,
  endLine,
  enterLine,
  exchangeLine,
} from './proof.ts';

/**
 * Whether faults hit only a minority of the servers during the hold, and did not hold up the
 * holder. The lock could then have been kept. A server that confirmed a renewal after its fault was
 * over does not count as hit.
 */
const metMinorityFault = ({ turn, entry, change }: WatchedLoss, run: RunState): boolean => {
  const faults = run.faults.disturbing(turn.process, 'servers', turn.from, change.at);
  const renewals = run.entries.ofTurn(turn, turn.from, change.at).flatMap(renewalsOf);
  const hasRecovered = (server: string, { healedAt }: FaultSpan): boolean =>
    renewals.some(
      ({ node, exchange }) =>
        node === server &&
        exchange?.reply &&
        exchange.at > healedAt &&
        exchange.reply.at < change.at,
    );
  const hitServers = new Set(
    faults.flatMap((fault) =>
      run.servers.hitBy(fault).filter((server) => !hasRecovered(server, fault)),
    ),
  );
  // The holder was held up by a fault that was aimed at it, or by a pause of its process or of the
  // proxy. Any pause since the last renewal can make the next one time out. Earlier pauses matter
  // only if they took more than a tenth of the lease.
  const lastRenewedAt = Math.max(turn.from, lastWrite(entry, change.at).earliestAt - RECORDING_LAG);
  const wasHeldUp =
    faults.some(({ targets }) => targets.some(isContenderName)) ||
    run.pauses.timePausedWithProxy(turn.process, lastRenewedAt, change.at) > 0 ||
    run.pauses.timePausedWithProxy(turn.process, turn.from, change.at) > (run.lock.lease ?? 0) / 10;
  return (
    run.servers.grantsNeeded > 1 &&
    hitServers.size > 0 &&
    run.entries.stores.length - hitServers.size >= run.servers.grantsNeeded &&
    !wasHeldUp
  );
};

/** Whether the holder worked on after its lock had deleted the key, and so was not told. */
const workedOnUnaware = ({ turn, change }: WatchedLoss, run: RunState): boolean => {
  // A lock may give its key up when it cannot renew it, if it tells its holder at once. Without a
  // fault of the holder or the servers, it has no reason to give the key up.
  const isUnprovoked =
    reportsItsAttempt(turn) &&
    run.faults.disturbing(turn.process, 'servers', turn.from, change.at).length === 0;
  // The holder normally gets time to stop after its lock has signalled the loss. But if the holder
  // reported a further renewal, or finished its work, it got no such signal. Then only the
  // inaccuracy of the record is allowed for.
  const reportedRenewalAfterwards = isUnprovoked && (turn.extendedAt ?? 0) > change.earliestAt;
  const finishedItsWork = isUnprovoked && turn.exited?.how === 'done';
  const timeToReact = finishedItsWork ? 0 : REACTION_TIME;
  const allowedTime = reportedRenewalAfterwards ? OUTPUT_DELAY : RECORDING_LAG + timeToReact;
  // A lock that reported a failed extension has told its holder.
  return workedOnAfter(turn, change.at, run) > allowedTime && !turn.wasRefusedExtension;
};

/**
 * Whether the deletion may come from another job of the same process, which had ended and had not
 * yet sent its release. An application's queries do not show which job sent them.
 */
const mayBeSiblingsRelease = ({ turn, entry, change }: WatchedLoss, run: RunState): boolean => {
  const deletion = change.exchange;
  if (!turn.isInferred || !deletion) return false;
  const grantedAt = entry.created.earliestAt;
  const isReleaseOf = ({ exited, release }: Turn): boolean => {
    const hasReleasedEarlier = release !== undefined && release.at < grantedAt;
    if (!exited || hasReleasedEarlier) return false;
    const firstReleaseAfterWork = run.traffic
      .lockQueriesOf(turn.process, exited.at - OUTPUT_DELAY, change.at)
      .find(({ shape, node }) => shape === deletion.shape && node === deletion.node);
    return firstReleaseAfterWork === deletion;
  };
  return run.turns
    .ofOwner(entry, grantedAt - ROUND_TRIP, change.at)
    .some((other) => other !== turn && isReleaseOf(other));
};

/**
 * The lock deleted its own key during the hold. That is a bug if it did not tell its holder, or if
 * it gave up although a majority of the servers was healthy.
 */
const earlyRelease = (loss: WatchedLoss, run: RunState): Accusation | undefined => {
  const { turn, entry, change } = loss;
  const { asker, process, key, entered, exited } = turn;
  const isOwnDeletion = change.what === 'deleted' && change.by === process;
  const mayPrecedeHold = change.earliestAt < entered.at;
  const mayFollowHold = exited?.how === 'left';
  if (!isOwnDeletion || mayPrecedeHold || mayFollowHold) return undefined;
  if (mayBeSiblingsRelease(loss, run)) return undefined;
  const wasHolderUnaware = workedOnUnaware(loss, run);
  if (!wasHolderUnaware && !(reportsItsAttempt(turn) && metMinorityFault(loss, run)))
    return undefined;
  return {
    name: 'continuity:early-release',
    contenders: [asker],
    key,
    text: `${asker} deleted its own key while it held the lock${wasHolderUnaware ? ', and worked on' : ', although a majority of the servers answered it'}.`,
    advice: wasHolderUnaware
      ? undefined
      : 'A renewal has succeeded if a majority confirms it. Do not release the lock because one server fails.',
    proof: [
      ...enterLine(turn),
      changeLine(lastWrite(entry, change.at)),
      asDecidingWrite(changeLine(change, 'and the key is gone')),
      ...endLine(turn),
    ],
  };
};

/**
 * One renewal has left less than a tenth of the time that the key still had, as when it passes
 * seconds to PEXPIRE. A fault could have delayed a renewal that names a point in time.
 */
const cutShort = ({ turn, entry, change }: WatchedLoss, run: RunState): Accusation | undefined => {
  const [before, last] = [entry.created, ...renewalsOf(entry)].slice(-2);
  if (change.what !== 'expired' || !before?.ttl || !last?.ttl || last.by !== turn.process) {
    return undefined;
  }
  const timeLeft = before.at + millisToNanos(before.ttl) - last.at;
  const isUndisturbed =
    run.faults.disturbing(turn.process, 'servers', turn.from, change.at).length === 0;
  // An acquire may set a long expiry first, and then the lease that the lock is known to have.
  const leavesWholeLease = millisToNanos(last.ttl) >= nearlyAll(run.lock.lease ?? NEVER);
  const isCutShort = 10 * millisToNanos(last.ttl) < timeLeft && !leavesWholeLease;
  if (!isCutShort || !isUndisturbed || workedOnAfter(turn, change.at, run) <= REACTION_TIME) {
    return undefined;
  }
  return {
    name: 'continuity:shrinking-lease',
    title: 'Its renewal cuts its own lease short',
    contenders: [turn.asker],
    key: turn.key,
    text: `A renewal of ${turn.asker} cut the rest of its lease from ${span(0, timeLeft)} to ${duration(last.ttl)}, and the key expired.`,
    advice:
      'Check the unit of the new lease. PEXPIRE takes milliseconds, and EXPIRE takes seconds.',
    proof: [
      ...enterLine(turn),
      asDecidingWrite(changeLine(last, `${duration(last.ttl)} left`)),
      changeLine(change),
      ...endLine(turn),
    ],
  };
};

/**
 * The inner release of a reentrant lock deleted the key. In such a run, each holder takes the lock
 * twice and releases it once before it enters. An expired outer lease is no bug, since any lock is
 * free then.
 */
const innerRelease = (hold: Hold, run: RunState): Accusation | undefined => {
  const turn = hold.turn;
  const { asker, process, key, from, entered, asked } = turn;
  const entry = lossOf(hold, run)?.entry;
  const removal = entry?.ended;
  // The holder itself must have deleted its key, between its recorded attempt and its entering.
  if (
    !asked ||
    !entry ||
    removal?.what !== 'deleted' ||
    removal.by !== process ||
    removal.earliestAt > entered.at
  ) {
    return undefined;
  }
  // The deletion must be what left this hold without a key, and must come from this turn. The
  // holder might have entered on another entry, and another turn of the process might have sent the
  // deletion.
  const deletedAllEntries = run.entries
    .ofTurn(turn, from, entered.at)
    .every(({ ended }) => ended?.what === 'deleted' && ended.by === process);
  const isFromEarlierAttempt = entry.created.earliestAt < from;
  const hasOtherTurn = run.turns.ofOwner(entry, from, entered.at).length > 1;
  if (!deletedAllEntries || isFromEarlierAttempt || hasOtherTurn) return undefined;
  // The lock must cope with a fault that hits a single query. Any larger fault excuses it.
  const isExcusedByFault = run.faults
    .disturbing(process, 'servers', from, entered.at)
    .some(({ kind }) => !effectsOf(kind).atQuery);
  if (isExcusedByFault) return undefined;
  // If an earlier release got no reply, the deletion was its retry, and the server has counted
  // both.
  const unansweredReleases = run.traffic
    .lockQueriesOf(process, entry.created.earliestAt, removal.earliestAt)
    .filter(({ shape, reply }) => shape === removal.exchange?.shape && !reply);
  const retriedReleases = unansweredReleases
    .filter((release) => release !== removal.exchange)
    .slice(-1);
  return {
    name: 'continuity:inner-release',
    contenders: [asker],
    key,
    text: `${asker} took its lock twice and released it once. That deleted its key, and the outer hold went on without it.`,
    advice:
      retriedReleases.length > 0
        ? 'A release without a reply may have been applied. Give each release an id, so that a retry counts only once.'
        : undefined,
    proof: [
      changeLine(entry.created),
      changeLine(lastWrite(entry, removal.at)),
      ...retriedReleases.map((release) => exchangeLine(release)),
      asDecidingWrite(changeLine(removal, 'and the key is gone')),
      ...enterLine(turn),
    ],
  };
};

/** The first rule that finds a bug names it. */
export function* keepIt(
  run: RunState,
  losses: readonly WatchedLoss[],
): Generator<Accusation | undefined> {
  if (run.contract.reentrant) {
    for (const hold of run.holds.all) yield innerRelease(hold, run);
  }
  // shutdown.ts judges a holder after SIGTERM.
  for (const loss of losses.filter(
    ({ turn, change }) => !run.faults.shutdownOf(turn.process, change.at),
  )) {
    yield shrinkingLease(loss, run) ??
      cutShort(loss, run) ??
      earlyRelease(loss, run) ??
      stoppedRenewing(loss, run) ??
      abandonedRenewal(loss, run);
  }
}
