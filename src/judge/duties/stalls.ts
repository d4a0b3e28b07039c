/**
 * Finds the stalls of a run. A stall is not yet a bug. let-go.ts and wake-up.ts look for its cause,
 * such as a leftover key or a missed notification.
 */

import type { RunState } from '../../history/run-state.ts';
import { SpanIndex } from '../../history/span-index.ts';
import { NEVER, type TimeSpan } from '../../history/time-span.ts';
import type { Turn } from '../../history/turns.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { grouped } from '../../model/grouped.ts';
import type { Nanos } from '../../model/time.ts';
import { BUSY_DELAY } from '../../model/tolerances.ts';
import { isWatched } from './allowances.ts';

export interface Stall extends TimeSpan {
  /** The consecutive attempts of the asker that waited. */
  readonly turns: readonly [Turn, ...Turn[]];
}

/**
 * Joins the consecutive attempts of one asker into waits. A hold or a long break ends a wait, and
 * so does `end`, the end of the record.
 */
const waitsOf = (turns: readonly Turn[], end: Nanos): Stall[] => {
  const waits: { from: Nanos; to: Nanos; turns: [Turn, ...Turn[]] }[] = [];
  for (const turn of turns) {
    const lastWait = waits.at(-1);
    const to = Math.min(turn.entered?.at ?? turn.to, end);
    // An application asks at its own pace, so a break between its attempts does not end its wait.
    const isAfterBreak =
      lastWait !== undefined && turn.from - lastWait.to > BUSY_DELAY && !turn.isInferred;
    if (!lastWait || lastWait.turns.at(-1)?.entered || isAfterBreak) {
      waits.push({ from: turn.from, to, turns: [turn] });
    } else {
      lastWait.turns.push(turn);
      lastWait.to = to;
    }
  }
  return waits;
};

/**
 * The parts of a wait that lie outside the excused times, if they last longer than `BUSY_DELAY`.
 * The excused times must be sorted by their start.
 */
const withoutExcusedTimes = (stall: Stall, excusedTimes: readonly TimeSpan[]): Stall[] => {
  const parts: Stall[] = [];
  let { from } = stall;
  // An empty span at the end of the wait closes the last part.
  for (const span of [...excusedTimes, { from: stall.to, to: stall.to }]) {
    if (span.from - from > BUSY_DELAY) parts.push({ ...stall, from, to: span.from });
    from = Math.max(from, span.to);
  }
  return parts;
};

/**
 * The times in which every permit of the lock had a holder. Only a semaphore has more than one
 * permit. A read-write lock counts as full with a single reader, because a writer may be waiting
 * for that reader, and further readers may be waiting behind the writer.
 */
const fullTimes = ({ turns, entries, contract: { permits = 1 } }: RunState): TimeSpan[] => {
  // When each present holder leaves, the latest first.
  let exitTimes: Nanos[] = [];
  return turns.held.flatMap(({ entered, exited }) => {
    exitTimes = [
      ...exitTimes.filter((exitAt) => exitAt > entered.at),
      exited?.at ?? entries.end,
    ].toSorted((one, other) => other - one);
    // With 2 permits and holders that leave at 9 s and 5 s, the lock is full until 5 s. With only
    // one holder it is not full, and this is undefined.
    const to = exitTimes[permits - 1];
    return to === undefined ? [] : [{ from: entered.at, to }];
  });
};

export const stallsIn = (run: RunState): Stall[] => {
  // A waiter that is killed at the end of the run loses its connections before it is seen to be
  // dead. That is no part of its stall.
  const endOf = ({ asker }: Turn): Nanos =>
    Math.min(run.entries.end, run.killedAtEnd.get(asker) ?? NEVER);
  // A killed contender hinders nobody, so only the moment of the kill is excused.
  const faults = run.faults.all.map(({ kind, injectAt, healedAt }) => ({
    from: injectAt,
    to: effectsOf(kind).killsContender ? injectAt : healedAt,
  }));
  // An application may be busy under its lock before and after the work that the test sees.
  const applicationHolds = run.turns.all.flatMap(
    ({ isInferred, entered, grantedAt: from = entered?.at, to }) =>
      isInferred && from !== undefined ? [{ from, to }] : [],
  );
  // The times in which waiting is legitimate. The index groups spans by a name, which is not needed
  // here, so all have the empty name.
  const excusedTimes = new SpanIndex<TimeSpan>();
  for (const span of [...fullTimes(run), ...applicationHolds, ...faults])
    excusedTimes.add('', span);
  // A wait can be judged only if its attempts (`asked`) and the changes of its key are recorded.
  const turnsByAsker = grouped(
    run.turns.all.filter(({ asked, key }) => asked && isWatched(key, run)),
    ({ asker }) => asker,
  );
  return [...turnsByAsker.values()]
    .flatMap((ofAsker) => waitsOf(ofAsker, endOf(ofAsker[0])))
    .filter(({ from, to }) => to - from > BUSY_DELAY)
    .flatMap((wait) => withoutExcusedTimes(wait, excusedTimes.touching('', wait.from, wait.to)));
};
