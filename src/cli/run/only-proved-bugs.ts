/**
 * Deploys, failing work, slow copies and a queue's outage were added to commands that users already
 * run in CI. Unless they are named, only a proved bug fails them.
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

export const failsOnlyForBugs = ({ plan, overrides }: Cell): boolean =>
  overrides.chosen === 'with-all' && (hasFault(plan.story, 'sparesLock') || isOutageOfQueue(plan));

/**
 * A missing precaution or a limit is tolerated. A run without an answer becomes a skip, with its
 * reason.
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
