/** Measures how long the machine has kept a process of the test from running. */

import type { RunState } from '../../history/run-state.ts';
import { nanosToMillis } from '../../model/time.ts';
import type { RunResult } from '../../model/verdict.ts';

/** A pause below this share of the lease explains nothing, and even an idle machine has some. */
const HARMLESS_SHARE = 1 / 20;

/** The longest pause that no fault explains. Empty unless it may have cost a lock's run its result. */
export const machineStallOf = (
  { verdict }: Pick<RunResult, 'verdict'>,
  run: RunState,
): Pick<RunResult, 'longestStall'> => {
  if (verdict !== 'inconclusive' || run.subject.kind === 'data') return {};
  const longest = run.begin.contenders
    .flatMap((contender) => run.pauses.ofMachine(contender))
    .filter(({ writer, from, to }) => !run.faults.disturbing(writer, 'process', from, to).length)
    .reduce((most, { from, to }) => Math.max(most, to - from), 0);
  return longest > HARMLESS_SHARE * (run.lock.lease ?? 0)
    ? { longestStall: Math.round(nanosToMillis(longest)) }
    : {};
};
