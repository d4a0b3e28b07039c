/**
 * Checks the duty "heed a refusal": a lock whose key is gone must tell its holder. It must not
 * silently set the key again (`silentRetake`), or go on as if its refused renewals had succeeded
 * (`ignoredRefusal`).
 *
 * A turn is one attempt at the lock with its hold, an entry is the holder's key on one server, and
 * an exchange is a request with its reply. Each rule returns an `Accusation` (a bug with the
 * history lines that prove it), or undefined.
 */

import type { Entry } from '../../history/entries.ts';
import { renewalsOf, storesOf } from '../../history/entries.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import { type Exchange, shapesOf } from '../../history/traffic.ts';
import { type HeldTurn, type Turn, wasHeld } from '../../history/turns.ts';
import { namesKey } from '../../model/conversation.ts';
import type { ProofLine } from '../../model/duty.ts';
import { grouped } from '../../model/grouped.ts';
import { list, plural, span } from '../../model/phrases.ts';
import type { Nanos } from '../../model/time.ts';
import {
  ASSUMED_LEASE,
  REACTION_TIME,
  ROUND_TRIP,
  timeToStepDown,
} from '../../model/tolerances.ts';
import { workedOnAfter } from './allowances.ts';
import type { Losses, WatchedLoss } from './losses.ts';
import { type Accusation, changeLine, endLine, enterLine, exchangeLine } from './proof.ts';

/**
 * The holder lost its key, set it again, and worked on. `loss` is the line of the proof that shows
 * the key gone.
 */
const silentRetake = (turn: HeldTurn, loss: ProofLine, run: RunState): Accusation | undefined => {
  const { asker, key, exited } = turn;
  const own = run.entries.ofTurn(turn, loss.at, exited?.at ?? run.entries.end);
  const wasUsed = (entry: Entry, before: Nanos): boolean =>
    entry.owner !== turn.process &&
    run.turns
      .ofOwner(entry, loss.at, before)
      .some(({ entered }) => entered && entered.at > loss.at && entered.at < before);
  const retaken = own.find(({ created, from }) => {
    const isLater = created.line > loss.line && (created.exchange?.at ?? 0) > turn.entered.at;
    const hasQuorum =
      storesOf(own.filter((other) => other.from <= from + ROUND_TRIP && other.to > from)).size >=
      run.servers.grantsNeeded;
    // If the lease was extended after a rival's hold, the run fails anyway. So the holder gets no
    // time to react.
    const followsRival =
      (turn.extendedAt ?? 0) > loss.at &&
      exited?.how === 'done' &&
      run.entries.ofKey(key, loss.at, from).some((other) => wasUsed(other, from));
    const reaction = followsRival ? 0 : REACTION_TIME;
    return (
      isLater &&
      !created.resumes &&
      hasQuorum &&
      workedOnAfter(turn, created.exchange?.reply?.at ?? run.entries.end, run) > reaction
    );
  });
  // Another thread of the process may have taken the free lock, which is legitimate.
  const mayHaveAsked = (other: Turn): boolean =>
    other !== turn && (other.asker !== asker || !other.asked || other.isInferred === true);
  if (
    !retaken ||
    run.turns
      .ofOwner(retaken, retaken.from - ROUND_TRIP, retaken.from + REACTION_TIME)
      .some(mayHaveAsked)
  ) {
    return undefined;
  }
  return {
    name: 'continuity:silent-retake',
    contenders: [asker],
    key,
    text: `${asker} had lost its key, set it again, and worked on as if it had held the lock throughout.`,
    proof: [
      ...enterLine(turn),
      loss,
      changeLine(retaken.created, 'and the key is back'),
      ...endLine(turn),
    ],
  };
};

/**
 * The first two renewals on one server, if the holder saw both replies and still worked on. The
 * second must be sent well after the first reply, not counting pauses, in which the holder sees
 * nothing.
 */
const twoOutlastedRenewals = (
  exchanges: readonly Exchange[],
  { turn }: WatchedLoss,
  run: RunState,
): readonly Exchange[] | undefined => {
  const [first] = exchanges;
  const repliedAt = first?.reply?.at ?? NEVER;
  const second = exchanges.find(
    ({ at }) =>
      at > repliedAt &&
      at - repliedAt - run.pauses.withTap(turn.process, repliedAt, at) > ROUND_TRIP,
  );
  return first && second?.reply && workedOnAfter(turn, second.reply.at, run) > REACTION_TIME
    ? [first, second]
    : undefined;
};

type IsRenewal = (exchange: Exchange) => boolean;

/**
 * Returns a function that recognises renewals by their shape (their text without the values). The
 * shapes are learnt from renewals that succeeded. If none did in this run, a renewal is a refused
 * request that sets an expiry, and whose shape never created or removed an entry.
 */
const renewalRecogniser = ({ entries, begin }: RunState): IsRenewal => {
  // Another thread of an application may be asking, with a script that also sets an expiry.
  const renewalShapes = shapesOf(entries.all.flatMap(renewalsOf), begin.foundLock?.acquires);
  if (renewalShapes.size > 0) return ({ shape }) => renewalShapes.has(shape);
  const otherShapes = shapesOf(entries.all.flatMap(({ created, ended }) => [created, ended]));
  return ({ shape, setsExpiry, reply }) =>
    setsExpiry === true && !otherShapes.has(shape) && reply?.refused === true;
};

