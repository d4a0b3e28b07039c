/** Assembles the terminal report of a single run from its sections. Empty sections are left out. */

import { relative } from 'node:path';
import { decisiveOverlap } from '../../judge/verdict/decisive-overlap.ts';
import { mistakesOf } from '../../judge/verdict/mistakes.ts';
import { duration, plural } from '../../model/phrases.ts';
import { wordsOfRuns } from '../../model/subject.ts';
import type { Phase, RunResult } from '../../model/verdict.ts';
import { isApplicationBug } from '../answer/data-trials.ts';
import { fencingAdvice } from '../outcome/fencing-advice.ts';
import { CAUSE_UNKNOWN_IN_WORDS, isCustomLock, limitInWords } from '../outcome/limits.ts';
import { witnessInWords } from '../outcome/run-in-words.ts';
import {
  hitsLimit,
  isUnexpectedFailureOfBrokenLock,
  VERDICT_WORDS,
  verdictWord,
} from '../outcome/verdict-in-words.ts';
import type { Reported } from '../report.ts';
import { cutTo, padTo, widthOf } from '../text/columns.ts';
import { shortLockName } from '../text/lock-name.ts';
import { type Style, styleOf, type TerminalOptions } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';
import { timelineOf } from '../timeline/read-timeline.ts';
import type { Timeline } from '../timeline/timeline.ts';
import { closeUp } from './close-up.ts';
import { renderConclusion } from './conclusion.ts';
import { drawClientAdvice } from './draw-advice.ts';
import { drawChecks } from './draw-checks.ts';
import { drawFigures } from './draw-figures.ts';
import { drawRecoveries } from './draw-recovery.ts';
import { drawTimeline } from './draw-timeline.ts';
import { drawFooter } from './footer.ts';
import { drawMistake } from './mistake.ts';

/**
 * `timeline` is undefined if there is nothing to draw. `history` is the path of the history, if
 * that is not in the run's folder.
 */
export const renderTerminal = (
  result: RunResult,
  timeline: Timeline | undefined,
  options: TerminalOptions & {
    readonly cwd: string;
    readonly history?: string;
    readonly verbose?: boolean;
  },
): string => {
  const { history = `${relative(options.cwd, result.folder) || '.'}/history.jsonl` } = options;
  const style = styleOf(options);
  const sections = [
    header(result, style),
    result.phases.flatMap((phase) => phaseLines(phase, style)),
    timeline && timeline.keys.length > 0 && timeline.to > timeline.from
      ? timelineLines(timeline, result, style, options)
      : [],
    titled('RECOVERY', drawRecoveries([result], style), style),
    titled(
      'CHECKS',
      result.checks.length > 0 ? drawChecks(result.checks, style, options) : [],
      style,
    ),
    titled('FIGURES', drawFigures(result.checks, style), style),
    titled(
      'WHY',
      paragraphs(
        [
          ...result.outcome,
          ...failureClassSentences(result),
          ...witnessInWords([result]),
          ...lockAdvice(result, style),
        ],
        style,
      ),
      style,
    ),
    mistakeLines(result, style),
    titled('WHAT TO CHANGE', drawClientAdvice([result], style), style),
    titled('DOUBTS', paragraphs(firstDoubts(result.doubts), style), style),
    titled('RUNS', tryLines(result, style, options.cwd), style),
    drawFooter(result, style, history),
  ];
  return `\n${sections
    .filter((section) => section.length > 0)
    .map((section) => section.join('\n'))
    .join('\n\n')}\n`;
};

/**
 * Draws only the time around the overlap of two holders that the section WHY explains. `--verbose`
 * draws everything.
 */
const timelineLines = (
  timeline: Timeline,
  { checks }: RunResult,
  style: Style,
  { verbose = false },
): string[] => {
  const overlap = verbose ? undefined : decisiveOverlap(checks);
  const shown = overlap ? closeUp(timeline, overlap) : timeline;
  const hint =
    shown === timeline
      ? []
      : wrap(
          'Only the time around the overlap is drawn (--verbose: all of it).',
          style.width - 3,
          '',
        );
  return [...drawTimeline(shown, style), ...hint.map((line) => `   ${style.dim(line)}`)];
};

const titled = (name: string, lines: readonly string[], style: Style): readonly string[] =>
  lines.length === 0 ? [] : [` ${style.bold(name)}`, ...lines];

/** Paths are never wrapped, so that they can be copied. */
const tryLines = ({ tries = [] }: RunResult, style: Style, cwd: string): string[] => {
  const width = Math.max(...tries.map(({ verdict }) => VERDICT_WORDS[verdict].length));
  return tries.map(
    ({ verdict, folder }) =>
      `   ${padTo(VERDICT_WORDS[verdict], width)}  ${style.text(relative(cwd, folder) || '.')}`,
  );
};

const DOUBTS_SHOWN = 10;

const firstDoubts = (doubts: readonly string[]): readonly string[] =>
  doubts.length <= DOUBTS_SHOWN
    ? doubts
    : [
        ...doubts.slice(0, DOUBTS_SHOWN),
        `And ${plural(doubts.length - DOUBTS_SHOWN, 'more doubt')}: see --json.`,
      ];

