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

/**
 * The outage of a queue kills the server of a job queue, to see whether the workers connect again.
 * It is recognised by two marks: the lock belongs to an application that is tested as it is, and
 * the faults need not come while a lock is held.
 */
const isOutageOfQueue = ({ workload, story }: Cell['plan']): boolean =>
  applicationOf(workload.lock?.customLock?.traits) !== undefined &&
  story.coverage.faultsMeetLiveLock === false;

export const failsOnlyForBugs = ({ plan, overrides }: Cell): boolean => {
  const isOnlyPartOfAll = overrides.chosen === 'with-all';
  // Faults that spare the lock hinder none of its queries: a deploy, failing work, a slow instance.
  return isOnlyPartOfAll && (hasFault(plan.story, 'sparesLock') || isOutageOfQueue(plan));
};

/**
 * A pass, a proved bug and a run that an error cut short (`failure`) stay as they are. A missing
 * precaution or a limit becomes a pass.
 */
export const excusedUnlessProvedBug = (result: RunResult): RunResult => {
  const failureClass = failureClassOf(result);
  if (result.asExpected || result.failure !== undefined || failureClass === 'bug') return result;
  if (failureClass === 'precaution' || failureClass === 'limit') {
    return { ...result, asExpected: true, exitCode: EXIT.asExpected };
  }
  // Anything else is no clear answer. A run with the exit code `usage` is reported as skipped, like
  // a scenario that does not fit the lock.
  const reason = result.doubts[0] ?? result.outcome[0];
  return {
    ...result,
    exitCode: EXIT.usage,
    failure: `${result.scenario} proved neither a bug nor that the lock survives: ${reason}`,
  };
};
