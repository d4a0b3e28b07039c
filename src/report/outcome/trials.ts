/** Summarises the trials of `run --trials`. A single run gives a summary of one trial. */

import { grouped } from '../../model/grouped.ts';
import { median } from '../../model/median.ts';
import type { Millis } from '../../model/time.ts';
import type { RunResult, Verdict } from '../../model/verdict.ts';
import { testStatusOf } from './test-status.ts';
import { type ViolationRate, violationRateOf } from './violation-rate.ts';

export interface TrialSummary {
  readonly scenario: string;
  readonly lock: string;
  readonly count: number;
  /** Each verdict with its count, the most frequent first. */
  readonly verdicts: readonly (readonly [verdict: Verdict, times: number])[];
  /** How many came out as expected, and without an error. */
  readonly asExpected: number;
  readonly expected: string;
  readonly rate: ViolationRate;
  /** The median duration of a trial. */
  readonly took: Millis;
}

/** The runs of each scenario and lock, in order of first appearance. */
export const byScenarioAndLock = (
  results: readonly RunResult[],
): ReadonlyMap<string, readonly [RunResult, ...RunResult[]]> =>
  grouped(results, ({ scenario, lock }) => JSON.stringify([scenario, lock]));

export const asTrials = (results: readonly RunResult[]): TrialSummary[] => {
  return [...byScenarioAndLock(results).values()].map((runs) => {
    const [{ scenario, lock, expected }] = runs;
    return {
      scenario,
      lock,
      count: runs.length,
      verdicts: countsOf(runs),
      asExpected: runs.filter((run) => testStatusOf(run) === 'passed').length,
      expected,
      rate: violationRateOf(runs),
      took: median(runs.map(durationOf)),
    };
  });
};

const countsOf = (runs: readonly RunResult[]): TrialSummary['verdicts'] => {
  const counts = new Map<Verdict, number>();
  for (const { verdict } of runs) counts.set(verdict, (counts.get(verdict) ?? 0) + 1);
  return [...counts].sort(([, first], [, second]) => second - first);
};

/** The phase `faults` is a part of the phase `workload`, so it is not added. */
export const durationOf = ({ phases }: RunResult): Millis =>
  phases.reduce((sum, { name, took }) => (name === 'faults' ? sum : sum + took), 0);
