/** Decides what a failed test means, by running it again on a calm machine. */
import type { TestJob } from './jobs.ts';
import { hasFailed, type Outcome } from './outcome.ts';
import type { TestResults } from './run-tests.ts';

const RERUNS = 2;

export interface Rerun {
  /**
   * `repeated`: a run was inconclusive, and a later one passed. `flaky`: the test failed in another
   * way, and passed every rerun.
   */
  readonly state: 'failed' | 'repeated' | 'flaky';
  readonly why: string;
}

const isInconclusive = ({ errors }: Outcome): boolean =>
  errors.length > 0 && errors.every((name) => name === 'InconclusiveRun');

export const rerun = async (
  outcome: Outcome,
  runAlone: (job: TestJob) => Promise<TestResults>,
): Promise<Rerun> => {
  const { project, file, test, errors } = outcome;
  if (errors.includes('WrongVerdict')) {
    return { state: 'failed', why: 'a wrong verdict is never a flake' };
  }
  if (test === '') return { state: 'failed', why: 'failed outside its tests' };
  const wasInconclusive = isInconclusive(outcome);
  for (let number = 1; number <= RERUNS; number += 1) {
    const { outcomes } = await runAlone({ project, file, tests: [test] });
    const failures = outcomes.filter(hasFailed);
    if (failures.length === 0 && wasInconclusive) {
      return { state: 'repeated', why: `inconclusive, and passed rerun ${number}` };
    }
    const mayGoOn =
      failures.length === 0 ||
      (wasInconclusive && failures.every(isInconclusive) && number < RERUNS);
    if (!mayGoOn) return { state: 'failed', why: `failed rerun ${number} too` };
  }
  return { state: 'flaky', why: `failed, and passed ${RERUNS} reruns` };
};
