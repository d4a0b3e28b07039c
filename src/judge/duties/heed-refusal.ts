/**
 * Checks the duty "heed a refusal": a lock whose key is gone must tell its holder. It must not
 * silently set the key again (`silentRetake`), or go on as if its refused renewals had succeeded
 * (`ignoredRefusal`).
 */

import type { Entry } from '../../history/entries.ts';
import { storesOf } from '../../history/entries.ts';
import { isFor } from '../../history/meaning.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import type { Exchange } from '../../history/traffic.ts';
import { type HeldTurn, type Turn, wasHeld } from '../../history/turn.ts';
import { namesKey } from '../../model/conversation.ts';
import { grouped } from '../../model/grouped.ts';
import { list, plural, span } from '../../model/phrases.ts';
import type { ProofLine } from '../../model/stored/breach.ts';
import type { Nanos } from '../../model/time.ts';
import {
  ASSUMED_LEASE,
  leastRemaining,
  REACTION_TIME,
  ROUND_TRIP,
  timeToStepDown,
} from '../../model/tolerances.ts';
import { workedOnAfter } from './allowances.ts';
import type { Losses } from './losses.ts';
import {
  type Accusation,
  asDecidingWrite,
  changeLine,
  endLine,
  enterLine,
  exchangeLine,
} from './proof.ts';

/**
 * The holder lost its key, set it again, and worked on. `loss` is the line of the proof that shows
 * the key gone.
 */
const silentRetake = (turn: HeldTurn, loss: ProofLine, run: RunState): Accusation | undefined => {
  const { asker, key, exited } = turn;
  const ownEntries = run.entries.ofTurn(turn, loss.at, exited?.at ?? run.entries.end);
  const wasHeldByRival = (entry: Entry, before: Nanos): boolean =>
    entry.owner !== turn.process &&
    run.turns
      .ofOwner(entry, loss.at, before)
      .some(({ entered }) => entered && entered.at > loss.at && entered.at < before);
  const retaken = ownEntries.find(({ created, from }) => {
    const isSetAfterLoss =
      created.line > loss.line && (created.exchange?.at ?? 0) > turn.entered.at;
    // `resumes`: an expired row still named this holder, so nobody else has had the lock meanwhile.
    if (!isSetAfterLoss || created.resumes) return false;
    const hasQuorum =
      storesOf(ownEntries.filter((other) => other.from <= from + ROUND_TRIP && other.to > from))
        .size >= run.servers.grantsNeeded;
    // A holder normally gets some time to notice the loss and stop. It gets none if a rival has
    // held the lock in between, and the holder still extended its lease and finished its work,
    // because the run then fails anyway.
    const finishedAfterRivalsHold =
      (turn.extendedAt ?? 0) > loss.at &&
      exited?.how === 'done' &&
      run.entries.ofKey(key, loss.at, from).some((other) => wasHeldByRival(other, from));
    const timeToReact = finishedAfterRivalsHold ? 0 : REACTION_TIME;
    const retakenAt = created.exchange?.reply?.at ?? run.entries.end;
    return hasQuorum && workedOnAfter(turn, retakenAt, run) > timeToReact;
  });
  if (!retaken) return undefined;
  // Another thread of the process may have taken the free lock, which is legitimate. Any other turn
  // at that time may be such a thread's, unless the program itself has reported it as an attempt of
  // this same asker.
  const mayBeOtherThread = (other: Turn): boolean =>
    other !== turn && (other.asker !== asker || !other.asked || other.isInferred === true);
  const turnsAtRetake = run.turns.ofOwner(
    retaken,
    retaken.from - ROUND_TRIP,
    retaken.from + REACTION_TIME,
  );
  if (turnsAtRetake.some(mayBeOtherThread)) return undefined;
  return {
    name: 'continuity:silent-retake',
    contenders: [asker],
    key,
    text: `${asker} had lost its key, set it again, and worked on as if it had held the lock throughout.`,
    proof: [
      ...enterLine(turn),
      loss,
      asDecidingWrite(changeLine(retaken.created, 'and the key is back')),
      ...endLine(turn),
    ],
  };
};

/**
 * Among the renewals on one server, finds two that show that the holder ignored their replies: it
 * sent the second well after the first reply, and worked on after the second reply. Pauses of the
 * holder or of the proxy do not count, since the holder sees nothing during them.
 */
const twoIgnoredRenewals = (
  exchanges: readonly Exchange[],
  turn: HeldTurn,
  run: RunState,
): readonly Exchange[] | undefined => {
  const [first] = exchanges;
  const repliedAt = first?.reply?.at ?? NEVER;
  const second = exchanges.find(
    ({ at }) =>
      at > repliedAt &&
      at - repliedAt - run.pauses.timePausedWithProxy(turn.process, repliedAt, at) > ROUND_TRIP,
  );
  return first && second?.reply && workedOnAfter(turn, second.reply.at, run) > REACTION_TIME
    ? [first, second]
    : undefined;
};

/**
 * After a lost connection, a client may send its earlier renewals again, although the first refusal
 * has stopped the lock's timer. Such repeats peter out, whereas a timer goes on until the hold ends.
 * It takes a lease to see that difference.
 * @param exchanges the renewals on one server since the loss
 */
const mayBeResent = (exchanges: readonly Exchange[], turn: HeldTurn, run: RunState): boolean => {
  const end = turn.exited?.at ?? run.entries.end;
  const { lease } = run.lock;
  const closings = run.traffic.disconnectsOf(turn.process, turn.entered.at, exchanges[0]?.at ?? 0);
  if (lease === undefined || closings.length === 0) return false;
  const haveStopped = exchanges.some(
    ({ at }, index) => (exchanges[index + 1]?.at ?? end) - at > leastRemaining(lease) + ROUND_TRIP,
  );
  return haveStopped || end - (exchanges[0]?.at ?? end) < lease;
};

