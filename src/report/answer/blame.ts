/**
 * Decides whether the failure of a run may be blamed on its fault, and so answers a question such
 * as "what if a server restarts?". It may not in two cases, and the question then stays open:
 *
 * - The same failure happens without any fault, in this run or in another one.
 * - The failure came when this run's fault was over, and another run shows the same mistake before
 *   its own faults were over.
 */

import { violationInWords } from '../../judge/verdict/expectation-in-words.ts';
import { type Mistake, mistakesOf } from '../../judge/verdict/mistakes.ts';
import type { Finding, RunResult } from '../../model/verdict.ts';
import { isDataBug } from './data-trials.ts';

/**
 * The findings that have the mistake's name. A missing precaution has no finding of its name, so
 * all findings that count stand for it.
 */
const findingsBehind = ({ name }: Mistake, { checks }: RunResult): Finding[] => {
  const counting = checks.flatMap(({ findings }) => findings.filter(({ counts }) => counts));
  const named = counting.filter((finding) => violationInWords(finding) === name);
  return named.length > 0 ? named : counting;
};

/**
 * A lock with this mistake waits for a notification that a dead holder never sends. So it needs a
 * fault even in a run that injects none: there, the roll call kills the holder.
 */
const needsDeadHolder = ({ name }: Mistake): boolean => name === 'liveness:no-notification';

/** Whether the only fault behind the run's failure is that its roll call has killed the holder. */
export const failedOnlyToTakeOver = (result: RunResult): boolean =>
  mistakesOf(result).length > 0 &&
  mistakesOf(result).every(
    (mistake) =>
      needsDeadHolder(mistake) &&
      findingsBehind(mistake, result).every(({ withoutFault }) => withoutFault),
  );

/**
 * Whether the run shows that this mistake needs no fault. Bugs of the data are left out, because
 * races have a row of their own in the table.
 */
const needsNoFault = (mistake: Mistake, result: RunResult): boolean => {
  if (isDataBug(mistake) || needsDeadHolder(mistake)) return false;
  // An application, whose run has a `witness`, works by itself all the time, so an overlap may
  // merely coincide with a fault. The judge then sets `withoutFault`. That does not count in the
  // situation `long-work`, where the test provokes the overlap by prolonging the work.
  const worksByItself = result.witness !== undefined && result.asked?.question !== 'long-work';
  const isUnprovokedOverlap = ({ check, withoutFault }: Finding): boolean =>
    worksByItself && mistake.kind === 'bug' && check === 'mutual-exclusion' && !!withoutFault;
  return findingsBehind(mistake, result).some(
    (finding) => finding.timing === 'before-faults' || isUnprovokedOverlap(finding),
  );
};

/** The names of the mistakes that one of these runs shows without any fault. */
export const bugsWithoutFault = (runs: readonly RunResult[]): string[] =>
  runs.flatMap((run) => mistakesOf(run).flatMap((one) => (needsNoFault(one, run) ? one.name : [])));

const cameAfterFaults = (mistake: Mistake, result: RunResult): boolean =>
  findingsBehind(mistake, result).every(({ timing }) => timing === 'after-faults');

export interface Blame {
  /** The runs that show a failure without any fault. */
  readonly withoutFault: readonly RunResult[];
  /** The runs that failed, but whose faults are to blame for none of their failures. */
  readonly unrelated: readonly RunResult[];
}

/** @param runs all runs of one lock */
export const blameAmong = (runs: readonly RunResult[]): Blame => {
  const faultless = bugsWithoutFault(runs);
  const provoked = runs.flatMap((run) =>
    mistakesOf(run).flatMap((mistake) => (cameAfterFaults(mistake, run) ? [] : mistake.name)),
  );
  const isUnrelated = (mistake: Mistake, run: RunResult): boolean =>
    faultless.includes(mistake.name) ||
    (!isDataBug(mistake) && cameAfterFaults(mistake, run) && provoked.includes(mistake.name));
  return {
    withoutFault: runs.filter((run) => bugsWithoutFault([run]).length > 0),
    unrelated: runs.filter(
      (run) =>
        mistakesOf(run).length > 0 && mistakesOf(run).every((mistake) => isUnrelated(mistake, run)),
    ),
  };
};