const isLeader = ({ begin, contract }: RunState): boolean =>
  begin.foundLock?.tenure === 'term' && (begin.application?.leads ?? contract.leader) === true;

/** How long a leader on a single store went on leading after this reply. 0 for any other lock. */
const timeLedAfter = (refusal: Exchange | undefined, turn: HeldTurn, run: RunState): Nanos =>
  refusal?.reply && run.servers.grantsNeeded === 1 && isLeader(run)
    ? workedOnAfter(turn, refusal.reply.at, run)
    : 0;

/**
 * The holder had lost its key, and worked on although its renewals changed nothing, or succeeded on
 * only a minority of the servers.
 */
const ignoredRefusal = (
  loss: WatchedLoss,
  isRenewal: IsRenewal,
  run: RunState,
): Accusation | undefined => {
  const { turn, change } = loss;
  const { asker, process, key, exited } = turn;
  const { stores } = run.entries;
  const quorum = run.servers.grantsNeeded;
  const end = exited?.at ?? run.entries.end;
  // The renewals of another hold, or of a key that was taken again, are no refusals.
  if (run.turns.ofOwner({ owner: process, key }, change.at, end).length > 1 || !turn.asked) {
    return undefined;
  }
  const own = run.entries.ofTurn(turn, change.at, end);
  if (storesOf(own.filter(({ to }) => to > change.at + ROUND_TRIP)).size >= quorum) {
    return undefined;
  }
  const hasOneLock =
    !turn.isInferred || run.turns.ofProcess(process, change.at, end).filter(wasHeld).length === 1;
  const answered = run.traffic
    .lockRequestsOf(process, change.at, end)
    .filter(
      (exchange) =>
        exchange.reply &&
        !exchange.reply.error &&
        isRenewal(exchange) &&
        (hasOneLock || namesKey(exchange, key)),
    );
  const pairsByServer = (exchanges: readonly Exchange[]): (readonly Exchange[])[] =>
    [...grouped(exchanges, ({ node }) => node).values()]
      .flatMap((ofNode) => [twoOutlastedRenewals(ofNode, loss, run) ?? []])
      .filter(({ length }) => length > 0);
  const refusals = pairsByServer(answered.filter(({ changes }) => changes.length === 0));
  const renewals = pairsByServer(answered.filter(({ changes }) => changes.length > 0));
  const accusation = (shownRequests: readonly Exchange[], remark: string) => ({
    contenders: [asker] as const,
    key,
    proof: [
      ...enterLine(turn),
      changeLine(change),
      ...shownRequests.map((exchange) => exchangeLine(exchange, remark)),
      ...endLine(turn),
    ],
  });
  // A lock that counts a minority as enough also ignores the refusals of the others.
  if (renewals[0] && quorum > 1) {
    return {
      ...accusation(renewals[0], 'on a minority'),
      name: 'continuity:minority-renewal',
      text: `${asker} had its key on only ${renewals.length} of ${plural(stores.length, 'server')}. It renewed it there, and worked on.`,
    };
  }
  // A job ends by itself, but a leader that ignores one refusal leads forever. So one is enough.
  const [refusal] = answered;
  const ledOnFor = timeLedAfter(refusal, turn, run);
  if (
    !refusals[0] &&
    refusal?.changes.length === 0 &&
    ledOnFor > timeToStepDown(run.lock.session ?? ASSUMED_LEASE)
  ) {
    return {
      ...accusation([refusal], 'nothing was renewed'),
      name: 'continuity:ignored-refusal',
      text: `${asker} had lost its key. Its renewal was refused, and it stayed the leader for ${span(0, ledOnFor)} more.`,
    };
  }
  const tolerableRefusals = quorum === 1 ? 0 : stores.length - quorum;
  if (!refusals[0] || refusals.length <= tolerableRefusals) return undefined;
  return {
    ...accusation(refusals[0], 'nothing was renewed'),
    name: 'continuity:ignored-refusal',
    text: `${asker} had lost its key. Its renewals were refused, and it sent further ones and worked on.`,
  };
};

/** Judges each lost lock, unless the lock reported a failed extension or removed the key itself. */
export function* heedRefusal(
  run: RunState,
  { watched, unreported }: Losses,
): Generator<Accusation | undefined> {
  const isRenewal = renewalRecogniser(run);
  for (const loss of watched) {
    if (loss.turn.wasRefusedExtension || loss.change.by === loss.turn.process) continue;
    yield silentRetake(loss.turn, changeLine(loss.change), run) ??
      ignoredRefusal(loss, isRenewal, run);
  }
  for (const { turn, at, line, without } of unreported) {
    if (!turn.wasRefusedExtension) {
      yield silentRetake(
        turn,
        { at, line, actor: list(without), text: `${turn.key} is gone` },
        run,
      );
    }
  }
}
