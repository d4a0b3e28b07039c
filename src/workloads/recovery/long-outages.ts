/** Keeps the long outages from taking the time that the rest of the test needs for its answer. */

import { USUAL_OUTAGE } from '../../faults/server-failures/interruptions.ts';
import type { Millis } from '../../model/time.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { RecoveryOptions } from './recovery-host.ts';

export const NO_TIME = 'the time was too short for it; raise --for';

export const outageIn = ({ outage = USUAL_OUTAGE }: RecoveryOptions): Millis => outage;

export const hasTimeForOutage = (options: RecoveryOptions, timeLeft: Millis): boolean =>
  outageIn(options) < timeLeft;

/** A run that only waits gives up its place, except under `--jobs` and on servers that all share. */
export const keepsPlaceWhileWaiting = ({ jobs, infra }: RecoveryOptions): boolean =>
  jobs !== undefined || infra === 'external';

/**
 * Undefined if the run has a verdict, or lacks one for another reason than time.
 * @param result undefined if it was not started
 */
export const whyOutOfTime = (
  result: Pick<RunResult, 'recovery'> | undefined,
  hasTestEnded: boolean,
): string | undefined => {
  const { outcome = 'open', instances = [] } = result?.recovery ?? {};
  if (result && (!hasTestEnded || outcome !== 'open')) return undefined;
  return instances.some(({ afterMillis }) => afterMillis === undefined)
    ? 'an instance had not recovered yet when the time ran out; raise --for'
    : NO_TIME;
};
