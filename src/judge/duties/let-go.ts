/**
 * Checks the duty "let go": after a contender's release, refusal or death, nothing that it left on
 * the servers may keep the others out for longer than the servers need to clean up. Typical bugs
 * are a renewal timer that outlives the hold, and a key without an expiry.
 */

import {
  type Entry,
  endedWithoutQuery,
  lastWrite,
  renewalsOf,
  storesOf,
  wasTakenOver,
} from '../../history/entries.ts';
import { isFor } from '../../history/meaning.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import { type HeldTurn, type Turn, wasHeld } from '../../history/turn.ts';
import type { Wait } from '../../history/waits.ts';
import { hasOneHolder } from '../../model/contract.ts';
import { span } from '../../model/phrases.ts';
import type { ProofLine } from '../../model/stored/breach.ts';
import { millisToNanos, type Nanos } from '../../model/time.ts';
import { BUSY_DELAY, CLEANUP_TIME, RECORDING_LAG, ROUND_TRIP } from '../../model/tolerances.ts';
import { missingRelease } from './missing-release.ts';
import {
  type Accusation,
  asDecidingWrite,
  askLine,
  changeLine,
  endLine,
  exchangeLine,
} from './proof.ts';
import { unnoticedGrant } from './unnoticed-grant.ts';

/** The turns of the entry's owner that were under way when it was created. */
const creatingTurnsOf = (entry: Entry, run: RunState): Turn[] =>
  run.turns.ofOwner(entry, entry.created.earliestAt);

/**
 * The lines of a proof that show how the turn ended: its last query that changed nothing, and its
 * exit or death.
 */
const endLinesOf = (turn: Turn | undefined, before: Nanos, run: RunState): Accusation['proof'] => {
  if (!turn) return [];
  const lastQuery = run.traffic
    .lockQueriesOf(turn.process, turn.from, Math.min(turn.to, before))
    .findLast(({ changes }) => changes.length === 0);
  // After finished work, only a query of the release is of interest.
  const relevantSince = turn.exited?.how === 'done' ? turn.exited.at : 0;
  return [
    ...(lastQuery && lastQuery.at >= relevantSince ? [exchangeLine(lastQuery)] : []),
    ...endLine(turn, before),
  ];
};

/** Advice that is more specific than the usual one, if the renewals began with a failed attempt. */
const adviceOnStrayRenewal = (turn: Turn, wasReentered: boolean): string | undefined => {
  if (wasReentered) {
    return 'Undo an attempt that fails or is cancelled: it may have been granted. The next hold re-entered that grant, and released only its own.';
  }
  if (turn.entered) return undefined;
  return 'Stop the renewal whenever an attempt ends, also with an error. The key then expires.';
};

/**
 * The owner renewed its entry although it had neither asked for nor held the lock for a whole
 * lease.
 */
const stillRenewed = (entry: Entry, run: RunState): Accusation | undefined => {
  // An application may keep asking while its own old key refuses it. Such a failed attempt, which
  // began after the entry was created, gives no reason to renew the entry.
  const mayUseEntry = (turn: Turn): boolean =>
    !turn.isInferred || wasHeld(turn) || turn.from <= entry.from;
  const renewal = renewalsOf(entry).find(({ exchange, ttl }) => {
    // The owner must have been idle for the length of the lease (`ttl`) before this renewal.
    const idleSince = (exchange?.at ?? 0) - millisToNanos(ttl ?? Number.POSITIVE_INFINITY);
    return (
      exchange &&
      idleSince > entry.from &&
      !run.turns.ofOwner(entry, idleSince, exchange.at + RECORDING_LAG).some(mayUseEntry)
    );
  });
  const turn =
    renewal && run.turns.ofOwner(entry, entry.created.earliestAt, renewal.at).findLast(mayUseEntry);
  // A self-driven program does not report its attempts, so near the end of the record it may be
  // about to enter.
  if (!renewal || !turn || renewal.at + RECORDING_LAG > run.entries.end) return undefined;
  // After failed work, an application may be waiting to retry. failed-work.ts judges that case.
  if (turn.exited?.how === 'failed' || run.work.failures.length > 0) return undefined;
  const [creatingTurn] = creatingTurnsOf(entry, run);
  // A failed attempt created the entry, and a later attempt of the same asker entered on it.
  const wasReentered =
    creatingTurn !== undefined &&
    !creatingTurn.entered &&
    creatingTurn.asker === turn.asker &&
    turn.entered !== undefined;
  return {
    name: 'residue:still-renewed',
    contenders: [turn.asker],
    key: turn.key,
    text: `${turn.asker} still renewed its key ${span(turn.to, renewal.at)} after its ${turn.entered ? 'release' : 'attempt'} had ended.`,
    advice: adviceOnStrayRenewal(turn, wasReentered),
    proof: [
      changeLine(entry.created),
      ...endLinesOf(turn, renewal.at, run),
      asDecidingWrite(changeLine(renewal, 'and nobody holds the lock')),
    ],
  };
};

