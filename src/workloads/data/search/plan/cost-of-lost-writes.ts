/** Estimates what the trials `lost-write` will cost, for the forecast of a test. */

import { LATE_WORK_LIMIT } from '../../../../model/application.ts';
import { profilesIn } from '../../../../model/call-profile.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import { sum } from '../../../../model/sum.ts';
import type { Millis } from '../../../../model/time.ts';
import { SAMPLES_OF_ORDER } from '../../judge/serial/sampler.ts';
import { quietTimeOf } from '../../service/calls/calls.ts';
import type { DataService } from '../../service/data-service.ts';
import { planLostWrites } from './plan-lost-writes.ts';

/** About as many calls go into the samples and the rehearsal of one request. */
const CALLS_BEFORE_TRIALS = 12;

export interface TrialCost {
  /** How often they start a costly application. */
  readonly starts: number;
  /** How long they take without those starts. They are played one after the other. */
  readonly time: Millis;
}

export const NO_TRIALS: TrialCost = { starts: 0, time: 0 };

const costOfRequest = (request: CallProfile, service: DataService): TrialCost => {
  const { length: trials } = planLostWrites(request, service, false).cases;
  if (trials === 0) return NO_TRIALS;
  const { duration = 0, isAsync, restores } = request;
  const callTime = duration + (isAsync ? 2 * quietTimeOf(request) : 0);
  return {
    // The trials share a run. But if the data cannot be restored, each trial and sample needs its own.
    starts: restores ? 1 : trials + SAMPLES_OF_ORDER,
    // Usually one of them loses a job, and then waits for it in vain.
    time: (CALLS_BEFORE_TRIALS + 2 * trials) * callTime + (isAsync ? LATE_WORK_LIMIT : 0),
  };
};

export const costOfLostWrites = (profile: CallProfile, service: DataService): TrialCost => {
  const costs = profilesIn(profile).map((request) => costOfRequest(request, service));
  return {
    starts: sum(costs.map(({ starts }) => starts)),
    time: sum(costs.map(({ time }) => time)),
  };
};
