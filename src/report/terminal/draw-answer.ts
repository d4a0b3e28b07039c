/**
 * Renders the answer for a lock or an application of the user's own: the headline, the tables of
 * what was tried, the numbered problems, what was not tested, and what to do next.
 */

import { EXIT } from '../../model/errors.ts';
import type { Answer } from '../answer/answer.ts';
import { libraryAdviceOn } from '../answer/library-advice.ts';
import { acceptOffer } from '../answer/problem-in-words.ts';
import { ADVICE_TITLE } from '../outcome/client-advice-in-words.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';
import { drawAdvice } from './draw-advice.ts';
import { drawProblems, drawWholeProblem } from './draw-problems.ts';
import { drawRecoveries } from './draw-recovery.ts';
import { drawFailoverTable, drawSituationTable } from './draw-tables.ts';
import { offerLines } from './offer.ts';

/** A longer answer repeats its headline at the end, where a terminal still shows it. */
const LINES_ON_SCREEN = 30;

/** Puts an empty line between the sections of a report, and leaves out those without lines. */
export const joinedSections = (sections: readonly (readonly string[])[]): string =>
  `\n${sections.flatMap((section) => (section.length > 0 ? section.join('\n') : [])).join('\n\n')}\n`;

const paragraph = (text: string, style: Style): string[] =>
  wrap(style.text(text), style.width, ' ');

export const headlineLines = ({ headline, exitCode, problems }: Answer, style: Style): string[] => {
  const isClean = exitCode === EXIT.asExpected && problems.every(({ harm }) => harm === 'none');
  const unlessFailed = isClean ? style.green : style.yellow;
  const paint = problems.some(({ state }) => state === 'fails') ? style.red : unlessFailed;
  return paragraph(`${headline}.`, style).map((line) => style.bold(paint(line)));
};

export const versionLines = ({ versions }: Answer, style: Style): string[] =>
  versions.flatMap((text) => paragraph(text, style)).map(style.dim);

const gapLines = ({ gaps }: Answer, isVerbose: boolean, style: Style): string[] => {
  const shown = gaps.filter(({ isUsual }) => isVerbose || !isUsual);
  const more =
    shown.length < gaps.length ? ' (report --verbose adds what every such test leaves out)' : '';
  const items = shown.flatMap(({ text }) => {
    const [first = '', ...continuation] = wrap(style.text(text), style.width, '   ');
    return [` ${style.aside} ${first.trimStart()}`, ...continuation];
  });
  return gaps.length === 0
    ? []
    : [...paragraph(`Not tested${more}`, style).map(style.bold), ...items];
};

const libraryLines = ({ problems }: Answer, style: Style): string[] => {
  const lines = drawAdvice(libraryAdviceOn(problems), style);
  return lines.length > 0 ? [` ${style.bold(ADVICE_TITLE)}`, ...lines] : [];
};

const nextSteps = (answer: Answer, isVerbose: boolean, style: Style): string[] => {
  const { problems, results, recheck } = answer;
  const [first] = problems;
  const purpose = first?.state === 'fails' ? 'The proof and the fix:' : 'The details:';
  // Those commands keep the numbers of the last whole answer.
  const hasNumbers = !results.isReplay && !recheck;
  return [
    ...(first && hasNumbers && !isVerbose
      ? [[purpose, `npx redlock-chaos report ${first.number}`] as const]
      : []),
    ...acceptOffer(answer),
  ].flatMap(([text, command]) => offerLines(text, command, style));
};

/** `--verbose` has every problem in full, and a drawing of each failover. */
export const renderAnswer = (answer: Answer, isVerbose: boolean, style: Style): string => {
  const { problems, method, results } = answer;
  const sections = [
    headlineLines(answer, style),
    drawSituationTable(answer, style),
    drawFailoverTable(answer, style),
    ...(isVerbose
      ? problems.flatMap((problem) => drawWholeProblem(problem, false, style))
      : [drawProblems(problems, style), libraryLines(answer, style)]),
    isVerbose ? drawRecoveries(results.runs, style) : [],
    isVerbose || answer.recheck || !results.test
      ? method.flatMap((it) => paragraph(it, style))
      : [],
    versionLines(answer, style),
    gapLines(answer, isVerbose, style),
    nextSteps(answer, isVerbose, style),
  ];
  const isLong = joinedSections(sections).trim().split('\n').length > LINES_ON_SCREEN;
  return joinedSections(isLong ? [...sections, headlineLines(answer, style)] : sections);
};

/** What a single run adds to its own report. Empty if that has said all. */
export const renderAfterRun = (answer: Answer, style: Style): string => {
  const { problems, results } = answer;
  // That report has shown the proof of a failure, but not that of a warning.
  const notices = problems.filter(
    ({ runs, proof, cause }) => proof && cause !== 'bug' && runs[0]?.verdict === 'holds',
  );
  const others = problems.filter((problem) => !notices.includes(problem));
  const sections = [
    ...notices.flatMap((problem) => drawWholeProblem(problem, false, style)),
    drawProblems(
      others.map((problem) => ({ ...problem, proof: undefined, advice: [], effects: [] })),
      style,
    ),
    libraryLines(answer, style),
    versionLines(answer, style),
    gapLines(answer, false, style),
    acceptOffer(answer).flatMap(([text, command]) => offerLines(text, command, style)),
    results.isRepeat ? headlineLines(answer, style) : [],
  ];
  return sections.flat().length === 0 ? '' : `${joinedSections(sections).slice(1)}\n`;
};