/** The entry was made for an attempt that is over, or its owner has queued again behind it. */
const isAbandoned = (entry: Entry, { from, to }: Wait, run: RunState): boolean => {
  const creatingTurns = creatingTurnsOf(entry, run);
  const hasNewerOwnEntry = run.entries
    .ofKey(entry.key, to)
    .some(
      (other) =>
        other.owner === entry.owner &&
        other.node === entry.node &&
        other.created.key === entry.created.key &&
        other.from > entry.from,
    );
  // In a lock with several holders, the entry may belong to a holder that was inside during the
  // stall.
  const isHeld =
    !hasOneHolder(run.contract) &&
    creatingTurns.some(
      ({ entered, exited }) =>
        entered && entered.at < to && (exited?.at ?? NEVER) > from + BUSY_DELAY,
    );
  if (isHeld) return false;
  return (
    creatingTurns.every((turn) => (turn.exited?.at ?? turn.to) <= from + BUSY_DELAY) ||
    (entry.created.queued === true && hasNewerOwnEntry)
  );
};

/**
 * Whether the stall ended because the entry's session got no heartbeat and timed out, as it should.
 * That may take longer than one lease, since a newly elected server starts every lease anew.
 */
const hasTimedOut = (entry: Entry, { from, to }: Wait, { lock, traffic }: RunState): boolean =>
  lock.timeout !== undefined &&
  endedWithoutQuery(entry) &&
  entry.to <= to + RECORDING_LAG &&
  !traffic.sentBy(entry.owner ?? '', from, entry.to).some(({ topic }) => topic === 'heartbeat');

/**
 * The entry that kept the waiter out for the whole stall. Undefined if the stall was no longer than
 * a dead owner's lock may last, or if too few servers had such an entry.
 */
const blockingEntryOf = (stall: Wait, run: RunState): Entry | undefined => {
  const { from, to, turns } = stall;
  const [waiter] = turns;
  const pausedFor = run.pauses.timePausedWithProxy(waiter.process, from, to);
  if (to - from - pausedFor < run.lock.orphanLifetime + BUSY_DELAY) return undefined;
  const lastingEntries = run.entries
    .ofKey(waiter.key, from + RECORDING_LAG)
    .filter((entry) => entry.to >= to - RECORDING_LAG);
  // A lock that needs 3 of 5 servers, for example, is not blocked by entries on 2 of them.
  const { grantsNeeded } = run.servers;
  const dispensableStores = grantsNeeded === 1 ? 0 : run.entries.stores.length - grantsNeeded;
  if (storesOf(lastingEntries).size <= dispensableStores) return undefined;
  // Some locks keep their key while they are free, so that its presence proves nothing.
  if (hasOneHolder(run.contract)) return run.begin.staysWhenFree ? undefined : lastingEntries[0];
  // The key of a lock with several holders also has the entries of rightful holders, and may have
  // counts that never expire. So only an abandoned entry of a session is certain to be a leftover.
  return lastingEntries.find((entry) => entry.created.ephemeral && isAbandoned(entry, stall, run));
};

/**
 * Whether the entry would have blocked the lock for ever. That it has no expiry does not prove it,
 * since some waiters take over a key that has not changed for a while. So the waiter must have been
 * kept out for as long as the test waited, and must not have taken the key over afterwards.
 */
const isEndless = (entry: Entry, { from, to, turns: [waiter] }: Wait, run: RunState): boolean => {
  if (entry.created.ephemeral || lastWrite(entry, to).ttl !== undefined) return false;
  // The test may never give up on an application, which can go on with other keys. So for an
  // application, the stall alone is enough.
  const mayBeSlow = !waiter.isInferred && run.stallWaits.mayBeSlow(waiter.process, from);
  return !mayBeSlow && !wasTakenOver(entry);
};

/**
 * A stall was caused by an entry that never expires, or that a live session keeps although nobody
 * uses it.
 */
const blockingLeftover = (stall: Wait, run: RunState): Accusation | undefined => {
  const { from, to, turns } = stall;
  const [waiter] = turns;
  const entry = blockingEntryOf(stall, run);
  // A lock for work that is due once in each period (`oncePer`) leaves its key behind on purpose.
  if (entry?.owner === undefined || run.contract.oncePer) return undefined;
  const { owner, key, created } = entry;
  const neverExpires = isEndless(entry, stall, run);
  const [turn] = creatingTurnsOf(entry, run);
  const isKeptAlive = created.ephemeral && !turn?.died && !hasTimedOut(entry, stall, run);
  const isLeftover = neverExpires || (isKeptAlive && isAbandoned(entry, stall, run));
  if (!isLeftover) return undefined;
  const commonFields = {
    contenders: [owner, ...(waiter.process === owner ? [] : [waiter.asker])] as const,
    key,
    proof: [
      changeLine(created, neverExpires ? 'without an expiry' : undefined),
      ...endLinesOf(turn, from, run),
      ...askLine(waiter).map((line) => ({ ...line, outcome: `waits for ${span(line.at, to)}` })),
    ],
  };
  const harm = `It kept ${waiter.asker} out for ${span(from, to)}, while ${run.contract.permits ? 'a permit had no holder' : 'nobody held the lock'} and no fault was active.`;
  return neverExpires
    ? {
        ...commonFields,
        name: 'residue:no-expiry',
        text: `${owner} left ${key} behind without an expiry. ${harm}`,
      }
    : {
        ...commonFields,
        name: 'residue:abandoned-entry',
        text: `${owner} left its entry in ${key} behind, and its session keeps that alive. ${harm}`,
      };
};

