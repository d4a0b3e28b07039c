/** Finds the times in which an asker waited, the lock had room for it, and no fault was active. */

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
  /** The attempts of one asker, one after the other. */
  readonly turns: readonly [Turn, ...Turn[]];
}

const waitsOf = (turns: readonly Turn[], end: Nanos): Stall[] => {
  const waits: { from: Nanos; to: Nanos; turns: [Turn, ...Turn[]] }[] = [];
  for (const turn of turns) {
    const last = waits.at(-1);
    const to = Math.min(turn.entered?.at ?? turn.to, end);
    // An application asks at its own pace.
    if (
      !last ||
      last.turns.at(-1)?.entered ||
      (turn.from - last.to > BUSY_DELAY && !turn.isInferred)
    ) {
      waits.push({ from: turn.from, to, turns: [turn] });
    } else {
      last.turns.push(turn);
      last.to = to;
    }
  }
  return waits;
};

const without = (stall: Stall, busy: readonly TimeSpan[]): Stall[] => {
  const parts: Stall[] = [];
  let { from } = stall;
  for (const span of [...busy, { from: stall.to, to: stall.to }]) {
    if (span.from - from > BUSY_DELAY) parts.push({ ...stall, from, to: span.from });
    from = Math.max(from, span.to);
  }
  return parts;
};

/**
 * The times in which every permit had a holder. A reader may have to wait behind a writer that
 * another reader keeps out.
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
  // A dead contender is in nobody's way.
  const faults = run.faults.all.map(({ kind, injectAt, healedAt }) => ({
    from: injectAt,
    to: effectsOf(kind).killsContender ? injectAt : healedAt,
  }));
  // An application may be busy under its lock before and after the work that the test sees.
  const tenures = run.turns.all.flatMap(
    ({ isInferred, entered, grantedAt: from = entered?.at, to }) =>
      isInferred && from !== undefined ? [{ from, to }] : [],
  );
  const busy = new SpanIndex<TimeSpan>();
  for (const span of [...fullTimes(run), ...tenures, ...faults]) busy.add('', span);
  const askers = grouped(
    run.turns.all.filter(({ asked, key }) => asked && isWatched(key, run)),
    ({ asker }) => asker,
  );
  return [...askers.values()]
    .flatMap((ofAsker) => waitsOf(ofAsker, end))
    .filter(({ from, to }) => to - from > BUSY_DELAY)
    .flatMap((wait) => without(wait, busy.touching('', wait.from, wait.to)));
};

/**
 * The longest time for which the servers, or the lock's own rule, may keep the lock for an owner
 * that has vanished.
 */
export const orphanLifetimeOf = ({ lock }: RunState): Nanos =>
  lock.outlivesOwner || (lock.hiddenLease ?? 0);
