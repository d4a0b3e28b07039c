/**
 * Heed a refusal: a lock whose key is gone must not set it again in silence, or go on as if its
 * renewals had succeeded.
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

/** `loss`: the line of the proof that shows the key gone. */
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
    // A lease that was seen extended after a rival's hold fails the run anyway, however soon the
    // holder leaves.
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
  // Another asker of the process may have taken the free lock.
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
 * The first two renewals on one server that the holder has heard of and outlasted. It hears nothing
 * during a pause.
 */
const twoRounds = (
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
 * A renewal is known by its effect. If none has succeeded in the run, it is the request that sets
 * an expiry, and does not acquire.
 */
const renewalTest = ({ entries, begin }: RunState): IsRenewal => {
  // Another thread of an application may be asking, with a script that also sets an expiry.
  const renewals = shapesOf(entries.all.flatMap(renewalsOf), begin.foundLock?.acquires);
  if (renewals.size > 0) return ({ shape }) => renewals.has(shape);
  const others = shapesOf(entries.all.flatMap(({ created, ended }) => [created, ended]));
  return ({ shape, setsExpiry, reply }) =>
    setsExpiry === true && !others.has(shape) && reply?.refused === true;
};

const isLeader = ({ begin, contract }: RunState): boolean =>
  begin.foundLock?.tenure === 'term' && (begin.application?.leads ?? contract.leader) === true;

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
  const roundsOf = (exchanges: readonly Exchange[]): (readonly Exchange[])[] =>
    [...grouped(exchanges, ({ node }) => node).values()]
      .flatMap((ofNode) => [twoRounds(ofNode, loss, run) ?? []])
      .filter(({ length }) => length > 0);
  const refusals = roundsOf(answered.filter(({ changes }) => changes.length === 0));
  const renewals = roundsOf(answered.filter(({ changes }) => changes.length > 0));
  const accusation = (rounds: readonly Exchange[], remark: string) => ({
    contenders: [asker] as const,
    key,
    proof: [
      ...enterLine(turn),
      changeLine(change),
      ...rounds.map((one) => exchangeLine(one, remark)),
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
  // A job ends by itself, but a leader that outlasts a refusal leads for good.
  const [refusal] = answered;
  const ledOn =
    refusal?.reply && quorum === 1 && isLeader(run)
      ? workedOnAfter(turn, refusal.reply.at, run)
      : 0;
  if (
    !refusals[0] &&
    refusal?.changes.length === 0 &&
    ledOn > timeToStepDown(run.lock.session ?? ASSUMED_LEASE)
  ) {
    return {
      ...accusation([refusal], 'nothing was renewed'),
      name: 'continuity:ignored-refusal',
      text: `${asker} had lost its key. Its renewal was refused, and it stayed the leader for ${span(0, ledOn)} more.`,
    };
  }
  if (!refusals[0] || refusals.length <= (quorum === 1 ? 0 : stores.length - quorum)) {
    return undefined;
  }
  return {
    ...accusation(refusals[0], 'nothing was renewed'),
    name: 'continuity:ignored-refusal',
    text: `${asker} had lost its key. Its renewals were refused, and it sent further ones and worked on.`,
  };
};

export function* heedRefusal(
  run: RunState,
  { watched, unreported }: Losses,
): Generator<Accusation | undefined> {
  const isRenewal = renewalTest(run);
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
