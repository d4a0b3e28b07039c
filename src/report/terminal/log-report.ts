/**
 * The terminal report of `redlock-chaos check` on other programs' logs. It says what was read, and
 * which workers held a lock at the same time, with the log lines that show it. If the logs could
 * not be understood, it asks the user how to read them. That `question` has a list of their
 * messages, and commands to try.
 */

import type { SuggestedOptions } from '../../logs/questions/answers.ts';
import type { Question } from '../../logs/questions/examine-logs.ts';
import { SURVEYED_LINES } from '../../logs/questions/message-shapes.ts';
import { optionOf } from '../../logs/questions/picked-messages.ts';
import type { LogOverview } from '../../logs/verdict/log-overview.ts';
import { list, plural } from '../../model/phrases.ts';
import type { Finding, RunResult } from '../../model/verdict.ts';
import { padTo, widthOf } from '../text/columns.ts';
import { escapeText } from '../text/escape.ts';
import { type Style, styleOf, type TerminalOptions } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';
import { drawVerdict } from './footer.ts';

const FINDINGS_SHOWN = 3;
const INDENT = '   ';

export interface LogReport {
  readonly result: RunResult;
  readonly overview: LogOverview;
  readonly question: Question;
  /** Whether the logs came from standard input. */
  readonly isPiped: boolean;
  /** Returns the user's command with these options added. */
  readonly commandOf: (answer: SuggestedOptions) => string;
}

export const renderLogReport = (
  report: LogReport,
  options: TerminalOptions & { readonly verbose?: boolean },
): string => {
  const { result, question } = report;
  const { parts, readings } = report.overview;
  const style = styleOf(options);
  const findings = result.checks.flatMap((check) => check.findings);
  const violations = findings.filter(({ counts }) => counts);
  const excused = findings.filter(({ counts }) => !counts);
  const sections = [
    [
      ...wrap(style.text(parts.join(' · ')), style.width, ' '),
      ...readings
        .flatMap((reading) => wrap(style.text(reading), style.width, INDENT))
        .map(style.dim),
    ],
    ...findingLines(
      violations,
      style.red(style.fail),
      style,
      options.verbose,
      violationCount(result),
    ),
    ...findingLines(
      violations.length > 0 && !options.verbose ? [] : excused,
      style.yellow(style.unsure),
      style,
      options.verbose,
    ),
    ...(findings.length === 0 && result.doubts.length > 0
      ? [linesWithSign(result.doubts.join('. '), style.yellow(style.unsure), style)]
      : []),
    ...(result.verdict === 'holds' ? [passLines(result, style)] : []),
    ...(question.messages.length > 0
      ? [[...messageLines(question, style), ...wrap(HOW_TO_PICK, style.width, INDENT)]]
      : []),
    ...suggestionLines(report, style),
    ...(result.verdict === 'inconclusive'
      ? [[`${INDENT}How logs are read: ${style.page('guides/judge-your-logs.md')}`]]
      : []),
    drawVerdict(result, style),
  ];
  return `\n${sections.map((section) => section.join('\n')).join('\n\n')}\n`;
};

const HOW_TO_PICK =
  'Give a message, in quotes, to --enter (got the lock), --exit (gave it back) or --holds (still has it). Write {key} for the name of the lock, and {who} for the worker.';

/**
 * The words for the `change` that the test already reads from a message. Any other change means
 * that the worker does not have the lock.
 */
const READ_AS: Readonly<Record<string, string>> = {
  enter: 'enters',
  exit: 'leaves',
  holds: 'still holds',
  inside: 'still at work',
};

/**
 * Lists the messages of the logs by number. Each is written as `--enter` takes it, so it is not
 * wrapped.
 */
