/** Chooses the check of a job trial, and explains a run that has passed it. */

import type { RunState } from '../../history/run-state.ts';
import { WAITING_JOB } from '../../model/job-trials.ts';
import type { CheckResult } from '../../model/verdict.ts';
import type { Checker } from '../checkers/checker.ts';
import { WaitingJobCheck } from './waiting-job-check.ts';

/** Empty for any other run. */
export const jobTrialCheckers = (run: RunState): Checker[] =>
  run.subject.jobs?.trial === WAITING_JOB ? [new WaitingJobCheck(run)] : [];

export const describeJobTrial = (checks: readonly CheckResult[]): string[] =>
  checks.flatMap(({ name, measured: { what, value } }) =>
    name === 'delivery' ? `Of the ${what}: ${value}.` : [],
  );
