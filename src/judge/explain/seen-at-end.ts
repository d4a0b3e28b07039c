/** Says what a run was waiting for when it broke off. That is an observation, and no verdict. */

import type { Damage } from '../../history/damage.ts';
import type { RunState } from '../../history/run-state.ts';
import { span } from '../../model/phrases.ts';
import type { Nanos } from '../../model/time.ts';
import { TIME_TO_FOLLOW } from '../../model/tolerances.ts';
import type { RunResult } from '../../model/verdict.ts';

/**
 * Undefined unless the instances had been without work for long after a fault. The test decides
 * itself when a lock that takes orders works, and a run of `recovery` has its own words for this.
 * @param endAt the time of the last line
 */
export const seenAtEndOf = (
  run: RunState,
  endAt: Nanos,
  damage: readonly Damage[],
): Pick<RunResult, 'seenAtEnd'> | undefined => {
  const hasBrokenOff =
    damage.length > 0 && damage.every(({ kind }) => kind === 'no-end' || kind === 'torn');
  const { subject, holds, faults, rollCall, begin } = run;
  const lastHold = holds.all.at(-1);
  const fault = faults.all.at(-1);
  const worksSteadily = subject.isSelfDriven && !subject.isPeriodic && !begin.failover;
  if (!hasBrokenOff || !worksSteadily || !lastHold || !fault) return undefined;
  if (holds.all.some(({ end }) => end === 'open')) return undefined;
  const workedAt = Math.max(lastHold.endAt, rollCall.work.at(-1)?.at ?? 0);
  if (endAt - workedAt < TIME_TO_FOLLOW) return undefined;
  const work = subject.leadership.isStated ? 'worked as the leader' : 'worked';
  return {
    seenAtEnd: `no instance had ${work} for ${span(workedAt, endAt)}, after "${fault.words}"`,
  };
};
