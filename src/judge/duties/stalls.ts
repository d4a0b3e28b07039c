/** Selects the stalls that nothing but the lock can explain: no holder, and no fault at all. */

import type { RunState } from '../../history/run-state.ts';
import { fullTimes, stallsOutside, type Wait } from '../../history/waits.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { isWatched } from './allowances.ts';

export const stallsIn = (run: RunState): Wait[] => {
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
  const holds = fullTimes(run, ({ exited }) => exited?.at ?? run.entries.end);
  return stallsOutside(() => [...holds, ...applicationHolds, ...faults], run).filter(
    ({ lastTurn }) => isWatched(lastTurn.key, run),
  );
};
