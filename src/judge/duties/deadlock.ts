/**
 * Finds a deadlock during a stall: each waiter keeps an entry that another waiter needs. For
 * example, c1 has the key on one server and c2 on another, and each waits for the rest of a
 * majority without giving its key back.
 */

import type { Entry } from '../../history/entries.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { Turn } from '../../history/turn.ts';
import type { Wait } from '../../history/waits.ts';
import { list, span } from '../../model/phrases.ts';
import { RECORDING_LAG } from '../../model/tolerances.ts';
import { type Accusation, changeLine, exchangeLine } from './proof.ts';

interface Waiter {
  readonly turn: Turn;
  /** What its present attempt has put on the servers, and kept throughout the stall. */
  readonly entries: readonly Entry[];
  /**
   * Its last query that asks to be notified of a change, such as a watch on the entry ahead of it.
   */
  readonly watch: Exchange | undefined;
}

/** The server and key of an entry. Entries with the same location compete with each other. */
const locationOf = ({ node, created }: Entry): string => `${node} ${created.key}`;

/** Undefined if the waiters form no cycle. */
export const deadlockIn = (
  { from, to, turns: [{ key, process }] }: Wait,
  run: RunState,
): Accusation | undefined => {
  // A correct waiter may leave a free lock alone for `longestWait`, and for as long as its process
  // or the proxy is paused. A deadlock must fill a window of that length at the stall's end.
  const pausedFor = run.pauses.timePausedWithProxy(process, from, to);
  const windowStart = to - run.lock.longestWait - pausedFor;
  // The changes of the last moment may not be recorded yet.
  const windowEnd = to - RECORDING_LAG;
  if (windowStart < from) return undefined;
  const lastingEntries = run.entries
    .ofKey(key, windowStart)
    .filter((entry) => entry.to >= windowEnd);
  const waiters = run.turns.all
    .filter(
      (turn) =>
        turn.key === key && turn.from <= windowStart && (turn.entered?.at ?? turn.to) >= windowEnd,
    )
    .map(
      (turn): Waiter => ({
        turn,
        entries: lastingEntries.filter(
          ({ owner, created }) => owner === turn.process && created.earliestAt >= turn.from,
        ),
        watch: run.traffic
          .sentBy(turn.process, turn.from, windowEnd)
          .findLast(({ listens }) => listens),
      }),
    );
  // With a reentrant lock, the inner acquire may be waiting for the contender's own outer hold.
  const mayWaitForItself = run.contract.reentrant && run.faults.all.length === 0;
  const isOldestAtLocation = (entry: Entry): boolean =>
    lastingEntries.find((other) => locationOf(other) === locationOf(entry)) === entry;
  const waitsFor = ({ turn, entries, watch }: Waiter, entry: Entry): boolean => {
    const { queued: isPlaceInQueue, entry: placeName } = entry.created;
    if (entry.owner === turn.process) {
      const isOwnOuterHold = mayWaitForItself && entries.includes(entry);
      if (!isOwnOuterHold) return false;
    }
    // In a queue, a waiter waits for the place whose path it watches.
    if (isPlaceInQueue) {
      return (
        placeName !== undefined &&
        watch?.keys?.some((watched) => watched.endsWith(placeName)) === true
      );
    }
    // Without a queue, the oldest entry at a location owns that part of the lock. A waiter that
    // owns one part waits for every other part.
    return isOldestAtLocation(entry) && entries.some(isOldestAtLocation);
  };
  const blocks = (blocker: Waiter, waiter: Waiter): boolean =>
    blocker.entries.some((entry) => waitsFor(waiter, entry));
  // A waiter in a cycle both blocks a waiter and is blocked by one, so each pass removes the
  // waiters that do not. A removal can leave further waiters without a partner, and so the pass is
  // repeated.
  let cycle = waiters;
  for (let pass = 0; pass < waiters.length; pass += 1) {
    const remaining = cycle;
    cycle = remaining.filter(
      (waiter) =>
        remaining.some((other) => blocks(waiter, other)) &&
        remaining.some((other) => blocks(other, waiter)),
    );
  }
  const [firstAsker, ...otherAskers] = cycle.map(({ turn }) => turn.asker);
  if (firstAsker === undefined) return undefined;
  return {
    name: 'liveness:deadlock',
    contenders: [firstAsker, ...otherAskers],
    key,
    advice:
      otherAskers.length === 0
        ? 'Recognise the owner of the lock, and count its holds.'
        : undefined,
    text:
      otherAskers.length === 0
        ? `${firstAsker} took its lock a second time, and waited for its own entry for ${span(from, to)}.`
        : `${list([firstAsker, ...otherAskers])} waited for each other for ${span(from, to)}. Each kept an entry that another needed, and no fault was active.`,
    proof: cycle.flatMap(({ entries, watch }) => [
      ...entries.slice(0, 2).map(({ created }) => changeLine(created, 'and it keeps that entry')),
      ...(watch ? [exchangeLine(watch, 'and it waits')] : []),
    ]),
  };
};