/**
 * A failed attempt left its count in the key, and the next attempt added to it and prolonged it. A
 * lock may leave the key of a failed attempt to expire. But this key never expires while the
 * contender retries, and no release undoes the count.
 */
const countLeftByFailedAttempt = (entry: Entry, run: RunState): Accusation | undefined => {
  const { created } = entry;
  // This concerns a plain key on a single server, with a count that a write increased (`adds`).
  if (
    !hasOneHolder(run.contract) ||
    run.servers.grantsNeeded > 1 ||
    created.queued ||
    !entry.updates.some(({ adds }) => adds)
  ) {
    return undefined;
  }
  // The first two attempts must be of the same asker, and both must have ended without the lock.
  const [first, second] = run.turns.ofOwner(entry, created.earliestAt, entry.to);
  if (
    !first?.asked ||
    second?.asker !== first.asker ||
    [first, second].some(({ entered, died }) => entered ?? died)
  ) {
    return undefined;
  }
  const writes = renewalsOf(entry).filter(
    ({ earliestAt }) => earliestAt > created.earliestAt && earliestAt <= second.to,
  );
  // A second change of the count may have undone the first.
  const [addition, undoing] = writes.filter(({ adds }) => adds);
  if (!addition || undoing || addition.earliestAt < second.from) return undefined;
  // A contender whose reply was lost cannot know that it has left a count.
  const gotReplies =
    run.faults.disturbing(first.process, 'links', first.from, second.to).length === 0 &&
    created.exchange?.reply;
  const isProlonged = writes.some(({ what }) => what === 'renewed');
  const wasCleanedUp = entry.to < second.to + CLEANUP_TIME;
  if (!gotReplies || !isProlonged || wasCleanedUp) return undefined;
  const failureOf = ({ process, from, to }: Turn): ProofLine[] =>
    run.traffic
      .lockQueriesOf(process, from, to)
      .slice(-1)
      .map((lastQuery) => exchangeLine(lastQuery, 'and the attempt fails'));
  return {
    name: 'residue:failed-attempt',
    contenders: [first.asker],
    key: first.key,
    text: `An attempt of ${first.asker} failed, and left its count in ${entry.key}. Its next attempt added to that count, prolonged the key, and failed too.`,
    proof: [
      ...failureOf(first),
      ...failureOf(second),
      changeLine(created),
      asDecidingWrite(changeLine(addition, 'on the count of the failed attempt')),
    ],
  };
};

/**
 * A renewal that was sent during the hold or its release set the key again, after the release had
 * deleted it.
 */
const revivedKey = (turn: HeldTurn, run: RunState): Accusation | undefined => {
  const { asker, process, key, entered, exited } = turn;
  const keepsKeyOnPurpose = run.contract.oncePer || run.begin.staysWhenFree;
  if (exited?.how !== 'done' || !turn.asked || keepsKeyOnPurpose) return undefined;
  const ownEntries = run.entries.ofTurn(turn, exited.at, exited.at + run.lock.orphanLifetime);
  const released = ownEntries.find(
    ({ ended, from }) => from < exited.at && ended?.what === 'deleted' && ended.by === process,
  )?.ended;
  // The entries that were created after the release, and stayed until they expired. The query must
  // be too late to belong to the acquire, and the process must not have begun another attempt.
  const revived = ownEntries.filter((entry) => {
    const { exchange, line } = entry.created;
    if (
      !released ||
      line < released.line ||
      !exchange ||
      exchange.at < entered.at + ROUND_TRIP ||
      entry.ended?.what !== 'expired'
    ) {
      return false;
    }
    return (
      run.turns.ofOwner(entry, entered.at, exchange.at).length === 1 && isFor('renew', exchange)
    );
  });
  const [entry] = revived;
  if (!released || !entry?.ended || storesOf(revived).size < run.servers.grantsNeeded) {
    return undefined;
  }
  return {
    name: 'residue:revived-key',
    contenders: [asker],
    key,
    text: `${asker} released its key, and one of its renewals set it again. The key stayed for ${span(entry.from, entry.to)} without a holder.`,
    proof: [
      ...endLine(turn),
      changeLine(released),
      asDecidingWrite(changeLine(entry.created, 'and the key is back')),
      changeLine(entry.ended),
    ],
  };
};

export function* letGo(run: RunState, stalls: readonly Wait[]): Generator<Accusation | undefined> {
  for (const entry of run.entries.all)
    yield stillRenewed(entry, run) ??
      countLeftByFailedAttempt(entry, run) ??
      unnoticedGrant(entry, run);
  for (const turn of run.turns.held) yield revivedKey(turn, run);
  for (const stall of stalls) yield blockingLeftover(stall, run);
  yield missingRelease(run);
}
