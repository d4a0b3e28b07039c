/**
 * Waits for a job to call the work address again, after a fault has cut it short. This is for an
 * application that runs its jobs in the process that gets the requests, where nothing shows whether
 * its queue will try again. job-watch.ts follows the jobs of separate workers.
 */

import { interruptsCall } from '../../../../model/data.ts';
import { timeIn } from '../../../../model/service.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { effectsAmong } from '../../service/rows/work-calls.ts';
import type { Round } from './round.ts';

/** Resolves when the work address is called again, or after `--job-deadline` or else `--settle`. */
export const awaitLateCalls = async (
  bed: DataBed,
  round: Round,
  { isAsync, requests: places }: CallProfile,
): Promise<void> => {
  const { race, made } = round;
  const heldQuery = bed.run.traffic.exchange(race?.request);
  const hasHitWorker = Boolean(race?.home);
  if (!race || !heldQuery || !isAsync || hasHitWorker || !interruptsCall(race.fault)) return;
  const effectCalls = () => round.workCalls.filter(({ isEffect }) => isEffect);
  const hasLostAnswerToEffect =
    heldQuery.isEffect && (race.fault === 'lost-reply' || race.beforeReply);
  // A retry can repeat an effect only if the job had one before the fault.
  if (!hasLostAnswerToEffect && effectCalls().every(({ at }) => at > heldQuery.at)) return;

  const usualCount = places.filter(({ node, writes }) => node === WORK_NODE && writes).length;
  const countWithoutRetry = Math.min(effectCalls().length, made.length * usualCount);
  const hasComeAgain = (): boolean =>
    effectCalls().length > countWithoutRetry ||
    effectsAmong(effectCalls()).length < effectCalls().length;
  const limit = timeIn('--job-deadline', bed.options.jobDeadline) ?? bed.invariants.settle;
  if (await bed.until(hasComeAgain, limit)) await round.finish();
};
