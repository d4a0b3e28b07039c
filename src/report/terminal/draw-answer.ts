/**
 * Renders the answer for a lock or an application of the user's own: the headline, the tables of
 * what was tried, the numbered problems, what was not tested, and what to do next.
 */

import { EXIT } from '../../model/errors.ts';
import { plural } from '../../model/phrases.ts';
import { isOnlyFailovers } from '../../model/question.ts';
import type { Answer } from '../answer/answer.ts';
import { libraryAdviceOn } from '../answer/library-advice.ts';
import { acceptOffer } from '../answer/problem-in-words.ts';
import { ADVICE_TITLE } from '../outcome/client-advice-in-words.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';
import { drawAdvice } from './draw-advice.ts';
import { type Detail, drawProblems, drawWholeProblem, USUAL_DETAIL } from './draw-problems.ts';
import { drawRecoveries } from './draw-recovery.ts';
import { drawFailoverTable, drawSituationTable } from './draw-tables.ts';
import { offerLines } from './offer.ts';

/** A longer answer repeats its headline at the end, where a terminal still shows it. */
const LINES_ON_SCREEN = { usually: 30, ofFailovers: 35 };

type Sections = readonly (readonly string[])[];

/** Puts an empty line between the sections of a report, and leaves out those without lines. */
export const joinedSections = (sections: Sections): string =>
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
const belowTables = (answer: Answer, isVerbose: boolean, style: Style): Sections => {
  const { problems, method, results } = answer;
  return [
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
};

/** The notes, and the reasons for what was not tested, are left to `report`. */
const belowFailovers = (answer: Answer, detail: Detail, style: Style): Sections => {
  const problems = answer.problems.filter(({ state }) => state !== 'note');
  const noteCount = answer.problems.length - problems.length;
  const notes = noteCount > 0 ? `${plural(noteCount, 'note')}, and all` : 'All';
  const limits = answer.gaps.flatMap(({ text, isUsual, isAside }) =>
    isUsual || isAside ? [] : text.replace(/ \(.*\)$/s, ''),
  );
  return [
    drawProblems(problems, style, detail),
    detail.proofs > 0 ? libraryLines(answer, style) : [],
    [
      ...versionLines(answer, style),
      ...(limits.length > 0 ? paragraph(`Not tested: ${limits.join('; ')}.`, style) : []),
      ...offerLines(`${notes} that was not tested:`, 'npx redlock-chaos report --verbose', style),
      ...nextSteps({ ...answer, problems }, false, style),
    ],
  ];
};

/** The answer about the failovers of a service takes the first of these that fits the screen. */
const DETAILS = [USUAL_DETAIL, ...[3, 2, 1].map((lines) => ({ proofs: 0, linesOfEffects: lines }))];

export const renderAnswer = (answer: Answer, isVerbose: boolean, style: Style): string => {
  const headline = headlineLines(answer, style);
  const head = [headline, drawSituationTable(answer, style), drawFailoverTable(answer, style)];
  const isOfFailovers =
    isOnlyFailovers(answer.results.test?.only) && answer.topics.some(({ name }) => name === 'lock');
  const choices =
    isOfFailovers && !isVerbose
      ? DETAILS.map((detail) => belowFailovers(answer, detail, style))
      : [belowTables(answer, isVerbose, style)];
  const room = LINES_ON_SCREEN[isOfFailovers ? 'ofFailovers' : 'usually'];
  const fitting = choices
    .map((rest) => joinedSections([...head, ...rest]))
    .find((text) => text.trim().split('\n').length <= room);
  return fitting ?? joinedSections([...head, ...(choices.at(-1) ?? []), headline]);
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
