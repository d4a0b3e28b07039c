/**
 * Checks the duty "enter only on a grant": a contender may enter the critical section only if the
 * servers have given it the lock. At some moment of its attempt, enough servers must have had its
 * entry, with no other entry ahead of it. A typical bug is a lock that takes a timeout for a
 * success.
 */

import type { Entry } from '../../history/entries.ts';
import { endedWithoutQuery, lastWrite, STORE, storesOf } from '../../history/entries.ts';
import { isPostgres } from '../../history/quorum.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import type { Change, Exchange } from '../../history/traffic.ts';
import { type HeldTurn, wasHeld } from '../../history/turn.ts';
import { hasOneHolder } from '../../model/contract.ts';
import { plural } from '../../model/phrases.ts';
import type { Nanos } from '../../model/time.ts';
import { RECORDING_LAG } from '../../model/tolerances.ts';
import { arrangementOf } from '../../model/topology.ts';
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

/**
 * Whether the process that wrote the entry certainly wrote it for itself. Some locks hand over by
 * writing the next holder's entry in their release. That is ruled out if the write was sent before
 * the writer left the critical section.
 */
const wasWrittenForItself = (entry: Entry, at: Nanos, run: RunState): boolean => {
  const sentAt = lastWrite(entry, at).earliestAt;
  return run.turns.ofOwner(entry, sentAt).some(({ exited }) => sentAt < (exited?.at ?? NEVER));
};

/**
 * If the entry is a place in a queue: among the entries ahead of it, the one that stayed longest.
 */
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
 * Whether the waiter cannot have seen its entry at the head of the queue. `freed` is the removal of
 * the entry ahead of it. The waiter could learn of that only from a later reply, but each of those
 * queries reached the servers after the waiter's own entry was gone too.
 */
const missedHeadOfQueue = (
  entry: Entry,
  freed: Change,
  { process, from, entered }: HeldTurn,
  run: RunState,
): boolean => {
  const answeredQueries = run.traffic
    .lockQueriesOf(process, from, entered.at)
    .filter(
      ({ reply }) =>
        reply && !reply.error && reply.at >= freed.earliestAt && reply.at <= entered.at,
    );
  return (
    entry.ended !== undefined &&
    answeredQueries.length > 0 &&
    answeredQueries.every((query) => earliestArrival(query, run) > entry.to)
  );
};

/** Whether no other entry was ahead of this one at some time before the contender entered. */
const wasFirst = (entry: Entry, turn: HeldTurn, run: RunState): boolean => {
  const ahead = predecessorOf(entry, run);
  if (!ahead) return true;
  // No removal of the entry ahead is recorded. It may still have gone, if the recording of its
  // server stopped before the end of the run.
  if (!ahead.ended) return ahead.to < run.entries.end;
  // The entry ahead must have gone while this entry still existed, and before the contender
  // entered.
  const wasInTime =
    ahead.ended.line < (entry.ended?.line ?? NEVER) && ahead.ended.earliestAt <= turn.entered.at;
  return wasInTime && !missedHeadOfQueue(entry, ahead.ended, turn, run);
};

/**
 * Whether the contender may have had a grant that the record does not show, because some stores
 * were not watched or the record ends too early. `exchanges` are the queries of its attempt.
 */
const mayHaveUnrecordedGrant = (
  { key, from, entered }: HeldTurn,
  exchanges: readonly Exchange[],
  grantingStores: ReadonlySet<string>,
  run: RunState,
): boolean => {
  const { stores } = run.entries;
  // On PostgreSQL, the record misses a lock whose connection closed right after the last query.
  if (exchanges.slice(-1).some((last) => mayHideGrant(last, key, run))) return true;
  // `STORE` is the name of a consensus cluster, whose replies come under the names of its members.
  const hasAnswered = (store: string): boolean =>
    store === STORE || exchanges.some(({ node, reply }) => node === store && reply);
  // The stores whose changes were not recorded throughout the attempt.
  const unwatched = stores.filter(
    (store) => run.entries.watchedSince(store, entered.at + RECORDING_LAG) > from,
  );
  const mayHaveGranted = unwatched.filter(
    (store) => !grantingStores.has(store) && hasAnswered(store),
  );
  return (
    grantingStores.size + mayHaveGranted.length >= run.servers.grantsNeeded ||
    unwatched.length === stores.length ||
    !isRecordedUntil(entered.at, run)
  );
};

/**
 * Too few stores had granted the lock when the contender entered. The bug is named by what it had
 * instead: a minority, a place in the queue that was gone, a place behind another, or nothing.
 */