const failureClassSentences = (result: RunResult): string[] => {
  if (result.causeUnknown && isCustomLock(result)) return [CAUSE_UNKNOWN_IN_WORDS];
  return hitsLimit(result) ? [limitInWords(wordsOfRuns([result]))] : [];
};

/**
 * Suggests a safer lock after an unsafe run that has no more specific advice. Empty for a history
 * from another tool, whose lock is unknown.
 */
const lockAdvice = (result: RunResult, style: Style): readonly string[] => {
  const isUnsafe = ['NOT SAFE', 'KNOWN UNSAFE'].includes(verdictWord(result));
  if (!isUnsafe) return [];
  const isFromOtherTool = result.lock === '';
  // Another lock is no remedy for a lock that is broken on purpose, or if the cause is unknown.
  if (isFromOtherTool || isUnexpectedFailureOfBrokenLock(result) || result.causeUnknown) return [];
  const hasAdvice =
    isCustomLock(result) && mistakesOf(result).some(({ advice }) => advice !== undefined);
  if (hasAdvice) return [];
  // If every lock of this kind lets two holders overlap here, the remedy is a fencing token.
  const isLimit = hitsLimit(result) || verdictWord(result) === 'KNOWN UNSAFE';
  const remedy = isLimit && decisiveOverlap(result.checks) ? fencingAdvice([result]) : undefined;
  const otherLocks = `Which lock to use instead: ${style.page('concepts/which-lock.md')}`;
  return [...(remedy ? [remedy] : []), ...(wordsOfRuns([result]).hasLock ? [otherLocks] : [])];
};

/**
 * The section WHY already says what was seen, so a mistake is added only if it says more: advice
 * for a custom lock, or the proof for a built-in lock.
 */
const mistakeLines = (result: RunResult, style: Style): readonly string[] => {
  const isCustom = isCustomLock(result);
  const mistakes = mistakesOf(result).filter(({ advice, breach }) =>
    isCustom ? advice !== undefined : breach !== undefined,
  );
  // A bug in the data or the jobs is blamed on the application, because its lock may be correct.
  const { noun, judged } = wordsOfRuns([result]);
  const culprit = mistakes.some(isApplicationBug) ? noun : judged;
  const title =
    mistakes[0]?.kind === 'precaution'
      ? 'MISSING PRECAUTIONS'
      : `BUGS IN ${isCustom ? 'YOUR' : 'THIS'} ${culprit.toUpperCase()}`;
  const lines = mistakes.flatMap((mistake) => drawMistake(mistake, style));
  return titled(title, lines, style);
};

const paragraphs = (sentences: readonly string[], style: Style): string[] =>
  sentences.flatMap((sentence) => wrap(style.text(sentence), style.width, '   '));

/** The seed stands at the right edge, or below if it does not fit. */
const header = ({ scenario, lock, seed, infra }: RunResult, style: Style): string[] => {
  const isFromLogs = lock === '';
  const subject = isFromLogs
    ? 'check'
    : `${style.text(scenario)} ${style.times} ${style.text(shortLockName(lock))}`;
  const left = cutTo(`redlock-chaos  ${subject}`, style.width - 1);
  const right = isFromLogs ? '' : cutTo(style.text(`${infra}  seed ${seed}`), style.width - 1);
  const gap = style.width - 1 - widthOf(left) - widthOf(right);
  return gap >= 2
    ? [` ${style.bold(left)}${' '.repeat(gap)}${style.dim(right)}`.trimEnd()]
    : [` ${style.bold(left)}`, ' '.repeat(style.width - widthOf(right)) + style.dim(right)];
};

const NAME_WIDTH = 9;

/** The sign only says that the phase was carried out, so it lacks the green of a pass. */
const phaseLines = ({ name, ok, summary, took }: Phase, style: Style): string[] => {
  const time = took === 0 ? '' : duration(took);
  const margin = 3 + NAME_WIDTH + 2;
  const [first = '', ...rest] = wrap(
    style.text(summary),
    style.width - margin - time.length - 2,
    '',
  );
  const start = ` ${ok ? style.dim(style.done) : style.red(style.fail)} ${padTo(name, NAME_WIDTH)}  `;
  const gap = ' '.repeat(Math.max(1, style.width - margin - widthOf(first) - time.length));
  return [
    `${start}${first}${gap}${style.dim(time)}`.trimEnd(),
    ...rest.map((line) => ' '.repeat(margin) + line),
  ];
};

/** The report of each run, and the conclusion if there are several. */
export async function* renderTerminalReports(reported: Reported): AsyncGenerator<string> {
  const { runs, failure, historyOf, display } = reported;
  // The command `test` prints its single runs only with `--verbose`.
  for (const run of reported.test && !display.verbose ? [] : runs) {
    yield `${renderTerminal(run, await timelineOf(run, historyOf(run)), display)}\n`;
  }
  yield renderConclusion(reported, { verbose: display.verbose }, display);
  if (failure !== undefined) yield `Failed: ${failure}\n`;
}
