/**
 * Finds bugs that show without any fault. A correct lock that renews its lease stays with its
 * holder, and says so. Once its release has returned, it reports no further renewal or loss.
 */

import { expiryOf, lastWrite, storedEndOf, storesOf } from '../../../history/entries.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import type { Exchange } from '../../../history/traffic.ts';
import { type HeldTurn, reportsItsAttempt } from '../../../history/turn.ts';
import { span } from '../../../model/phrases.ts';
import {
  ASSUMED_LEASE,
  BUSY_DELAY,
  leastRemaining,
  REACTION_TIME,
  renewalInterval,
  SHORTEST_GAP,
} from '../../../model/tolerances.ts';
import type { WatchedLoss } from '../losses.ts';
import { type Accusation, askLine, changeLine, endLine, enterLine } from '../proof.ts';

/** A process may be paused twice without a record, before it reports and before we read that. */
const AT_ONCE = 2 * SHORTEST_GAP;

/**
 * Whether only the lock itself can be to blame for the end of this hold. Pauses and slow replies
 * matter only in its last lease period, which decides whether the holder keeps its lock.
 * @param unneeded servers whose trouble does not count
 */
const isCalm = (turn: HeldTurn, run: RunState, unneeded: readonly string[] = []): boolean => {
  const { process, entered, exited } = turn;
  if (!exited || !reportsItsAttempt(turn)) return false;
  const lease = run.lock.lease ?? run.lock.session ?? run.lock.hiddenLease ?? ASSUMED_LEASE;
  const to = exited.at;
  // One lease before the end, but not before the hold began. Both limits have a small margin.
  const from = Math.max(entered.at - REACTION_TIME, to - lease - BUSY_DELAY);
  // This is much shorter than the renewal interval, because a lock may time a query out long before
  // its next renewal is due.
  const harmlessDelay = renewalInterval(lease) / 2;
  const isTroubled = ({ at, node, reply, listens, topic }: Exchange): boolean => {
    // A query that listens for a change, such as a blocking read, is meant to wait.
    if (listens || unneeded.includes(node)) return false;
    // A missing reply counts only for a query about the lock.
    if (reply === undefined && topic !== 'lock') return false;
    return Math.min(reply?.at ?? NEVER, to) - at > harmlessDelay;
  };
  // A client may learn of a fault a whole lease after its end, for example that its session is gone.
  const isUntouched = run.faults
    .disturbing(process, 'servers', turn.from - lease, to)
    .every(({ nodes }) => nodes.length > 0 && nodes.every((node) => unneeded.includes(node)));
  return (
    isUntouched &&
    run.pauses.timePausedWithProxy(process, from, to) < harmlessDelay &&
    !run.traffic.sentBy(process, from, to).some(isTroubled)
  );
};

/**
 * The nodes of a Redlock whose trouble cannot explain this loss. Waiting for a dead node uses up
 * some of the lease, so a correct lock may end its hold early. It does not end it at once, since it
 * would then have refused the lock.
 */
const unneededNodes = (turn: HeldTurn, withKey: ReadonlySet<string>, run: RunState): string[] => {
  const from = turn.entered.at;
  const to = turn.exited?.at ?? NEVER;
  const isAtOnce = to - from - run.pauses.timePausedWithProxy(turn.process, from, to) < AT_ONCE;
  return isAtOnce && run.servers.grantsNeeded > 1
    ? run.servers.nodes.filter((node) => !withKey.has(node))
    : [];
};

/**
 * The lock reported a loss while the servers had its key for most of a lease more, and no query
 * can have made it think so. One such hold is a proof.
 */