const enteredWithoutGrant = (turn: HeldTurn, run: RunState): Accusation | undefined => {
  const { asker, process, key, from, entered } = turn;
  const { stores } = run.entries;
  const quorum = run.servers.grantsNeeded;
  const entries = run.entries
    .ofKey(key, from, entered.at + 2 * RECORDING_LAG)
    .filter(({ created }) => created.earliestAt <= entered.at);
  // An entry that another process wrote counts as this contender's if it may have been a handover.
  const ownEntries = entries.filter(
    (entry) => entry.owner === process || !wasWrittenForItself(entry, entered.at, run),
  );
  const grantingStores = storesOf(ownEntries.filter((entry) => wasFirst(entry, turn, run)));
  if (grantingStores.size >= quorum) return undefined;
  const exchanges = run.traffic.lockQueriesOf(process, from, entered.at);
  if (mayHaveUnrecordedGrant(turn, exchanges, grantingStores, run)) return undefined;

  // A successful COMMIT or ROLLBACK says nothing about the lock, so show the query before it.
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
  if (grantingStores.size > 0) {
    return {
      ...accused,
      name: 'grant:minority',
      text: `${asker} entered with its key on ${grantingStores.size} of ${plural(stores.length, 'server')}.`,
      proof: [...lines, ...ownEntries.map(({ created }) => changeLine(created))],
    };
  }
  // No store had granted the lock. So if the contender had an entry, that was a place in a queue.
  const place = ownEntries.at(-1);
  const ahead = place && predecessorOf(place, run);
  if (place?.ended && place.to < entered.at) {
    return { ...accused, ...lostPlace(turn, place.created, place.ended, lines) };
  }
  if (place && ahead) {
    return {
      ...accused,
      name: 'grant:out-of-turn',
      text: `${asker} entered while the entry of ${ahead.owner ?? 'another instance'} was ahead of its own.`,
      proof: [
        ...lines,
        changeLine(ahead.created, 'first in the queue'),
        changeLine(place.created, 'behind it'),
      ],
    };
  }
  const holdersEntry = entries.findLast(({ to }) => to > entered.at);
  const text = `${asker} entered, and no server had granted it the lock`;
  if (!holdersEntry) return { ...accused, name: 'grant:no-grant', text: `${text}.`, proof: lines };
  return {
    ...accused,
    name: 'grant:no-grant',
    text: `${text}: the key was ${holdersEntry.owner}'s.`,
    // A wrong clock can end a wait early, but it cannot turn a refusal into a grant.
    isWrongByAnyClock: lastAnswer?.reply?.refused === true,
    advice: sharesSession(process, holdersEntry, entered.at, run) ? OWN_IDENTITY : undefined,
    proof: [...lines, changeLine(holdersEntry.created, `the key is ${holdersEntry.owner}'s`)],
  };
};

/**
 * Whether the entry can have ended without its owner's knowledge: it expired, or a query on another
 * connection removed it, such as a release that a client has sent again.
 */
const wasTakenAway = (entry: Entry): boolean =>
  endedWithoutQuery(entry) ||
  (entry.ended?.exchange !== undefined &&
    entry.ended.exchange.connection !== entry.created.exchange?.connection);

/**
 * Whether the process got a further grant while these two threads asked, which was taken away
 * before any of its threads entered. The thread of `turn` may then have entered because of that
 * grant, and not on the key of its sibling.
 */
const hasSpareGrant = (turn: HeldTurn, sibling: HeldTurn, run: RunState): boolean => {
  const since = Math.min(turn.from, sibling.from);
  const wasUsed = (entry: Entry): boolean =>
    run.turns
      .ofOwner(entry, entry.from, entry.to)
      .some(
        ({ entered }) => entered && entered.at >= entry.created.earliestAt && entered.at < entry.to,
      );
  const spareEntries = run.entries
    .ofTurn(turn, since, turn.entered.at)
    .filter(
      (entry) =>
        entry.from >= since && wasTakenAway(entry) && entry.to < turn.entered.at && !wasUsed(entry),
    );
  return storesOf(spareEntries).size >= run.servers.grantsNeeded;
};

