/**
 * Finds bugs that show without any fault, in the experiments `health` (a holder works for a long
 * time) and `release` (a rival asks for the lock after a release). A correct lock that renews its
 * lease stays with its holder. Once its release has returned, it is free, and reports no further
 * renewal or loss.
 */

import type { Round } from '../../../history/rounds.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { HeldTurn } from '../../../history/turns.ts';
import { span } from '../../../model/phrases.ts';
import { millisToNanos } from '../../../model/time.ts';
import { BACKOFF, BUSY_DELAY, REACTION_TIME } from '../../../model/tolerances.ts';
import { lossesIn } from '../losses.ts';
import {
  type Accusation,
  askLine,
  changeLine,
  endLine,
  enterLine,
  exchangeLine,
} from '../proof.ts';
import { calmHoldsIn, holdsIn, mayConcernLock } from './calm-holds.ts';

/** A lock that renews its lease lost it, or reported it lost, in two undisturbed holds. */
const needlessLoss = (holds: readonly HeldTurn[], run: RunState): Accusation | undefined => {
  const losses = run.lock.renews && holds.length > 0 ? lossesIn(run).watched : [];
  const [first, second] = holds.flatMap((turn) => {
    const change = losses.find((loss) => loss.turn === turn)?.change;
    const reportedLostAt = turn.exited?.how === 'lost' ? turn.exited.at : undefined;
    const at = change?.at ?? reportedLostAt;
    return at === undefined ? [] : [{ turn, change, after: span(turn.entered.at, at) }];
  });
  if (!run.lock.renews || !first || !second) return undefined;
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
const lateReport = (holds: readonly HeldTurn[], { pauses }: RunState): Accusation | undefined => {
  const [first, second] = holds.flatMap((turn) => {
    const { lateReport: report, process, exited, to } = turn;
    if (!report || exited?.how !== 'done') return [];
    // A pause of the process, or of the proxy, delays a report through no fault of the lock.
    const pausedFor = pauses.timePausedWithProxy(process, to, report.at);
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

/**
 * The lock stayed taken after its release had returned. The rival began to ask only after the
 * release, so no backoff or missed signal explains its wait. Elections and once-per-period locks
 * are exempt, because they stay taken on purpose.
 */
const stillHeld = (round: Round, run: RunState): Accusation | undefined => {
  const [holder, nextHold] = holdsIn(round, run);
  const rival =
    holder &&
    run.turns.all.find(({ from, process }) => from > holder.to && process !== holder.process);
  if (holder?.exited?.how !== 'done' || !rival || run.faults.all.length > 0) return undefined;
  const staysTakenOnPurpose = run.contract.leader || run.contract.oncePer;
  if (staysTakenOnPurpose) return undefined;
  // The rival waited until the next hold, or until the experiment gave up.
  const end = nextHold?.entered.at ?? round.to;
  // A query that the rival sent well before the end of its wait shows that it really asked, and was
  // kept out.
  const refusedQuery = run.traffic
    .sentBy(rival.process, rival.from, end - BUSY_DELAY)
    .findLast(mayConcernLock);
  if (!refusedQuery) return undefined;
  const keptOutFor = end - holder.to - run.pauses.longest(rival.process, holder.to, end);
  // The rival may sleep between two attempts (`BACKOFF`), and some servers keep a lock closed for a
  // while after its session has ended (`lockDelay`).
  if (keptOutFor < BACKOFF + millisToNanos(run.begin.lockDelay ?? 0)) return undefined;
  // The holder's last query about the lock after it has left is its release.
  const release = run.traffic
    .sentBy(holder.process, holder.exited.at, end)
    .findLast(mayConcernLock);
  return {
    name: 'residue:still-held',
    contenders: [holder.asker, rival.asker],
    key: holder.key,
    text: `${holder.asker} finished its release${release ? '' : ' without sending a request'}. ${rival.asker} asked afterwards, and stayed out for ${span(rival.from, end)} without any fault.`,
    proof: [
      ...enterLine(holder),
      ...endLine(holder),
      ...(release ? [exchangeLine(release)] : []),
      ...askLine(rival).map((line) => ({ ...line, outcome: `waits for ${span(line.at, end)}` })),
    ],
  };
};

export function* stayHealthy(run: RunState): Generator<Accusation | undefined> {
  const holds = run.rounds.of('health').flatMap((round) => calmHoldsIn(round, run));
  yield needlessLoss(holds, run);
  yield lateReport(holds, run);
  for (const round of run.rounds.of('release')) yield stillHeld(round, run);
}
