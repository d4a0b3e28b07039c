/**
 * Chooses which reports to print after `run` on built-in locks, if everything came out as expected.
 * For each scenario it picks the one run that best shows what the scenario is about.
 */

import { grouped } from '../../model/grouped.ts';
import type { RunResult } from '../../model/verdict.ts';
import { testStatusOf } from './test-status.ts';
import { isBrokenOnPurpose } from './verdict-in-words.ts';

/**
 * Lower is more instructive. A correct lock that fails shows the scenario's point. A lock that is
 * broken on purpose only proves that our checks work.
 */
const rankOf = (run: RunResult): number => {
  if (isBrokenOnPurpose(run)) return 2;
  const hasSurvived = run.verdict === 'holds';
  return hasSurvived ? 1 : 0;
};

/**
 * One run for each scenario. A scenario with an unexpected result gets none, because the report of
 * that result matters more.
 */
export const teachingRuns = (runs: readonly RunResult[]): RunResult[] =>
  [...grouped(runs, ({ scenario }) => scenario).values()]
    .filter((scenarioRuns) => scenarioRuns.every((run) => testStatusOf(run) === 'passed'))
    .flatMap((scenarioRuns) =>
      scenarioRuns.toSorted((first, second) => rankOf(first) - rankOf(second)).slice(0, 1),
    );
