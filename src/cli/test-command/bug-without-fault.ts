/**
 * A lock that fails even without a fault will fail in most runs, and those failures say nothing
 * about their faults. The test goes on, since a fault may show a different bug. This file tells
 * which runs show nothing but the effects of the bug that needs no fault.
 */

import { mistakesOf } from '../../judge/verdict/mistakes.ts';
import { checkOf } from '../../model/failures.ts';
import { isFaultless, provokesFailure, type Story } from '../../model/scenario.ts';
import type { RunResult } from '../../model/verdict.ts';
import { classOf } from '../../report/outcome/verdict-in-words.ts';
import { huntCauseOf, isReported } from '../../workloads/lock/hunt/cause.ts';

export const bugsOf = (result: RunResult) => (classOf(result) === 'bug' ? mistakesOf(result) : []);

const breachesWithoutFault = ({ checks }: RunResult): string[] =>
  checks.flatMap(({ findings }) =>
    findings.flatMap(({ breach, withoutFault }) => (breach && withoutFault ? breach.name : [])),
  );

/**
 * Whether the run shows a bug that needs no fault and is not ignored: in a story without faults, or
 * as a breach that no fault excuses, such as one before the first fault. `ignored` has the bug
 * names of `--ignore`.
 */
export const showsBugWithoutFault = (
  result: RunResult,
  story: Story,
  ignored: readonly string[],
): boolean => {
  const isFailureAccepted = result.accepted !== undefined;
  if (provokesFailure(story) || isFailureAccepted) return false;
  return bugsOf(result).some(
    ({ name }) =>
      !ignored.includes(name) &&
      (isFaultless(story) || breachesWithoutFault(result).includes(name)),
  );
};

/**
 * The runs that say nothing about their own faults, now that a bug has shown without any fault.
 * They are the inconclusive runs, and the failed runs that prove no breach and show only a symptom
 * of a known bug.
 *
 * `runWithBugWithoutFault` itself can be one of them. For example, it may show only two holders at
 * once, while another run proves the cause, `release:foreign-delete`.
 */
export const spoiledRuns = (
  runWithBugWithoutFault: RunResult,
  runs: readonly RunResult[],
  ignored: readonly string[],
): Set<RunResult> => {
  // An ignored bug explains no other failure, which could be a second bug.
  const provedBreaches = new Set(
    runs
      .flatMap(bugsOf)
      .flatMap(({ breach }) => breach?.name ?? [])
      .filter((name) => !ignored.includes(name)),
  );
  const checksFailedWithoutFault = bugsOf(runWithBugWithoutFault).map(({ name }) => checkOf(name));
  const isSpoiled = (run: RunResult): boolean => {
    // `failure` is an error of the test itself, which the lock's bug does not explain.
    if (run.verdict === 'inconclusive') return run.failure === undefined;
    const failureClass = classOf(run);
    const mistakes = mistakesOf(run);
    const countsAgainstLock = failureClass === 'bug' || failureClass === 'cause-unknown';
    if (!countsAgainstLock || mistakes.some(({ breach }) => breach)) return false;
    const symptom = huntCauseOf(run, 'own');
    const followsFromProvedBreach = symptom && isReported(symptom, provedBreaches);
    if (followsFromProvedBreach) return true;
    return (
      run !== runWithBugWithoutFault &&
      mistakes.every(({ name }) => checksFailedWithoutFault.includes(checkOf(name)))
    );
  };
  return new Set(runs.filter(isSpoiled));
};