/**
 * A thread entered on the entry of a sibling (another thread of its process) that was still in the
 * critical section. The servers cannot tell the two apart, so `enteredWithoutGrant` sees a grant
 * here.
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
  // The sibling's entries that were certainly still valid. An entry that is older than half of its
  // longest possible life (`orphanLifetime`) may have expired by a lease in its value, which the
  // servers do not enforce.
  const siblingEntries = run.entries.ofTurn(sibling, sibling.entered.at).filter((entry) => {
    const age = entered.at - lastWrite(entry, sibling.entered.at).earliestAt;
    const earliestEnd = entry.ended ? entry.ended.earliestAt : entry.to;
    return age < run.lock.orphanLifetime / 2 && earliestEnd > entered.at;
  });
  if (!siblingEntries[0] || storesOf(siblingEntries).size < run.servers.grantsNeeded) {
    return undefined;
  }
  return {
    name: 'grant:no-grant',
    contenders: [asker, sibling.asker],
    key,
    text: `${asker} entered on the key of ${sibling.asker}, another task of its process, which was still inside.`,
    advice:
      'Give each hold a token of its own, or let the threads of a process take turns before they ask the servers.',
    proof: [
      changeLine(siblingEntries[0].created),
      ...enterLine(sibling),
      ...askLine(turn),
      ...enterLine(turn),
    ],
  };
};

/**
 * The contender entered although Redis' WAIT answered that too few replicas had its key. A lock may
 * ask for all replicas and be content with some. So this is a bug only if no replica had the key,
 * or if a rival then got the lock from a promoted replica that lacked it.
 */
const despiteTooFewReplicas = (turn: HeldTurn, run: RunState): Accusation | undefined => {
  const { asker, process, key, from, entered, exited } = turn;
  // Only a WAIT has `replicas`: the number that it asks for. Its reply has the number that it got.
  const waitQuery = run.traffic
    .lockQueriesOf(process, from, entered.at)
    .findLast(({ replicas }) => replicas);
  const grant = run.entries.ofTurn(turn, from, entered.at).at(-1)?.created;
  // WAIT covers only the earlier writes of its own connection.
  if (
    !waitQuery?.reply ||
    waitQuery.reply.at > entered.at ||
    grant?.exchange?.connection !== waitQuery.connection
  ) {
    return undefined;
  }
  const wanted = waitQuery.replicas ?? 0;
  const confirmed = waitQuery.reply.replicas;
  if (grant.exchange.at > waitQuery.at || confirmed === undefined || confirmed >= wanted) {
    return undefined;
  }
  const rivalsEntry = run.entries
    .ofKey(key, entered.at, exited?.at ?? run.entries.end)
    .find(
      ({ node, owner, from: since }) =>
        node !== grant.node && owner !== undefined && owner !== process && since > entered.at,
    );
  const sentAt = grant.exchange.at;
  // The key was lost in a failover if it was never replicated to the server that granted the rival.
  const wasLost =
    rivalsEntry &&
    hasOneHolder(run.contract) &&
    !run.entries
      .copiesOn(rivalsEntry.node, key, sentAt, rivalsEntry.from)
      .some((replicated) => replicated.from >= sentAt);
  if (confirmed > 0 && !wasLost) return undefined;
  const replicas = confirmed === 0 ? 'no replica' : `only ${confirmed} of ${wanted} replicas`;
  return {
    name: 'grant:ignored-wait',
    contenders: [asker],
    key,
    text: `${asker} entered although WAIT answered that ${replicas} had its key.`,
    proof: [
      changeLine(grant),
      exchangeLine(waitQuery, `so ${replicas} had the key`),
      ...enterLine(turn),
      ...(wasLost ? [changeLine(rivalsEntry.created, 'on the new primary')] : []),
    ],
  };
};

/**
 * Whether we are sure to watch the right key. On PostgreSQL, an earlier run has only inferred which
 * row or advisory lock is the lock, so some grant of this run must confirm that.
 */
const isKeyConfirmed = ({ begin, entries, turns }: RunState): boolean =>
  !isPostgres(begin) ||
  entries.all.some((entry) => turns.ofOwner(entry, entry.created.earliestAt).some(wasHeld));

export function* enterOnlyOnGrant(run: RunState): Generator<Accusation | undefined> {
  if (!isKeyConfirmed(run)) return;
  // Semaphores and read-write locks have several holders, and so have their own rules.
  if (run.contract.permits || run.contract.readWrite) yield* enterOnlyWithRoom(run);
  const hasReplicas = arrangementOf(run.begin.topology)?.abilities.includes('replication');
  // A hold can be judged only if its attempt (`asked`) and the changes of its key are recorded.
  for (const turn of run.turns.held.filter(({ asked, key }) => asked && isWatched(key, run))) {
    if (hasOneHolder(run.contract)) {
      yield enteredWithoutGrant(turn, run) ?? onSiblingsGrant(turn, run);
    }
    if (hasReplicas) yield despiteTooFewReplicas(turn, run);
  }
}
