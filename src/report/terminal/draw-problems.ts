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

/** Ends a line that has lost its rest. */
const cutShort = (line: string, style: Style): string => {
  const ellipsis = style.text(' …');
  return headOf(`${line} `, style.width - ellipsis.length).replace(/ \S*$/, '') + ellipsis;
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
    return [...lines.slice(0, most - 1), cutShort(lines[most - 1] ?? '', style)];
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
  const numbers = `${rest[0]?.number} ${rest.length > 2 ? 'to' : 'and'} ${rest.at(-1)?.number}`;
  return `${plural(rest.length, `further ${noun}`)}: ${numbers}`;
};

/**
 * If the room is short, the least important lines go first. The notes are only counted, and then
 * the problems lose their effects from the last one up. Only then are the last problems counted too.
 * @param room the lines that the problems may take
 */
export const drawProblems = (
  problems: readonly Problem[],
  room: number,
  style: Style,
): string[] => {
  const proved = provedAmong(problems);
  const draw = (listed: number, detailed: number): string[] => {
    const rest = problems.slice(listed);
    return [
      ...problems
        .slice(0, listed)
        .flatMap((problem, index) => [
          ...shortLines(problem, index < detailed ? MOST_LINES : 1, style),
          ...(problem === proved ? shortProofLines(problem, style) : []),
        ]),
      ...(rest.length > 0 ? [` ${markOf('note', style)}    ${restInWords(rest)}`] : []),
    ];
  };
  const grave = problems.findLastIndex(({ level }) => level !== 'note') + 1;
  // To count a single note takes as much room as to show it.
  const fewestListed = problems.length - grave > 1 ? grave : problems.length;
  const candidates = [
    draw(problems.length, problems.length),
    ...countdown(problems.length, grave).map((detailed) => draw(problems.length, detailed)),
    ...countdown(problems.length - 2, fewestListed).map((listed) => draw(listed, grave)),
    ...countdown(grave, 1).map((detailed) => draw(fewestListed, detailed)),
    ...countdown(grave - 2, 1).map((listed) => draw(listed, 1)),
  ];
  return candidates.find(({ length }) => length <= room) ?? candidates.at(-1) ?? [];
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
