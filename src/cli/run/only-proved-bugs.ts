/**
 * Makes some scenarios more lenient when they run only as a part of `run all`: deploys, failing
 * work, slow instances and the outage of a queue. Users have `run all` in their CI, and a release
 * that adds such scenarios must not turn it red without good reason. So only a proved bug fails
 * them, unless the user has named the scenario.
 */

import { failureClassOf } from '../../judge/verdict/failure-class.ts';
import { applicationOf } from '../../model/custom-lock.ts';
import { EXIT } from '../../model/errors.ts';
import type { RunResult } from '../../model/verdict.ts';
import { hasFault } from '../../run/planning/story-steps.ts';
import type { Cell } from '../selection/selection.ts';

const isOutageOfQueue = ({ workload, story }: Cell['plan']): boolean =>
  applicationOf(workload.lock?.customLock?.traits) !== undefined &&
  story.coverage.faultsMeetLiveLock === false;

/** Whether this pair of a scenario and a lock gets the lenient verdict. */
export const failsOnlyForBugs = ({ plan, overrides }: Cell): boolean =>
  overrides.chosen === 'with-all' && (hasFault(plan.story, 'sparesLock') || isOutageOfQueue(plan));

/**
 * The lenient verdict. A missing precaution or a limit of the lock's kind is tolerated. A run
 * without an answer gets the exit code of a scenario that does not fit, and so is reported as
 * skipped.
 */
export const unlessProvedBug = (result: RunResult): RunResult => {
  const failureClass = failureClassOf(result);
  if (result.asExpected || result.failure !== undefined || failureClass === 'bug') return result;
  if (failureClass === 'precaution' || failureClass === 'limit') {
    return { ...result, asExpected: true, exitCode: EXIT.asExpected };
  }
  const reason = result.doubts[0] ?? result.outcome[0];
  return {
    ...result,
    exitCode: EXIT.usage,
    failure: `${result.scenario} proved neither a bug nor that the lock survives: ${reason}`,
  };
};
