import { duration } from '../../model/phrases.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { TrialSummary } from '../outcome/trials.ts';
import {
  ACCEPTING_OPTION,
  expectedOutcomeInWords,
  isUnexpectedFailureOfBrokenLock,
  VERDICT_COLOURS,
  type VerdictWord,
  verdictWord,
} from '../outcome/verdict-in-words.ts';
import { rateInWords } from '../outcome/violation-rate.ts';
import type { SkippedRun } from '../report.ts';
import type { Style } from '../text/style.ts';

export interface TableCell {
  /** Further lines stand below the first. */
  readonly lines: readonly string[];
  readonly paint?: (text: string) => string;
}

export interface SummaryRow {
  readonly sign: string;
  readonly scenario: string;
  readonly lock: string;
  readonly verdict: TableCell;
  /** How many trials came out as expected, such as `9 of 10`. */
  readonly trials: string;
  readonly time: string;
  /** The last column. It may be wrapped. */
  readonly remark: string;
}

/** Room for `INCONCLUSIVE 1000`. */
const MIN_VERDICT_WIDTH = 17;

/** The row for a scenario that was run. `runs` are the runs that `trials` sums up. */
export const trialsRow = (
  trials: TrialSummary,
  runs: readonly RunResult[],
  style: Style,
): SummaryRow => {
  const { scenario, lock, count, asExpected, rate, took } = trials;
  const allAsExpected = asExpected === count;
  return {
    sign: allAsExpected ? signOfExpected(runs, style) : style.red(style.fail),
    scenario: style.text(scenario),
    lock: style.text(lock),
    verdict: verdictsOf(runs, style),
    trials: `${asExpected} of ${count}`,
    time: duration(took),
    remark: style.text(`${remarkOf(trials, runs)}${count > 1 ? `; ${rateInWords(rate)}` : ''}`),
  };
};

/** An expected failure passes, but a tick beside it would read as "safe". */
const signOfExpected = (runs: readonly RunResult[], style: Style): string =>
  runs.every((run) => VERDICT_COLOURS[verdictWord(run)] === 'green')
    ? style.green(style.pass)
    : style.yellow('!');

/** What happened, if every trial came out as expected. Otherwise what was expected. */
const remarkOf = (
  { expected, asExpected, count }: TrialSummary,
  runs: readonly RunResult[],
): string => {
  const reason = runs.find(({ accepted }) => accepted !== undefined)?.accepted;
  if (asExpected === count) {
    return reason === undefined
      ? [...new Set(runs.map(expectedOutcomeInWords))].join('; ')
      : `accepted: ${reason}`;
  }
  return runs.some(isUnexpectedFailureOfBrokenLock)
    ? `broken on purpose (accept that with ${ACCEPTING_OPTION})`
    : `unexpected (should be: ${expected})`;
};

/**
 * `NOT SAFE`, or `NOT SAFE 9, SAFE 1` where trials differ. Words that do not fit beside each other
 * stand in lines of their own.
 */
const verdictsOf = (runs: readonly RunResult[], style: Style): TableCell => {
  const counts = new Map<VerdictWord, number>();
  for (const word of runs.map(verdictWord)) counts.set(word, (counts.get(word) ?? 0) + 1);
  const words = [...counts]
    .toSorted(([, first], [, second]) => second - first)
    .map(([word]) => word);
  // Match longer words first, because `SAFE` is a part of `NOT SAFE`.
  const verdictPattern = new RegExp(
    words.toSorted((first, second) => second.length - first.length).join('|'),
    'g',
  );
  const paint = (text: string): string =>
    text.replaceAll(verdictPattern, (word) => style[VERDICT_COLOURS[word as VerdictWord]](word));
  if (words.length === 1) return { lines: words, paint };
  const lines = words.map((word) => `${word} ${counts.get(word)}`);
  const line = lines.join(', ');
  const fits = line.length <= Math.max(MIN_VERDICT_WIDTH, Math.floor(style.width / 4));
  return { lines: fits ? [line] : lines, paint };
};

export const skippedRow = ({ scenario, lock, reason }: SkippedRun, style: Style): SummaryRow => ({
  sign: style.dim(style.aside),
  scenario: style.text(scenario),
  lock: style.text(lock),
  verdict: { lines: ['skipped'], paint: style.dim },
  trials: '',
  time: '',
  remark: style.text(reason),
});
