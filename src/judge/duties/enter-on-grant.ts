/**
 * Enter only on a grant: at some moment of the attempt, the deciding servers had the contender's
 * entry, and no other was ahead of it.
 */

import type { Entry } from '../../history/entries.ts';
import { endedWithoutRequest, lastWrite, STORE, storesOf } from '../../history/entries.ts';
import { arrangementOf, isPostgres } from '../../history/quorum.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import type { Change } from '../../history/traffic.ts';
import type { HeldTurn } from '../../history/turns.ts';
import { wasHeld } from '../../history/turns.ts';
import { hasOneHolder } from '../../model/contract.ts';
import { plural } from '../../model/phrases.ts';
import type { Nanos } from '../../model/time.ts';
import { RECORDING_LAG } from '../../model/tolerances.ts';
import { earliestArrival, isRecordedUntil, isWatched, mayHideGrant } from './allowances.ts';
import { enterOnlyWithRoom, lostPlace } from './enter-with-room.ts';
import {
  type Accusation,
  askLine,
  changeLine,
  enterLine,
  exchangeLine,
  OWN_IDENTITY,
  sharesSession,
} from './proof.ts';
import { orphanLifetimeOf } from './stalls.ts';

/**
 * A release may write the next holder's entry. So an entry belongs to its writer only if that had
 * not yet left.
 */
const isOwnersAlone = (entry: Entry, at: Nanos, run: RunState): boolean => {
  const sentAt = lastWrite(entry, at).earliestAt;
  return run.turns.ofOwner(entry, sentAt).some(({ exited }) => sentAt < (exited?.at ?? NEVER));
};

/** The older entry that stayed longest, if the entry is a place in a queue. */
const predecessorOf = (entry: Entry, run: RunState): Entry | undefined =>
  run.entries
    .ofKey(entry.key, entry.from)
    .filter(
      (other) =>
        entry.created.queued && other.created.queued && other.created.line < entry.created.line,
    )
    .reduce<Entry | undefined>(
      (last, other) => (!last || other.to > last.to ? other : last),
      undefined,
    );

/**
 * The entry was first for a while. But the servers answered no request of the waiter in that time,
 * only when the entry was gone.
 */
const missedItsTurn = (
  entry: Entry,
  freed: Change,
  { process, from, entered }: HeldTurn,
  run: RunState,
): boolean => {
  const looks = run.traffic
    .lockRequestsOf(process, from, entered.at)
    .filter(
      ({ reply }) =>
        reply && !reply.error && reply.at >= freed.earliestAt && reply.at <= entered.at,
    );
  return (
    entry.ended !== undefined &&
    looks.length > 0 &&
    looks.every((look) => earliestArrival(look, run) > entry.to)
  );
};

const wasFirst = (entry: Entry, turn: HeldTurn, run: RunState): boolean => {
  const ahead = predecessorOf(entry, run);
  if (!ahead) return true;
  if (!ahead.ended) return ahead.to < run.entries.end;
  const wasInTime =
    ahead.ended.line < (entry.ended?.line ?? NEVER) && ahead.ended.earliestAt <= turn.entered.at;
  return wasInTime && !missedItsTurn(entry, ahead.ended, turn, run);
};

