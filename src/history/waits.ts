/**
 * Joins the attempts of each asker into waits, and finds the stalls among them. A stall is a part of
 * a wait for which there is no legitimate reason. It is not yet a bug: the rules look for its cause,
 * such as a leftover key or a missed notification.
 */

import { millisToNanos, type Nanos } from '../model/time.ts';
import { BUSY_DELAY } from '../model/tolerances.ts';
import type { RunState } from './run-state.ts';
import { SpanIndex } from './span-index.ts';
import { NEVER, type TimeSpan } from './time-span.ts';
import type { HeldTurn, Turn } from './turn.ts';

export interface Wait extends TimeSpan {
  /** The consecutive attempts of the asker. */
  readonly turns: readonly [Turn, ...Turn[]];
  /** Only this one can have got the lock. */
  readonly lastTurn: Turn;
}

/** When the asker got the lock, if it did. */
export const successOf = ({ grant, entered }: Turn): Nanos | undefined =>
  grant?.okAt ?? entered?.at;

/** A restarted asker has the name of the dead one, but does not go on with its wait. */
export const hasDiedBetween = (last: Turn, next: Turn, { turns }: RunState): boolean =>
  (turns.firstDeathAfter(last.process, last.from)?.at ?? NEVER) < next.from;

/** A wait ends with a grant, or between two attempts that `isBreak` separates. */
export const waitsIn = (run: RunState, isBreak: (last: Turn, next: Turn) => boolean): Wait[] => {
  const waits: { from: Nanos; to: Nanos; turns: [Turn, ...Turn[]]; lastTurn: Turn }[] = [];
  const latest = new Map<string, (typeof waits)[number]>();
  for (const turn of run.turns.all.filter(({ asked }) => asked)) {
    // A waiter that is killed at the end of the run loses its connections before it is seen to be
    // dead. That is no part of its wait.
    const end = Math.min(run.entries.end, run.killedAtEnd.get(turn.asker) ?? NEVER);
    const to = Math.min(successOf(turn) ?? turn.to, end);
    const wait = latest.get(turn.asker);
    if (wait && successOf(wait.lastTurn) === undefined && !isBreak(wait.lastTurn, turn)) {
      wait.turns.push(turn);
      Object.assign(wait, { to, lastTurn: turn });
    } else {
      const next: (typeof waits)[number] = { from: turn.from, to, turns: [turn], lastTurn: turn };
      waits.push(next);
      latest.set(turn.asker, next);
    }
  }
  return waits;
};

/** An asker that sleeps for longer than this between two attempts has not kept asking. */
const longestSleepIn = ({ begin: { ttl = 0 } }: RunState): Nanos => millisToNanos(ttl) + BUSY_DELAY;

/** The parts of a wait that lie outside the excused times, which must be sorted by their start. */
const partsOutside = (wait: Wait, excusedTimes: readonly TimeSpan[]): Wait[] => {
  const parts: Wait[] = [];
  let { from } = wait;
  // An empty span at the end of the wait closes the last part.
  for (const span of [...excusedTimes, { from: wait.to, to: wait.to }]) {
    if (span.from - from > BUSY_DELAY) parts.push({ ...wait, from, to: span.from });
    from = Math.max(from, span.to);
  }
  return parts;
};

/**
 * The times in which every permit of the lock had a holder. Only a semaphore has more than one
 * permit. A read-write lock counts as full with a single reader, because a writer may be waiting
 * for that reader, and further readers may be waiting behind the writer.
 * @param leaveOf when a holder stopped keeping others out
 */
export const fullTimes = (
  { turns, contract: { permits = 1 } }: RunState,
  leaveOf: (turn: HeldTurn) => Nanos,
): TimeSpan[] => {
  // When each present holder leaves, the latest first.
  let exitTimes: Nanos[] = [];
  return turns.held.flatMap((turn) => {
    const from = turn.entered.at;
    exitTimes = [...exitTimes.filter((exitAt) => exitAt > from), leaveOf(turn)].toSorted(
      (one, other) => other - one,
    );
    // With 2 permits and holders that leave at 9 s and 5 s, the lock is full until 5 s. With only
    // one holder it is not full, and this is undefined.
    const to = exitTimes[permits - 1];
    return to === undefined ? [] : [{ from, to }];
  });
};

/** The parts of waits for one key that lie outside these times, if they last over `BUSY_DELAY`. */
export const stallsOutside = (excusedTimes: () => TimeSpan[], run: RunState): Wait[] => {
  // An application asks at its own pace, so a break between its attempts does not end its wait.
  const isBreak = (last: Turn, next: Turn): boolean =>
    !next.isInferred &&
    (last.key !== next.key || last.died !== undefined || next.from - last.to > longestSleepIn(run));
  const longWaits = waitsIn(run, isBreak).filter(({ from, to }) => to - from > BUSY_DELAY);
  if (longWaits.length === 0) return [];
  // The index groups spans by a name, which is not needed here.
  const index = new SpanIndex<TimeSpan>();
  for (const span of excusedTimes().sort((one, other) => one.from - other.from)) {
    index.add('', span);
  }
  return longWaits.flatMap((wait) => partsOutside(wait, index.touching('', wait.from, wait.to)));
};
