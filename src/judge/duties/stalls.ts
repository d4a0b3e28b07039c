/**
 * Finds the stalls of a run: the times in which a contender waited for the lock, although the lock
 * had room for it and no fault was active. A stall is not yet a bug. let-go.ts and wake-up.ts look
 * for its cause, such as a leftover key or a missed notification.
 *
 * A turn is one attempt at the lock with the hold that may follow, and its asker is the contender,
 * or the thread of a contender, that made it.
 */

import type { RunState } from '../../history/run-state.ts';
import { SpanIndex } from '../../history/span-index.ts';
import type { TimeSpan } from '../../history/time-span.ts';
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

/** Joins the consecutive attempts of one asker into waits. A hold or a long break ends a wait. */
const waitsOf = (turns: readonly Turn[], end: Nanos): Stall[] => {
  const waits: { from: Nanos; to: Nanos; turns: [Turn, ...Turn[]] }[] = [];
  for (const turn of turns) {
    const last = waits.at(-1);
    const to = Math.min(turn.entered?.at ?? turn.to, end);
    // An application asks at its own pace, so a break between its attempts does not end its wait.
    const isAfterBreak = last !== undefined && turn.from - last.to > BUSY_DELAY && !turn.isInferred;
    if (!last || last.turns.at(-1)?.entered || isAfterBreak) {
      waits.push({ from: turn.from, to, turns: [turn] });
    } else {
      last.turns.push(turn);
      last.to = to;
    }
  }
  return waits;
};

/** The parts of a wait that lie outside the busy times, if they are long enough to matter. */
const withoutBusyTimes = (stall: Stall, busy: readonly TimeSpan[]): Stall[] => {
  const parts: Stall[] = [];
  let { from } = stall;
  for (const span of [...busy, { from: stall.to, to: stall.to }]) {
    if (span.from - from > BUSY_DELAY) parts.push({ ...stall, from, to: span.from });
    from = Math.max(from, span.to);
  }
  return parts;
};

/**
 * The times in which every permit had a holder. A single reader also fills a read-write lock, since
 * another reader may have to wait behind a writer that the first keeps out.
 */
const fullTimes = ({ turns, entries, contract: { permits = 1 } }: RunState): TimeSpan[] => {
  let ends: Nanos[] = [];
  return turns.held.flatMap(({ entered, exited }) => {
    ends = [...ends.filter((end) => end > entered.at), exited?.at ?? entries.end].toSorted(
      (one, other) => other - one,
    );
    const to = ends[permits - 1];
    return to === undefined ? [] : [{ from: entered.at, to }];
  });
};

export const stallsIn = (run: RunState): Stall[] => {
  const { end } = run.entries;
  // A killed contender hinders nobody, so that fault takes no time here.
  const faults = run.faults.all.map(({ kind, injectAt, healedAt }) => ({
    from: injectAt,
    to: effectsOf(kind).killsContender ? injectAt : healedAt,
  }));
  // An application may be busy under its lock before and after the work that the test sees.
  const applicationHolds = run.turns.all.flatMap(
    ({ isInferred, entered, grantedAt: from = entered?.at, to }) =>
      isInferred && from !== undefined ? [{ from, to }] : [],
  );
  const busy = new SpanIndex<TimeSpan>();
  for (const span of [...fullTimes(run), ...applicationHolds, ...faults]) busy.add('', span);
  const turnsByAsker = grouped(
    run.turns.all.filter(({ asked, key }) => asked && isWatched(key, run)),
    ({ asker }) => asker,
  );
  return [...turnsByAsker.values()]
    .flatMap((ofAsker) => waitsOf(ofAsker, end))
    .filter(({ from, to }) => to - from > BUSY_DELAY)
    .flatMap((wait) => withoutBusyTimes(wait, busy.touching('', wait.from, wait.to)));
};

/**
 * The longest time for which the servers, or the lock's own rule, may keep the lock for an owner
 * that has vanished.
 */
export const orphanLifetimeOf = ({ lock }: RunState): Nanos =>
  lock.outlivesOwner || (lock.hiddenLease ?? 0);
