/** The end of a command with several runs: the scorecard of a custom lock, a comparison of several, or else a table with a headline. */
import { isCustomLock } from '../outcome/limits.ts';
import { byScenarioAndLock } from '../outcome/trials.ts';
import type { Runs } from '../report.ts';
import { scorecardOf } from '../scorecard/scorecard.ts';
import { styleOf, type TerminalOptions } from '../text/style.ts';
import { renderComparison } from './comparison.ts';
import { headlineLines, renderScorecard, type ScorecardOptions } from './scorecard.ts';
import { renderSummary } from './summary.ts';

/** Empty for a single run, whose report says it all, unless that run was only a repeat. */
export const renderConclusion = (made: Omit<Runs, 'version'>, scorecardOptions: ScorecardOptions, options: TerminalOptions): string => {
  const { runs, skipped, isRepeat } = made;
  const card = scorecardOf(made);
  const headline = `${headlineLines(card, styleOf(options)).join('\n')}\n\n`;
  if (runs.length + skipped.length <= 1) return isRepeat && runs.length > 0 ? headline : '';
  const hasTrials = byScenarioAndLock(runs).size < runs.length;
  // A scorecard cannot show how often a repeated run failed.
  if (card.lock?.isCustom && !hasTrials)
    return renderScorecard(card, { ...scorecardOptions, isPartial: isRepeat ?? scorecardOptions.isPartial }, options);
  if (runs.length > 0 && runs.every(isCustomLock) && !hasTrials) return `${renderComparison(made, options)}${headline}`;
  return `${renderSummary(runs, skipped, options)}${headline}`;
};
