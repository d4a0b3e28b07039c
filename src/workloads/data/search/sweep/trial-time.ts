/** Estimates how long a trial takes, for the queue and for the progress display. */

import { FAILOVER_TIME } from '../../../../faults/server-failures/lock-losses.ts';
import { profilesOfTrial } from '../../../../model/call-profile.ts';
import { interruptsCall } from '../../../../model/data.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { DataTrial } from '../../../../model/stored/data-trial.ts';
import type { Millis } from '../../../../model/time.ts';
import type { TrialOutcome } from '../../judge/trials/trial-outcome.ts';
import { quietTimeOf } from '../../service/calls/calls.ts';
import { ROUND_OVERHEAD } from '../plan/plan-races.ts';

interface Measurements {
  readonly profile: CallProfile;
  readonly startTime: Millis;
  readonly outcomes: ReadonlyMap<string, TrialOutcome>;
}

/**
 * How long a trial is likely to wait for its job. A stalled worker may use its whole deadline, and
 * a kill is estimated by the longest wait so far. Other interruptions count as no wait.
 */
const expectedJobTime = (
  { fault, jobDeadline = 0 }: DataTrial,
  { outcomes }: Measurements,
): Millis => {
  if (!interruptsCall(fault)) return jobDeadline;
  const waits = [...outcomes.values()].map(({ race }) => race?.job?.doneAfter ?? 0);
  return fault === 'kill' ? Math.min(jobDeadline, Math.max(0, ...waits)) : 0;
};

export const timeOfTrial = (data: DataTrial, measurements: Measurements): Millis => {
  const { held, rival } = profilesOfTrial(measurements.profile, data);
  const roundTime = (held.duration ?? 0) + (rival.duration ?? 0) + ROUND_OVERHEAD;
  const waitAfterReplies = held.isAsync ? 2 * quietTimeOf(held) : 0;
  const restartTime = data.fault === 'kill' ? measurements.startTime / 2 : 0;
  const failoverTime = data.fault === 'failover' ? FAILOVER_TIME : 0;
  const usesUpPatience = held.locks || data.fault === 'delay';
  const holdTime = data.holdsFor ?? (usesUpPatience ? (data.patience ?? 0) : 0);
  return (
    (data.rounds ?? 1) * (roundTime + waitAfterReplies) +
    expectedJobTime(data, measurements) +
    restartTime +
    failoverTime +
    holdTime
  );
};
