/** Annotations of a GitHub job: commands in its log that put an error at the top of its page. */
import { plural } from '../../model/phrases.ts';
import { narrativeOf, reasonOf, shortTitleOf } from '../outcome/run-in-words.ts';
import type { Reported } from '../report.ts';
import { scorecardOf } from '../scorecard/scorecard.ts';
import { classInWords } from '../scorecard/scored-run.ts';
import { escapeText } from '../text/escape.ts';

/** GitHub shows at most ten errors of a step, and drops the others silently. */
const SHOWN = 10;

/** GitHub cuts longer messages off silently. */
const MESSAGE_LIMIT = 4_096;

interface Annotation {
  readonly title: string;
  readonly lines: readonly string[];
}

const inMessage = (text: string): string =>
  text.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A');
const inProperty = (text: string): string =>
  inMessage(text).replaceAll(':', '%3A').replaceAll(',', '%2C');

/** As many lines as fit, and the number of the others. */
const fitting = (lines: readonly string[]): readonly string[] => {
  const fits = (count: number): boolean =>
    [...lines.slice(0, count), `and ${lines.length} more`].join('\n').length <= MESSAGE_LIMIT;
  if (lines.join('\n').length <= MESSAGE_LIMIT) return lines;
  const count = Math.max(
    1,
    lines.findIndex((_, index) => !fits(index + 1)),
  );
  return count === lines.length
    ? lines
    : [...lines.slice(0, count), `and ${lines.length - count} more`];
};

const command = (level: 'error' | 'notice', { title, lines }: Annotation): string =>
  `::${level} title=${inProperty(escapeText(title))}::${inMessage(fitting(lines.map(escapeText)).join('\n'))}\n`;

export const renderGithub = (reported: Reported): string => {
  const { skipped, failure, display } = reported;
  const { groups, test } = scorecardOf(reported);
  const errors: Annotation[] = [
    ...(failure === undefined ? [] : [{ title: 'Not all runs could be made', lines: [failure] }]),
    ...(test?.objections ?? []).map(({ text }) => ({ title: 'redlock-chaos test', lines: [text] })),
    // In the order of the scorecard, so that the lock's own bugs are among the errors that GitHub
    // shows.
    ...groups
      .flatMap((group) => group.runs)
      .filter(({ status }) => status !== 'passed')
      .map(({ result, word, mistakes }) => ({
        title: `${shortTitleOf(result)}: ${word}`,
        lines: [
          ...new Set([
            reasonOf(result),
            ...classInWords(result, mistakes),
            ...narrativeOf(result, display.cwd, { test: reported.test }),
          ]),
        ],
      })),
  ];
  const shown = errors.length > SHOWN ? errors.slice(0, SHOWN - 1) : errors;
  const hidden = errors.slice(shown.length).map(({ title }) => title);
  return [
    ...shown.map((error) => command('error', error)),
    ...(hidden.length > 0
      ? [
          command('error', {
            title: `${hidden.length} more runs did not come out as expected`,
            lines: hidden,
          }),
        ]
      : []),
    ...(skipped.length > 0
      ? [
          command('notice', {
            title: `${plural(skipped.length, 'run')} skipped`,
            lines: skipped.map(
              ({ scenario, lock, reason }) => `${shortTitleOf({ scenario, lock })}: ${reason}`,
            ),
          }),
        ]
      : []),
  ].join('');
};
