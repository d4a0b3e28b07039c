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
 * Two kinds of story have no fault as a step, and still provoke failures: one whose work outlasts
 * the lease, and one with trials, which are steps that inject a fault at a single request.
 */
const provokesFailure = (story: Story): boolean => isLongWork(story) || hasTrials(story);

/** `story.random` would add faults that are chosen during the run. */
const isFaultless = (story: Story): boolean =>
  !provokesFailure(story) && !story.random && faultsOf(story).length === 0;

/**
 * Classifies a run's failure. The run's position in the report does not matter here, so it is 0.
 */
const classified = (result: RunResult) => scoredRun(result, 0);

/**
 * The bugs that a run shows. Each has a name, and a `breach` if the history proves the broken rule.
 * A failure that every lock of this kind has, or a missing optional safeguard, is not a bug.
 */
export const bugsOf = (result: RunResult) => {
  const { failureClass, mistakes } = classified(result);
  return failureClass === 'bug' ? mistakes : [];
};

/**
 * Whether the run shows a bug that needs no fault and is not ignored: in a story without faults, or
 * as a breach that no fault excuses, such as one before the first fault. `ignored` has the bug
 * names of `--ignore`.
 */
export const endsTest = (result: RunResult, story: Story, ignored: readonly string[]): boolean => {
  const isFailureAccepted = result.accepted !== undefined;
  if (provokesFailure(story) || isFailureAccepted) return false;
  const breachesWithoutFault = result.checks.flatMap(({ findings }) =>
    findings.map(({ breach, withoutFault }) => withoutFault && breach?.name),
  );
  return bugsOf(result).some(
    ({ name }) =>
      !ignored.includes(name) &&
      (isFaultless(story) || breachesWithoutFault.some((breachName) => breachName === name)),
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
  const knownBreaches = new Set(breachesOf(ending));
  const redundant = new Set<RunResult>();
  for (const run of runs.filter((candidate) => candidate !== ending)) {
    const { failureClass } = classified(run);
    // `run.failure` is an error of the test itself, which the lock's bug does not explain.
    const mayBeDueToBug =
      failureClass === 'bug' ||
      failureClass === 'cause-unknown' ||
      (run.verdict === 'inconclusive' && !run.failure);
    if (mayBeDueToBug && breachesOf(run).every((name) => knownBreaches.has(name))) {
      redundant.add(run);
    }
    for (const name of breachesOf(run)) knownBreaches.add(name);
  }
  // Without a breach, `ending` shows only a symptom, such as two holders at once. `own` leaves out
  // the failures that a correct lock of the same kind has too.
  const symptom = breachesOf(ending).length === 0 && huntCauseOf(ending, 'own');
  // An ignored bug explains no other failure, which could be a second bug.
  const explanations = new Set([...knownBreaches].filter((name) => !ignored.includes(name)));
  // `isReported` says whether one of these breaches can lead to the symptom.
  if (symptom && isReported(symptom, explanations)) redundant.add(ending);
  return redundant;
};
