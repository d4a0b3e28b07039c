/**
 * Chooses and renders what the terminal shows at the end of a command:
 * - For `test`: its short answer, or with `--verbose` the full scorecard.
 * - For one custom lock: the scorecard.
 * - For several such locks: a comparison.
 * - Otherwise, and whenever runs were repeated: a summary table with a headline.
 */

import { isCustomLock } from '../outcome/limits.ts';
import { byScenarioAndLock } from '../outcome/trials.ts';
import type { Runs } from '../report.ts';
import { findingsAmong, occurrencesInRun } from '../scorecard/findings.ts';
import { scorecardOf } from '../scorecard/scorecard.ts';
import { styleOf, type TerminalOptions } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';
import { drawAnswers } from './answers.ts';
import { renderComparison } from './comparison.ts';
import { renderFirstCrash } from './crash-output.ts';
import { renderTableWithProblems } from './failover-answer.ts';
import { renderWholeFindings } from './findings.ts';
import { headlineLines, renderScorecard, type ScorecardOptions } from './scorecard.ts';
import { renderSummary } from './summary.ts';
import { renderTestAnswer } from './test-answer.ts';

const paragraph = (lines: readonly string[]): string =>
  lines.length === 0 ? '' : `${lines.join('\n')}\n\n`;

/**
 * A single run has already had its full report, so its conclusion only adds its warnings, and says
 * what one run leaves untested.
 */
export const renderConclusion = (
  commandRuns: Omit<Runs, 'version'>,
  scorecardOptions: ScorecardOptions,
  options: TerminalOptions,
): string => {
  const { runs, skipped, isRepeat } = commandRuns;
  const card = scorecardOf(commandRuns);
  const style = styleOf(options);
  const crash = renderFirstCrash(runs, style);
  if (card.test && commandRuns.test && !scorecardOptions.verbose) {
    return crash + renderTestAnswer(card, card.test, commandRuns.test, style);
  }
  if (card.test) {
    const occasional = new Set(commandRuns.test?.occasional);
    const table = commandRuns.test ? renderTableWithProblems(card, commandRuns.test, style) : '';
    return crash + table + renderScorecard(card, { ...scorecardOptions, occasional }, options);
  }
  const headline = paragraph(headlineLines(card, style));
  const scope = paragraph(card.scope.questions.flatMap((text) => wrap(text, style.width, ' ')));
  if (runs.length + skipped.length <= 1) {
    // The run's own report has shown its bugs. These are its warnings and unconfirmed failures.
    const notices = findingsAmong(runs.flatMap(occurrencesInRun)).filter(
      ({ level }) => level !== 'bug',
    );
    // After `--last-failed`, the headline warns that this is not the full answer. Otherwise
    // `scope` says which situations remain untested.
    return renderWholeFindings(notices, style) + (isRepeat && runs.length > 0 ? headline : scope);
  }
  // With `--trials`, several runs share a scenario and a lock.
  const hasTrials = byScenarioAndLock(runs).size < runs.length;
  // A scorecard cannot show how often a repeated run failed.
  if (card.lock?.isCustom && !hasTrials) {
    return (
      crash +
      renderScorecard(
        card,
        { ...scorecardOptions, isPartial: isRepeat ?? scorecardOptions.isPartial },
        options,
      )
    );
  }
  if (runs.length > 0 && runs.every(isCustomLock) && !hasTrials) {
    return `${renderComparison(commandRuns, options)}${headline}`;
  }
  return `${renderSummary(runs, skipped, options)}${paragraph(drawAnswers(card.table, style))}${headline}`;
};
