/** Chooses the check of a job trial, and explains a run that has passed it. */

import type { RunState } from '../../history/run-state.ts';
import { WAITING_JOB } from '../../model/job-trials.ts';
import type { CheckResult } from '../../model/verdict.ts';
import type { Checker } from '../checkers/checker.ts';
import { DeliveryCheck } from '../duties/delivery.ts';
import { WaitingJobCheck } from './waiting-job-check.ts';

/** Empty for any other run. */
export const jobTrialCheckers = (run: RunState): Checker[] => {
  const trial = run.subject.jobs?.trial;
  if (trial === undefined) return [];
  return [trial === WAITING_JOB ? new WaitingJobCheck(run) : new DeliveryCheck(run)];
};

export const describeJobTrial = (checks: readonly CheckResult[]): string[] =>
  checks.flatMap(({ name, measured: { what, value } }) =>
    name === 'delivery' ? `The test followed ${what}: ${value}.` : [],
  );