const withoutGrant = (turn: HeldTurn, run: RunState): Accusation | undefined => {
  const { asker, process, key, from, entered } = turn;
  const { stores } = run.entries;
  const quorum = run.servers.grantsNeeded;
  const entries = run.entries
    .ofKey(key, from, entered.at + 2 * RECORDING_LAG)
    .filter(({ created }) => created.earliestAt <= entered.at);
  const own = entries.filter(
    (entry) => entry.owner === process || !isOwnersAlone(entry, entered.at, run),
  );
  const granting = storesOf(own.filter((entry) => wasFirst(entry, turn, run)));
  if (granting.size >= quorum) return undefined;
  const exchanges = run.traffic.lockRequestsOf(process, from, entered.at);
  if (exchanges.slice(-1).some((last) => mayHideGrant(last, key, run))) return undefined;
  const hasAnswered = (store: string): boolean =>
    store === STORE || exchanges.some(({ node, reply }) => node === store && reply);
  const unwatched = stores.filter(
    (store) => run.entries.watchedSince(store, entered.at + RECORDING_LAG) > from,
  );
  const mayHaveGranted = unwatched.filter((store) => !granting.has(store) && hasAnswered(store));
  if (
    granting.size + mayHaveGranted.length >= quorum ||
    unwatched.length === stores.length ||
    !isRecordedUntil(entered.at, run)
  ) {
    return undefined;
  }

  const lastAnswer =
    exchanges.findLast(
      ({ reply, shape }) => reply && (reply.error || !/^(?:COMMIT|ROLLBACK)$/.test(shape)),
    ) ?? exchanges.at(-1);
  const lines = [
    ...askLine(turn),
    ...(lastAnswer ? [exchangeLine(lastAnswer)] : []),
    ...enterLine(turn),
  ];
  const accused = { contenders: [asker], key } as const;
  if (granting.size > 0) {
    return {
      ...accused,
      name: 'grant:minority',
      text: `${asker} entered with its key on ${granting.size} of ${plural(stores.length, 'server')}.`,
      proof: [...lines, ...own.map(({ created }) => changeLine(created))],
    };
  }
  const place = own.at(-1);
  const ahead = place && predecessorOf(place, run);
  if (place?.ended && place.to < entered.at) {
    return { ...accused, ...lostPlace(turn, place.created, place.ended, lines) };
  }
  if (place && ahead) {
    return {
      ...accused,
      name: 'grant:out-of-turn',
      text: `${asker} entered while the entry of ${ahead.owner ?? 'another contender'} was ahead of its own.`,
      proof: [
        ...lines,
        changeLine(ahead.created, 'first in the queue'),
        changeLine(place.created, 'behind it'),
      ],
    };
  }
  const holder = entries.findLast(({ to }) => to > entered.at);
  return {
    ...accused,
    name: 'grant:no-grant',
    text: `${asker} entered, and no server had granted it the lock${holder ? `: the key was ${holder.owner}'s` : ''}.`,
    advice: holder && sharesSession(process, holder, entered.at, run) ? OWN_IDENTITY : undefined,
    proof: [
      ...lines,
      ...(holder ? [changeLine(holder.created, `the key is ${holder.owner}'s`)] : []),
    ],
  };
};

/**
 * The process got a further grant while these two asked, which expired before any of its askers
 * entered. Its reply may have come late.
 */
const hasSpareGrant = (turn: HeldTurn, sibling: HeldTurn, run: RunState): boolean => {
  const since = Math.min(turn.from, sibling.from);
  const wasUsed = (entry: Entry): boolean =>
    run.turns
      .ofOwner(entry, entry.from, entry.to)
      .some(
        ({ entered }) => entered && entered.at >= entry.created.earliestAt && entered.at < entry.to,
      );
  const spare = run.entries
    .ofTurn(turn, since, turn.entered.at)
    .filter(
      (entry) =>
        entry.from >= since &&
        endedWithoutRequest(entry) &&
        entry.to < turn.entered.at &&
        !wasUsed(entry),
    );
  return storesOf(spare).size >= run.servers.grantsNeeded;
};

/**
 * The servers do not tell the askers of a process apart. But an entry on which one of them is
 * inside is no grant for another.
 */