export const messageLines = ({ messages, moreMessages }: Question, style: Style): string[] => {
  const width = Math.max(...messages.map(({ count }) => plural(count, 'line').length));
  // The count is infinite if the logs were too long to list all their messages.
  const more = Number.isFinite(moreMessages)
    ? plural(moreMessages, 'other message')
    : `others: only the first ${SURVEYED_LINES} lines were listed`;
  return [
    `${INDENT}The messages in these logs ({*} varies):`,
    ...messages.map((message, index) => {
      const note =
        message.change === undefined
          ? ''
          : style.dim(`  (read: ${READ_AS[message.change] ?? 'does not have it'})`);
      return `${INDENT}${String(index + 1).padStart(3)}  ${plural(message.count, 'line').padEnd(width)}  ${style.text(optionOf(message))}${note}`;
    }),
    ...(moreMessages > 0 ? [`${INDENT}     and ${more}`] : []),
  ];
};

/** Each command is one line, ready to paste. */
const suggestionLines = ({ question, commandOf, isPiped }: LogReport, style: Style): string[][] =>
  question.suggestions.map(({ conditions, answer }) => [
    ...wrap(
      style.text(`If ${list(conditions)}${isPiped ? ', pipe the logs into this command' : ''}:`),
      style.width,
      INDENT,
    ),
    `${INDENT}  ${style.bold(escapeText(commandOf(answer)))}`,
  ]);

/**
 * The total number of violations. It comes from the checks' counters, because only the first ones
 * are kept as findings. The counters are two kinds of overlap, and jobs that ran twice. They
 * include excused findings, which are therefore subtracted.
 */
const violationCount = ({ checks }: RunResult): number =>
  checks
    .filter(({ verdict }) => verdict === 'fail')
    .flatMap(({ values, findings }) => [
      values['split-brain'],
      values['overrun'],
      values['repeats'],
      -findings.filter(({ counts }) => !counts).length,
    ])
    .reduce<number>((sum, count) => sum + Number(count ?? 0), 0);

const linesWithSign = (text: string, sign: string, style: Style): string[] => {
  const [first = '', ...rest] = wrap(style.text(text), style.width, INDENT);
  return [` ${sign} ${first.trimStart()}`, ...rest];
};

/**
 * A section for each finding, with the log lines that it quotes. `total` includes the findings that
 * the checks have not kept.
 */
const findingLines = (
  findings: readonly Finding[],
  sign: string,
  style: Style,
  verbose = false,
  total = findings.length,
): string[][] => {
  const shown = verbose ? findings : findings.slice(0, FINDINGS_SHOWN);
  const more = total - shown.length;
  const hint = verbose
    ? ''
    : ` (--verbose: ${total > findings.length ? `the first ${findings.length}` : 'all of them'})`;
  return [
    ...shown.map(({ text, why, quotes = [] }) => {
      const places = quotes.map(({ file, line }) => style.text(`${file}:${line}`));
      const width = Math.max(0, ...places.map(widthOf));
      const lines = quotes.map(
        (quote, index) =>
          `     ${padTo(places[index] ?? '', width)}  ${style.dim(style.text(quote.text.replaceAll('\t', '  ')))}`,
      );
      return [
        ...linesWithSign(
          `${text}${why === undefined ? '' : ` It does not count: ${why}.`}`,
          sign,
          style,
        ),
        ...lines,
      ];
    }),
    ...(more > 0 ? [[`${INDENT}and ${plural(more, 'more', 'more')}${hint}`]] : []),
  ];
};

const passLines = ({ outcome, checks }: RunResult, style: Style): string[] => {
  const [first = '', ...rest] = outcome;
  return [
    ...linesWithSign(first, style.green(style.pass), style),
    ...rest.flatMap((sentence) => wrap(style.text(sentence), style.width, INDENT)),
    // Without `--once-per`, mutual exclusion is the only check.
    ...(checks.length === 1
      ? [`${INDENT}To find a job that ran twice without an overlap: --once-per 1d`]
      : []),
    `${INDENT}To see what can happen, break things on purpose: ${style.page('start/test-a-lock.md')}`,
  ];
};
