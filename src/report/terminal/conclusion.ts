/**
 * Chooses and renders what the terminal shows at the end of a command:
 * - For `test`, and for several runs of one custom lock: the answer.
 * - For a single run: only what its own report has not said.
 * - For several custom locks: a comparison.
 * - Otherwise, and whenever runs were repeated: a summary table.
 */

import { SOUND_LOCKS } from '../../locks/built-in/catalogue.ts';
import { answerOf } from '../answer/answer.ts';
import { gapsOfSkips } from '../answer/gaps.ts';
import type { DecidedProblem } from '../answer/problem.ts';
import { isCustomLock } from '../outcome/limits.ts';
import { byScenarioAndLock } from '../outcome/trials.ts';
import type { CommandRuns } from '../report.ts';
import { type Style, styleOf, type TerminalOptions } from '../text/style.ts';
import { renderComparison } from './comparison.ts';
import { renderFirstCrash } from './crash-output.ts';
import {
  headlineLines,
  joinedSections,
  renderAfterRun,
  renderAnswer,
  versionLines,
} from './draw-answer.ts';
import { drawProblems, drawWholeProblem } from './draw-problems.ts';
import { offerLines } from './offer.ts';
import { renderSummary } from './summary.ts';

/** Whoever runs one scenario on several locks is choosing among them. */
const costOffer = (runs: CommandRuns['runs'], style: Style): string[] => {
  const locks = [...new Set(runs.map(({ lock }) => lock))];
  const isChoice =
    locks.length > 1 &&
    runs.every(({ scenario }) => scenario === runs[0]?.scenario) &&
    locks.every((lock) => SOUND_LOCKS.some(({ name }) => name === lock));
  const command = `npx redlock-chaos compare --lock ${locks.join()}`;
  return isChoice ? offerLines('What each lock costs:', command, style) : [];
};

export const renderConclusion = (
  results: CommandRuns,
  { verbose = false }: { readonly verbose?: boolean | undefined },
  options: TerminalOptions,
): string => {
  const { runs, skipped, test } = results;
  const answer = answerOf(results);
  const style = styleOf(options);
  if (!test && runs.length + skipped.length <= 1) return renderAfterRun(answer, style);
  // With `--trials`, several runs share a scenario and a lock.
  const hasTrials = byScenarioAndLock(runs).size < runs.length;
  if (test || (answer.lock?.isCustom && !hasTrials)) {
    const gaps = test ? answer.gaps : [...gapsOfSkips(skipped), ...answer.gaps];
    return renderFirstCrash(runs, style) + renderAnswer({ ...answer, gaps }, verbose, style);
  }
  const isComparison = runs.length > 0 && runs.every(isCustomLock) && !hasTrials;
  const table = isComparison
    ? renderComparison(results, options)
    : renderSummary(runs, skipped, options);
  // A row of the table says all that there is to say of a built-in lock, unless that is accepted.
  const problems = answer.problems.filter(
    (it) => it.state === 'accepted' || it.runs.every(isCustomLock),
  );
  return `${table}${joinedSections([drawProblems(problems, style), versionLines(answer, style), costOffer(runs, style), headlineLines(answer, style)]).slice(1)}\n`;
};

export const renderWholeProblem = (problem: DecidedProblem, options: TerminalOptions): string =>
  `${joinedSections(drawWholeProblem(problem, true, styleOf(options)))}\n`;