/**
 * A job ends by itself, but a leader that ignores one refusal leads forever. So for a leader on a
 * single store, one refused renewal is enough evidence.
 * @returns how long it went on leading, if this renewal was refused and it stepped down too late
 */
const overstayAfter = (renewal: Exchange, turn: HeldTurn, run: RunState): Nanos | undefined => {
  const isLeaderOnOneStore = run.subject.leadership.isConfirmed && run.servers.grantsNeeded === 1;
  if (!isLeaderOnOneStore || !renewal.reply || renewal.changes.length > 0) return undefined;
  const ledOnFor = workedOnAfter(turn, renewal.reply.at, run);
  return ledOnFor > timeToStepDown(run.lock.session ?? ASSUMED_LEASE) ? ledOnFor : undefined;
};

/**
 * The holder had lost its key, and worked on although its renewals changed nothing, or succeeded on
 * only a minority of the servers.
 */
const ignoredRefusal = (
  turn: HeldTurn,
  loss: ProofLine,
  lostAt: Nanos,
  run: RunState,
): Accusation | undefined => {
  const { asker, process, key, exited } = turn;
  const { stores } = run.entries;
  const quorum = run.servers.grantsNeeded;
  const end = exited?.at ?? run.entries.end;
  // The renewals must be this hold's: its attempt is recorded, and the process has no other turn.
  const hasOtherTurn = run.turns.ofOwner({ owner: process, key }, lostAt, end).length > 1;
  if (hasOtherTurn || !turn.asked) return undefined;
  // A holder that has the key on enough servers again may rightly renew it.
  const ownEntries = run.entries.ofTurn(turn, lostAt, end);
  const storesWithKey = storesOf(ownEntries.filter(({ to }) => to > lostAt + ROUND_TRIP));
  if (storesWithKey.size >= quorum) return undefined;
  // An application may hold several locks at once. A renewal must then name this key.
  const hasOneLock =
    !turn.isInferred || run.turns.ofProcess(process, lostAt, end).filter(wasHeld).length === 1;
  const answeredRenewals = run.traffic
    .lockQueriesOf(process, lostAt, end)
    .filter(
      (exchange) =>
        exchange.reply &&
        !exchange.reply.error &&
        isFor('renew', exchange) &&
        (hasOneLock || namesKey(exchange, key)),
    );
  const pairsByServer = (exchanges: readonly Exchange[]): (readonly Exchange[])[] =>
    [...grouped(exchanges, ({ node }) => node).values()]
      .filter((ofNode) => !mayBeResent(ofNode, turn, run))
      .flatMap((ofNode) => [twoIgnoredRenewals(ofNode, turn, run) ?? []])
      .filter(({ length }) => length > 0);
  // Each list has one pair of renewals for each server that refused them, or accepted them.
  const refusedPairs = pairsByServer(
    answeredRenewals.filter(({ changes }) => changes.length === 0),
  );
  const acceptedPairs = pairsByServer(answeredRenewals.filter(({ changes }) => changes.length > 0));
  const accusationShowing = (shownQueries: readonly Exchange[], remark: string) => ({
    contenders: [asker] as const,
    key,
    proof: [
      ...enterLine(turn),
      loss,
      ...shownQueries.map((exchange) => exchangeLine(exchange, remark)),
      ...endLine(turn),
    ],
  });
  // A lock that is content with a minority has also ignored the refusals of the other servers. So
  // this more specific breach is tried first.
  if (acceptedPairs[0] && quorum > 1) {
    return {
      ...accusationShowing(acceptedPairs[0], 'on a minority'),
      name: 'continuity:minority-renewal',
      text: `${asker} had its key on only ${acceptedPairs.length} of ${plural(stores.length, 'server')}. It renewed it there, and worked on.`,
    };
  }
  const [renewal] = answeredRenewals;
  const ledOnFor = renewal && overstayAfter(renewal, turn, run);
  if (!refusedPairs[0] && renewal && ledOnFor !== undefined) {
    return {
      ...accusationShowing([renewal], 'nothing was renewed'),
      name: 'continuity:ignored-refusal',
      text: `${asker} had lost its key. Its renewal was refused, and it stayed the leader for ${span(0, ledOnFor)} more.`,
    };
  }
  // With a quorum of 3 out of 5 servers, for example, 2 servers may refuse.
  const tolerableRefusals = quorum === 1 ? 0 : stores.length - quorum;
  if (!refusedPairs[0] || refusedPairs.length <= tolerableRefusals) return undefined;
  return {
    ...accusationShowing(refusedPairs[0], 'nothing was renewed'),
    name: 'continuity:ignored-refusal',
    text: `${asker} had lost its key. Its renewals were refused, and it sent further ones and worked on.`,
  };
};

/**
 * Judges each loss, unless the lock reported a failed extension or removed the key itself. An
 * `unreported` loss has no recorded change: only a later reading has found some servers `without`
 * the key.
 */
export function* heedRefusal(
  run: RunState,
  { watched, unreported }: Losses,
): Generator<Accusation | undefined> {
  const losses = [
    ...watched
      .filter(({ turn, change }) => change.by !== turn.process)
      .map(({ turn, change }) => ({ turn, lostAt: change.at, line: changeLine(change) })),
    ...unreported.map(({ turn, at, line, without }) => ({
      turn,
      lostAt: at,
      line: { at, line, actor: list(without), text: `${turn.key} is gone` },
    })),
  ];
  for (const { turn, lostAt, line } of losses.filter((loss) => !loss.turn.wasRefusedExtension)) {
    yield silentRetake(turn, line, run) ?? ignoredRefusal(turn, line, lostAt, run);
  }
}
