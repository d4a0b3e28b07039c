/** Draws the numbered problems in a few lines each, and one of them in full for `report 1`. */

import { plural } from '../../model/phrases.ts';
import { ADVICE_TITLE } from '../outcome/client-advice-in-words.ts';
import { type Explanation, type Problem, proofOf } from '../problems/problem.ts';
import {
  CHECK_IN_WORDS,
  checksOf,
  replayOf,
  sightingsInWords,
} from '../problems/problem-in-words.ts';
import { headOf, padTo } from '../text/columns.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';
import { markOf } from './draw-failover-table.ts';
import { drawRecoveries } from './draw-recovery.ts';
import { drawFinding } from './findings.ts';
import { drawGroup } from './group.ts';
import { drawProof } from './proof.ts';
import { drawAdvice } from './recovery-sections.ts';
import { joinedSections } from './sections.ts';
import { drawShortDifference, drawShortProof } from './short-proof.ts';

const MOST_LINES = 3;
const INDENT = ' '.repeat(6);

const titleLines = ({ level, number, title }: Problem, style: Style): string[] => {
  const paint = level === 'note' ? (line: string) => line : style.bold;
  const [first = '', ...more] = wrap(style.text(title), style.width - INDENT.length, '').map(paint);
  const start = ` ${markOf(level, style)} ${padTo(String(number), 2)} `;
  return [start + first, ...more.map((line) => INDENT + line)];
};

/** Joins the last lines of a text into one, which ends where the room does. */
const cutShort = (lines: readonly string[], style: Style): string => {
  const ellipsis = style.text('…');
  const text = INDENT + lines.map((line) => line.trim()).join(' ');
  return headOf(text, style.width - ellipsis.length) + ellipsis;
};

/** An effect after the first is shown only if all of it fits. */
const shortLines = (problem: Problem, most: number, style: Style): string[] => {
  const title = titleLines(problem, style);
  const [first = [], ...others] = problem.effects.map((text) =>
    wrap(style.text(text), style.width, INDENT),
  );
  if (title.length >= most) return title.slice(0, MOST_LINES);
  const lines = [...title, ...first];
  if (lines.length > most) {
    return [...lines.slice(0, most - 1), cutShort(lines.slice(most - 1), style)];
  }
  for (const next of others) {
    if (lines.length + next.length <= most) lines.push(...next);
  }
  return lines;
};

const shortProofLines = (problem: Problem, style: Style): string[] => {
  const proof = proofOf(problem);
  if (!proof) return [];
  const { details } = problem;
  const finding = details.kind === 'finding' ? details.finding : undefined;
  const difference = finding?.breach.difference;
  const narrower = { ...style, width: style.width - 1 };
  return [
    ...(finding && difference ? drawShortDifference(difference, finding.title, narrower) : []),
    ...drawShortProof(proof, narrower),
  ].map((line) => ` ${line}`);
};

/** Only the first bug keeps its proof in the answer. */
export const provedAmong = (problems: readonly Problem[]): Problem | undefined =>
  problems.find((problem) => problem.level === 'failure' && proofOf(problem)?.proof.length);

const restInWords = (rest: readonly Problem[]): string => {
  const noun = rest.every(({ level }) => level === 'note') ? 'note' : 'problem';
  const ends = new Set([rest[0]?.number, rest.at(-1)?.number]);
  return `${plural(rest.length, `further ${noun}`)}: ${[...ends].join(rest.length > 2 ? ' to ' : ' and ')}`;
};

const countOfGrave = (problems: readonly Problem[]): number =>
  problems.findLastIndex(({ level }) => level !== 'note') + 1;

/** @param linesOf how many lines the problem at this index may take, or 0 if it is only counted */
const drawWith = (
  problems: readonly Problem[],
  linesOf: (index: number) => number,
  style: Style,
): string[] => {
  const proved = provedAmong(problems);
  const rest = problems.filter((_, index) => linesOf(index) === 0);
  const listed = problems.filter((problem) => !rest.includes(problem));
  return [
    ...listed.flatMap((problem, index) => [
      ...shortLines(problem, linesOf(index), style),
      ...(problem === proved ? shortProofLines(problem, style) : []),
    ]),
    ...(rest.length > 0 ? [` ${markOf('note', style)}    ${restInWords(rest)}`] : []),
  ];
};

/** The room in which each problem still says what has stopped, while the notes are only counted. */
export const roomNeededBy = (problems: readonly Problem[], style: Style): number =>
  drawWith(problems, (index) => (index < countOfGrave(problems) ? 2 : 0), style).length;

/**
 * If the room is short, the least important lines go first. The notes are cut to their titles, and
 * then only counted. After that, the problems lose one line at a time, from the last one up.
 * @param room the lines that the problems may take
 */
export const drawProblems = (
  problems: readonly Problem[],
  room: number,
  style: Style,
): string[] => {
  const grave = countOfGrave(problems);
  const notes = countdown(problems.length - 1, grave);
  const cuts = [
    ...[1, 0].flatMap((lines) => notes.map((index) => ({ index, lines }))),
    ...[2, 1].flatMap((lines) => countdown(grave - 1, 0).map((index) => ({ index, lines }))),
    ...countdown(grave - 1, 1).map((index) => ({ index, lines: 0 })),
  ];
  const allowed = problems.map(() => MOST_LINES);
  const draw = (): string[] => drawWith(problems, (index) => allowed[index] ?? 0, style);
  for (const { index, lines } of cuts) {
    if (draw().length <= room) break;
    allowed[index] = lines;
  }
  return draw();
};

const countdown = (from: number, to: number): number[] =>
  Array.from({ length: Math.max(0, from - to + 1) }, (_, step) => from - step);

const explanationSections = (details: Explanation, style: Style): string[][] => {
  const { rows, proof, advice } = details;
  const titled = (title: string, lines: readonly string[]): string[] =>
    lines.length > 0 ? [...wrap(title, style.width, ' ').map(style.bold), ...lines] : [];
  const results = rows.flatMap(({ runs }) => runs.map(({ result }) => result));
  const sightings = sightingsInWords(details).flatMap((text) =>
    wrap(style.text(text), style.width, '   '),
  );
  return [
    titled('What the test has seen', sightings),
    titled('The proof', proof?.proof.length ? drawProof(proof, style, '   ') : []),
    drawRecoveries(results.slice(0, 1), style),
    titled(ADVICE_TITLE, drawAdvice(advice, style)),
    titled(
      CHECK_IN_WORDS,
      checksOf(details).map((command) => `   ${style.text(command)}`),
    ),
  ];
};

const wholeSections = (problem: Problem, style: Style): string[][] => {
  const { details, number, effects } = problem;
  if (details.kind === 'finding')
    return [drawFinding(details.finding, `${number}  `, 'whole', style)];
  if (details.kind === 'entry') {
    const { group, entry } = details;
    const { advice = '' } = group;
    const run = entry.mistake?.shownBy[0] ?? entry.runs[0];
    return [
      drawGroup({ ...group, entries: [entry] }, { verbose: true }, style),
      wrap(style.text(advice), style.width, ' '),
      run ? [` ${style.bold('To check a fix:')}`, `   ${style.text(replayOf(run))}`] : [],
    ];
  }
  return [
    [
      ...titleLines(problem, style),
      ...effects.flatMap((text) => wrap(style.text(text), style.width, INDENT)),
    ],
    ...explanationSections(details, style),
  ];
};

export const renderWholeProblem = (problem: Problem, style: Style): string =>
  `${joinedSections(wholeSections(problem, style))}\n`;
