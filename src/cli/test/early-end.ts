/**
 * Decides when `test` ends early. If a lock fails even without a fault, it will fail in most runs,
 * and those failures say nothing about their faults. So the test stops at such a bug, and the
 * report leaves out the runs that only repeat it.
 *
 * A story is the list of steps of one run. A breach is a broken rule that the run's history proves,
 * such as deleting another holder's key.
 */

import { faultsOf, hasTrials, isLongWork, type Story } from '../../model/scenario.ts';
import type { RunResult } from '../../model/verdict.ts';
import { scoredRun } from '../../report/scorecard/scored-run.ts';
import { huntCauseOf, isReported } from '../../workloads/lock/hunt/cause.ts';

/**
 * Work that outlasts the lease, and the trials of a sweep, can provoke a failure just as a fault
 * does.
 */
const provokesFailure = (story: Story): boolean => isLongWork(story) || hasTrials(story);

const isFaultless = (story: Story): boolean =>
  !provokesFailure(story) && !story.random && faultsOf(story).length === 0;

/** The bugs that a run shows. A limit of the lock's kind, or a missing precaution, is not one. */
export const bugsOf = (result: RunResult) => {
  const { failureClass, mistakes } = scoredRun(result, 0);
  return failureClass === 'bug' ? mistakes : [];
};

/**
 * Whether the run shows a bug that needs no fault and is not ignored: in a story without faults, or
 * as a breach before the first fault.
 */
export const endsTest = (result: RunResult, story: Story, ignored: readonly string[]): boolean => {
  if (provokesFailure(story) || result.accepted !== undefined) return false;
  const earlyBreaches = result.checks.flatMap(({ findings }) =>
    findings.map(({ breach, withoutFault }) => withoutFault && breach?.name),
  );
  return bugsOf(result).some(
    ({ name }) =>
      !ignored.includes(name) &&
      (isFaultless(story) || earlyBreaches.some((early) => early === name)),
  );
};

/**
 * The runs that add nothing to `ending`, the run that ended the test: they repeat a breach, fail
 * without naming one, or prove nothing. `ending` itself is among them if it has no breach, and
 * another run's breach explains it.
 */
export const redundantRuns = (
  ending: RunResult,
  runs: readonly RunResult[],
  ignored: readonly string[],
): Set<RunResult> => {
  const breachesOf = (run: RunResult): string[] =>
    bugsOf(run).flatMap(({ breach }) => breach?.name ?? []);
  const breaches = new Set(breachesOf(ending));
  const redundant = new Set<RunResult>();
  for (const run of runs.filter((candidate) => candidate !== ending)) {
    const { failureClass } = scoredRun(run, 0);
    const isAffected =
      failureClass === 'bug' ||
      failureClass === 'cause-unknown' ||
      (run.verdict === 'inconclusive' && !run.failure);
    if (isAffected && breachesOf(run).every((name) => breaches.has(name))) redundant.add(run);
    for (const name of breachesOf(run)) breaches.add(name);
  }
  const cause = breachesOf(ending).length === 0 && huntCauseOf(ending, 'own');
  // An ignored bug explains no other failure, which could be a second bug.
  const explanations = new Set([...breaches].filter((name) => !ignored.includes(name)));
  if (cause && isReported(cause, explanations)) redundant.add(ending);
  return redundant;
};