const falseAlarm = (turn: HeldTurn, run: RunState): Accusation | undefined => {
  const { asker, process, key, entered, exited } = turn;
  const { lease } = run.lock;
  if (exited?.how !== 'lost' || lease === undefined) return undefined;
  const standing = run.entries.ofTurn(turn, exited.at).filter((entry) => {
    const { earliestAt, ttl } = lastWrite(entry, exited.at);
    const end = Math.min(earliestAt + lease, expiryOf(entry), storedEndOf(entry) ?? NEVER);
    return ttl !== undefined && end - exited.at > leastRemaining(lease);
  });
  const [entry] = standing;
  if (!entry || storesOf(standing).size < run.servers.grantsNeeded) return undefined;
  const unneeded = unneededNodes(turn, storesOf(standing), run);
  if (!isCalm(turn, run, unneeded)) return undefined;
  // A client may have given up a query whose reply the history shows to be only a little late.
  const sentInHold = run.traffic.sentBy(process, entered.at, exited.at);
  const isQuiet =
    sentInHold.every(({ meaning }) => meaning?.purpose === 'release') &&
    run.traffic
      .connectionsOf(process, turn.from, exited.at)
      .every(({ state, node }) => state !== 'closed' || unneeded.includes(node));
  if (!isQuiet) return undefined;
  const waited = entered.at - turn.from;
  const hasWaitedLong = waited > leastRemaining(lease);
  return {
    name: 'continuity:needless-loss',
    contenders: [asker],
    key,
    text: `${asker} ${hasWaitedLong ? `had waited ${span(0, waited)} for the lock, and ` : ''}reported it lost after ${span(entered.at, exited.at)} of work. It still had its key, and no fault had touched it${unneeded.length > 0 ? ' or the servers with that key' : ''}.`,
    advice: hasWaitedLong
      ? 'Count the lease from the start of the attempt that has won, and not from the start of the wait.'
      : undefined,
    proof: [
      ...askLine(turn),
      changeLine(entry.created),
      ...enterLine(turn),
      ...endLine(turn).map((line) => ({ ...line, outcome: 'and its key is still there' })),
    ],
  };
};

/** A lock that renews its lease lost it, or reported it lost, in two undisturbed holds. */
const repeatedLoss = (losses: readonly WatchedLoss[], run: RunState): Accusation | undefined => {
  if (!run.lock.renews) return undefined;
  const changes = new Map(losses.map(({ turn, change }) => [turn, change]));
  const [first, second] = run.turns.held.flatMap((turn) => {
    const change = changes.get(turn);
    const at = change?.at ?? (turn.exited?.how === 'lost' ? turn.exited.at : undefined);
    const isNeedless = at !== undefined && !turn.isExtendedOnDemand && isCalm(turn, run);
    return isNeedless ? [{ turn, change, after: span(turn.entered.at, at) }] : [];
  });
  if (!first || !second) return undefined;
  const { asker, key } = first.turn;
  return {
    name: 'continuity:needless-loss',
    contenders: [asker],
    key,
    text: `${asker} ${first.change ? 'lost its lock' : 'reported a lost lock'} after ${first.after} of work, without a fault or a pause. Another hold ended in the same way after ${second.after}.`,
    proof: [first, second].flatMap(({ turn, change }) => [
      ...enterLine(turn),
      ...(change ? [changeLine(change, 'the lock is lost')] : []),
      ...endLine(turn),
    ]),
  };
};

/**
 * In two holds, the lock reported a loss or a renewal well after its release had returned. A report
 * that was already under way during the release does not count.
 */
const lateReport = (run: RunState): Accusation | undefined => {
  const [first, second] = run.turns.held.flatMap((turn) => {
    const { lateReport: report, process, exited, to } = turn;
    if (!report || exited?.how !== 'done' || !isCalm(turn, run)) return [];
    if (run.faults.disturbing(process, 'servers', exited.at, report.at).length > 0) return [];
    // A pause of the process, or of the proxy, delays a report through no fault of the lock.
    const pausedFor = run.pauses.timePausedWithProxy(process, to, report.at);
    return report.at - to - pausedFor > REACTION_TIME ? [{ turn, report }] : [];
  });
  if (!first || !second) return undefined;
  const { asker, key, to } = first.turn;
  return {
    name: 'residue:late-report',
    contenders: [asker],
    key,
    text: `${asker} reported \`${first.report.said}\` ${span(to, first.report.at)} after its release had returned. That happened twice, without a fault.`,
    proof: [first, second].flatMap(({ turn, report: { at, line, said } }) => [
      ...endLine(turn),
      { at, line, actor: turn.asker, text: `reports \`${said}\`` },
    ]),
  };
};

export function* stayHealthy(
  run: RunState,
  losses: readonly WatchedLoss[],
): Generator<Accusation | undefined> {
  for (const turn of run.turns.held) yield falseAlarm(turn, run);
  yield repeatedLoss(losses, run);
  yield lateReport(run);
}
