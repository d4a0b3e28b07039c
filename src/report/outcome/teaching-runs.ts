/**
 * Chooses the runs of built-in locks whose reports are worth reading, although they came out as
 * expected.
 */

import { grouped } from '../../model/grouped.ts';
import type { RunResult } from '../../model/verdict.ts';
import { testStatusOf } from './test-status.ts';
import { isBrokenOnPurpose } from './verdict-in-words.ts';

/**
 * A correct lock that fails shows what the scenario is about. A lock that is broken on purpose only
 * proves the checks.
 */
const rankOf = (run: RunResult): number =>
  isBrokenOnPurpose(run) ? 2 : run.verdict === 'holds' ? 1 : 0;

/**
 * One for each scenario. A scenario with an unexpected result has none, since that report matters
 * more.
 */
export const teachingRuns = (runs: readonly RunResult[]): RunResult[] =>
  [...grouped(runs, ({ scenario }) => scenario).values()]
    .filter((same) => same.every((run) => testStatusOf(run) === 'passed'))
    .flatMap((same) => same.toSorted((one, other) => rankOf(one) - rankOf(other)).slice(0, 1));
