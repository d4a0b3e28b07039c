/**
 * Checks the duty "enter only on a grant" for a semaphore or a read-write lock, where several
 * contenders may hold the lock at once. It finds a contender that entered although the present
 * holders (its `blockers`) left no room for it, and names the query at fault.
 */

import { storesOf } from '../../history/entries.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import type { Change, Exchange } from '../../history/traffic.ts';
import type { HeldTurn } from '../../history/turn.ts';
import { blockersOf } from '../../model/contract.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { list } from '../../model/phrases.ts';
import { ASSUMED_LEASE, leastRemaining, RECORDING_LAG } from '../../model/tolerances.ts';
import { isRecordedUntil, isWatched } from './allowances.ts';
import { type Accusation, askLine, changeLine, enterLine, exchangeLine } from './proof.ts';

/**
 * The contender entered although the server had granted it nothing. A holder may have no entry of
 * its own, only a share of a counter. So the proof is that its attempt changed nothing on the
 * server, while each of its earlier successful attempts did.
 */
const enteredWithoutWriting = (
  turn: HeldTurn,
  blockers: readonly HeldTurn[],
  run: RunState,
): Accusation | undefined => {
  const { asker, process, key, entered } = turn;
  const queriesOfAttempt = (heldTurn: HeldTurn): Exchange[] =>
    run.traffic.lockQueriesOf(process, heldTurn.from, heldTurn.entered.at);
  const hasWritten = (heldTurn: HeldTurn): boolean =>
    queriesOfAttempt(heldTurn).some(({ changes }) => changes.length > 0);
  if (hasWritten(turn)) return undefined;
  // An entry whose owner is unknown may be this contender's.
  const mayHaveEntry = run.entries
    .ofKey(key, entered.at)
    .some(({ owner }) => owner === undefined || owner === process);
  if (mayHaveEntry) return undefined;
  const earlierHolds = run.turns.held.filter(
    (other) => other.asker === asker && other.entered.line < entered.line,
  );
  if (earlierHolds.length === 0 || !earlierHolds.every(hasWritten)) return undefined;
  const lastQuery = queriesOfAttempt(turn).at(-1);
  return {
    name: 'grant:no-grant',
    contenders: [asker],
    key,
    text: `${asker} entered beside ${list(blockers.map((blocker) => blocker.asker))}, and no server had granted it the lock.`,
    proof: [
      ...blockers.flatMap(enterLine),
      ...askLine(turn),
      ...(lastQuery ? [exchangeLine(lastQuery)] : []),
      ...enterLine(turn),
    ],
  };
};

/**
 * The contender added its entry to a lock that was full. One server had an entry for it and for
 * each blocker, and all were too young to have expired by the lock's own rule.
 */
const addedEntryToFullLock = (
  turn: HeldTurn,
  blockers: readonly HeldTurn[],
  run: RunState,
): Accusation | undefined => {
  const { asker, key, entered } = turn;
  const holders = [...blockers, turn];
  const entries = holders.flatMap(
    (holder) =>
      run.entries
        .ofTurn(holder, entered.at)
        .findLast(({ created }) => created.earliestAt >= holder.from) ?? [],
  );
  // Only a turn that is younger than half of the measured lease has certainly not expired.
  const isYoung = ({ from }: HeldTurn): boolean =>
    entered.at - from < leastRemaining(run.lock.session ?? ASSUMED_LEASE);
  const hasEachOwnEntry = new Set(entries).size >= holders.length;
  const areOnOneServer = storesOf(entries).size <= 1;
  if (!hasEachOwnEntry || !areOnOneServer || !holders.every(isYoung)) return undefined;
  // If a grant needs several servers, the entries on one of them prove nothing.
  if (run.servers.grantsNeeded > 1) return undefined;
  // A fault of a single query, or one that holds a contender up, cannot make a correct lock see
  // room where there is none. Any other fault might, such as a clock that jumps.
  const mayBeDueToFault = run.faults
    .between(0, entered.line)
    .some(({ kind }) => !effectsOf(kind).atQuery && !effectsOf(kind).stallsHolder);
  if (mayBeDueToFault) return undefined;
  return {
    name: 'grant:no-room',
    contenders: [asker],
    key,
    text: `${asker} added its entry and entered, although the server had ${blockers.length > 1 ? 'those' : 'that'} of ${list(blockers.map((blocker) => blocker.asker))}, which left no room.`,
    proof: [...entries.map(({ created }) => changeLine(created)), ...holders.flatMap(enterLine)],
  };
};

export const lostPlace = (
  { asker, key }: HeldTurn,
  created: Change,
  ended: Change,
  lines: Accusation['proof'],
): Accusation => ({
  name: 'grant:lost-place',
  contenders: [asker],
  key,
  text: `${asker} entered after its place in the queue was gone.`,
  proof: [...lines, changeLine(created), changeLine(ended, `${asker}'s place is gone`)],
});

/**
 * The contender entered after its place in the queue had ended with its session. Other holders left
 * no room for as long as that place existed, so a late reply to a real grant cannot explain it.
 */
const afterLostPlace = (turn: HeldTurn, run: RunState): Accusation | undefined => {
  const { from, entered } = turn;
  const place = run.entries.ofTurn(turn, from, entered.at + RECORDING_LAG).at(-1);
  // The place must belong to a session (`ephemeral`), and have come and gone during this attempt.
  if (!place?.ended || !place.created.ephemeral || place.from < from || place.to >= entered.at) {
    return undefined;
  }
  const heldThroughout = (holder: HeldTurn): boolean =>
    holder.entered.at < place.from &&
    run.entries.ofTurn(holder, holder.entered.at).some(({ to }) => to > place.to);
  const holders = run.turns.held.filter((holder) => holder.to > place.to && heldThroughout(holder));
  const hadRoom = blockersOf(run.contract, turn, holders).length === 0;
  if (hadRoom) return undefined;
  return lostPlace(turn, place.created, place.ended, [...askLine(turn), ...enterLine(turn)]);
};

/**
 * Goes through the holds in order, and applies the rules to each that began while the lock was
 * full.
 */
export function* enterOnlyWithRoom(run: RunState): Generator<Accusation | undefined> {
  let inside: HeldTurn[] = [];
  // A hold can be judged only if its attempt (`asked`) and the changes of its key are recorded.
  const judgeableTurns = run.turns.held.filter(
    ({ asked, key, exited }) => asked && isWatched(key, run) && exited?.how !== 'left',
  );
  for (const turn of judgeableTurns) {
    const { from, entered } = turn;
    inside = [...inside.filter(({ exited }) => (exited?.line ?? NEVER) > entered.line), turn];
    // Only holders that still have an entry count. The result is empty if they leave room.
    const blockers = blockersOf(
      run.contract,
      turn,
      inside.filter((holder) => run.entries.ofTurn(holder, entered.at).length > 0),
    );
    const wasAttemptWatched = run.entries.stores.every(
      (store) => run.entries.watchedSince(store, entered.at) <= from,
    );
    if (blockers.length > 0 && wasAttemptWatched && isRecordedUntil(entered.at, run)) {
      yield afterLostPlace(turn, run) ??
        enteredWithoutWriting(turn, blockers, run) ??
        addedEntryToFullLock(turn, blockers, run);
    }
  }
}
