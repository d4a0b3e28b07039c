/** Counts the runs of a command by verdict, for the `totals` of the JSON report. */
import type { Verdict } from '../../model/verdict.ts';
import type { Runs } from '../report.ts';
import { testStatusOf } from './test-status.ts';

export interface Totals {
  readonly runs: number;
  /** Runs that came out as expected. Only these count as passed. */
  readonly asExpected: number;
  /** Runs that proved something: neither inconclusive nor unknown. */
  readonly judged: number;
  readonly skipped: number;
  readonly verdicts: Readonly<Record<Verdict, number>>;
}

export const totalsOf = ({ runs, skipped }: Pick<Runs, 'runs' | 'skipped'>): Totals => {
  const verdicts = { violated: 0, unknown: 0, inconclusive: 0, unavailable: 0, holds: 0 };
  for (const { verdict } of runs) verdicts[verdict] += 1;
  return {
    runs: runs.length,
    asExpected: runs.filter((run) => testStatusOf(run) === 'passed').length,
    judged: runs.length - verdicts.inconclusive - verdicts.unknown,
    skipped: skipped.length,
    verdicts,
  };
};