const onSiblingsGrant = (turn: HeldTurn, run: RunState): Accusation | undefined => {
  const { asker, process, key, entered } = turn;
  const sibling = run.turns
    .ofOwner({ owner: process, key }, entered.at)
    .filter(wasHeld)
    .find(
      ({ entered: { line }, exited }) =>
        line < entered.line && exited?.how === 'done' && exited.line > entered.line,
    );
  if (!sibling || hasSpareGrant(turn, sibling, run)) return undefined;
  // An older record may have expired by the lock's own rule.
  const shared = run.entries.ofTurn(sibling, sibling.entered.at).filter((entry) => {
    const age = entered.at - lastWrite(entry, sibling.entered.at).earliestAt;
    return (
      age < orphanLifetimeOf(run) / 2 &&
      (entry.ended ? entry.ended.earliestAt : entry.to) > entered.at
    );
  });
  if (!shared[0] || storesOf(shared).size < run.servers.grantsNeeded) return undefined;
  return {
    name: 'grant:no-grant',
    contenders: [asker, sibling.asker],
    key,
    text: `${asker} entered on the key of ${sibling.asker}, another task of its process, which was still inside.`,
    advice:
      'Give each hold a token of its own, or let the threads of a process take turns before they ask the servers.',
    proof: [
      changeLine(shared[0].created),
      ...enterLine(sibling),
      ...askLine(turn),
      ...enterLine(turn),
    ],
  };
};

/**
 * A lock may ask for all replicas and be content with some. That is a breach only where it has cost
 * the lock.
 */
const despiteTooFewReplicas = (turn: HeldTurn, run: RunState): Accusation | undefined => {
  const { asker, process, key, from, entered, exited } = turn;
  const wait = run.traffic
    .lockRequestsOf(process, from, entered.at)
    .findLast(({ replicas }) => replicas);
  const grant = run.entries.ofTurn(turn, from, entered.at).at(-1)?.created;
  if (
    !wait?.reply ||
    wait.reply.at > entered.at ||
    grant?.exchange?.connection !== wait.connection
  ) {
    return undefined;
  }
  const wanted = wait.replicas ?? 0;
  const confirmed = wait.reply.replicas;
  if (grant.exchange.at > wait.at || confirmed === undefined || confirmed >= wanted) {
    return undefined;
  }
  const rival = run.entries
    .ofKey(key, entered.at, exited?.at ?? run.entries.end)
    .find(
      ({ node, owner, from: since }) =>
        node !== grant.node && owner !== undefined && owner !== process && since > entered.at,
    );
  const sentAt = grant.exchange.at;
  const wasLost =
    rival &&
    hasOneHolder(run.contract) &&
    !run.entries.copiesOn(rival.node, key, sentAt, rival.from).some((copy) => copy.from >= sentAt);
  if (confirmed > 0 && !wasLost) return undefined;
  const replicas = confirmed === 0 ? 'no replica' : `only ${confirmed} of ${wanted} replicas`;
  return {
    name: 'grant:ignored-wait',
    contenders: [asker],
    key,
    text: `${asker} entered although WAIT answered that ${replicas} had its key.`,
    proof: [
      changeLine(grant),
      exchangeLine(wait, `so ${replicas} had the key`),
      ...enterLine(turn),
      ...(wasLost ? [changeLine(rival.created, 'on the new primary')] : []),
    ],
  };
};

/**
 * The preflight infers which row or number is the lock on PostgreSQL. Some grant of the run must
 * confirm that.
 */
const isKeyConfirmed = ({ begin, entries, turns }: RunState): boolean =>
  !isPostgres(begin) ||
  entries.all.some((entry) => turns.ofOwner(entry, entry.created.earliestAt).some(wasHeld));

export function* enterOnlyOnGrant(run: RunState): Generator<Accusation | undefined> {
  if (!isKeyConfirmed(run)) return;
  if (run.contract.permits || run.contract.readWrite) yield* enterOnlyWithRoom(run);
  const hasReplicas = arrangementOf(run.begin.topology)?.abilities.includes('replication');
  for (const turn of run.turns.held.filter(({ asked, key }) => asked && isWatched(key, run))) {
    if (hasOneHolder(run.contract)) yield withoutGrant(turn, run) ?? onSiblingsGrant(turn, run);
    if (hasReplicas) yield despiteTooFewReplicas(turn, run);
  }
}
