/**
 * Finds a cycle of waiters: each keeps an entry for which another one waits, and nobody holds the
 * lock.
 */

import type { Entry } from '../../history/entries.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { Turn } from '../../history/turns.ts';
import { list, span } from '../../model/phrases.ts';
import { RECORDING_LAG } from '../../model/tolerances.ts';
import { type Accusation, changeLine, exchangeLine } from './proof.ts';
import type { Stall } from './stalls.ts';

interface Waiter {
  readonly turn: Turn;
  /** What its present attempt has put on the servers, and kept throughout the stall. */
  readonly entries: readonly Entry[];
  /** Its last request to be notified. */
  readonly watch: Exchange | undefined;
}

const placeOf = ({ node, created }: Entry): string => `${node} ${created.key}`;

export const deadlockIn = (
  { from, to, turns: [{ key, process }] }: Stall,
  run: RunState,
): Accusation | undefined => {
  const since = to - run.lock.longestWait - run.pauses.withTap(process, from, to);
  const until = to - RECORDING_LAG;
  if (since < from) return undefined;
  const lasting = run.entries.ofKey(key, since).filter((entry) => entry.to >= until);
  const waiters = run.turns.all
    .filter(
      (turn) => turn.key === key && turn.from <= since && (turn.entered?.at ?? turn.to) >= until,
    )
    .map(
      (turn): Waiter => ({
        turn,
        entries: lasting.filter(
          ({ owner, created }) => owner === turn.process && created.earliestAt >= turn.from,
        ),
        watch: run.traffic
          .sentBy(turn.process, turn.from, until)
          .findLast(({ listens }) => listens),
      }),
    );
  // An inner hold may wait for the outer one.
  const mayWaitForItself = run.contract.reentrant && run.faults.all.length === 0;
  const isFirst = (entry: Entry): boolean =>
    lasting.find((other) => placeOf(other) === placeOf(entry)) === entry;
  const waitsFor = ({ turn, entries, watch }: Waiter, entry: Entry): boolean => {
    const { queued, entry: name } = entry.created;
    if (entry.owner === turn.process && !(mayWaitForItself && entries.includes(entry))) {
      return false;
    }
    if (queued) {
      return name !== undefined && watch?.keys?.some((watched) => watched.endsWith(name)) === true;
    }
    // Each has a part of the lock, on another server or in another key.
    return isFirst(entry) && entries.some(isFirst);
  };
  // A waiter that waits for no remaining waiter is in no cycle, and neither is one for which none
  // waits.
  const blocks = (one: Waiter, other: Waiter): boolean =>
    one.entries.some((entry) => waitsFor(other, entry));
  const cycle = waiters.reduce(
    (left) =>
      left.filter(
        (one) =>
          left.some((other) => blocks(one, other)) && left.some((other) => blocks(other, one)),
      ),
    waiters,
  );
  const [first, ...others] = cycle.map(({ turn }) => turn.asker);
  if (first === undefined) return undefined;
  return {
    name: 'liveness:deadlock',
    contenders: [first, ...others],
    key,
    advice:
      others.length === 0 ? 'Recognise the owner of the lock, and count its holds.' : undefined,
    text:
      others.length === 0
        ? `${first} took its lock a second time, and waited for its own entry for ${span(from, to)}.`
        : `${list([first, ...others])} waited for each other for ${span(from, to)}. Each kept an entry that another needed, and no fault was active.`,
    proof: cycle.flatMap(({ entries, watch }) => [
      ...entries.slice(0, 2).map(({ created }) => changeLine(created, 'and it keeps that entry')),
      ...(watch ? [exchangeLine(watch, 'and it waits')] : []),
    ]),
  };
};
