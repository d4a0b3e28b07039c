/** Draws the numbered problems in a few lines each, and one of them in full for `report 1`. */

import { FINDING_ID } from '../../model/occurrence.ts';
import { plural } from '../../model/phrases.ts';
import type { DecidedProblem } from '../answer/problem.ts';
import { effectsOf, labelOf } from '../answer/problem-in-words.ts';
import { ADVICE_TITLE } from '../outcome/client-advice-in-words.ts';
import { orderInWords } from '../outcome/difference-in-words.ts';
import { legendOf } from '../outcome/proof-in-words.ts';
import { padTo } from '../text/columns.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';
import { drawDifference } from './difference.ts';
import { drawAdvice } from './draw-advice.ts';
import { drawRecoveries } from './draw-recovery.ts';
import { markOf } from './draw-tables.ts';
import { offerLines } from './offer.ts';
import { drawProof } from './proof.ts';
import { drawShortDifference, drawShortProof } from './short-proof.ts';

const INDENT = ' '.repeat(6);
const MOST_NOTES = 4;

export interface Detail {
  /** How many bugs keep a short proof. */
  readonly proofs: number;
  /** The first effect is always shown. Further ones must fit into this many lines. */
  readonly linesOfEffects: number;
}

export const USUAL_DETAIL: Detail = { proofs: 3, linesOfEffects: 3 };

const indented = (text: string, style: Style): string[] =>
  wrap(style.text(text), style.width, INDENT);

/** @param label it follows the title in parentheses, unless it is empty */
const titleLines = (problem: DecidedProblem, label: string, style: Style): string[] => {
  const { state, number, title } = problem;
  const paint = state === 'note' || state === 'accepted' ? (line: string) => line : style.bold;
  const text = style.text(label ? `${title} (${label})` : title);
  const [first = '', ...more] = wrap(text, style.width - INDENT.length, '');
  const start = ` ${markOf(state, style)} ${padTo(number > 0 ? String(number) : '', 2)} `;
  return [start + paint(first), ...more.map((line) => INDENT + paint(line))];
};

/** `--ignore` and `--recheck` take the id of a bug or a finding, so a short answer names those. */
const shortLabelOf = (problem: DecidedProblem): string =>
  problem.name === problem.id || FINDING_ID.test(problem.id) ? labelOf(problem) : '';

const shortEffects = (problem: DecidedProblem, room: number, style: Style): string[] => {
  const [lines = [], ...others] = effectsOf(problem).map((text) => indented(text, style));
  const most = problem.state === 'accepted' ? 0 : room;
  for (const next of others) {
    if (lines.length + next.length <= most) lines.push(...next);
  }
  return lines;
};

const shortProofLines = ({ proof, title, advice }: DecidedProblem, style: Style): string[] => {
  const narrower = { ...style, width: style.width - 1 };
  const [remedy] = advice;
  return [
    ...(proof?.difference ? [...drawShortDifference(proof.difference, title, narrower), ''] : []),
    ...(proof ? drawShortProof(proof, narrower) : []),
  ]
    .map((line) => ` ${line}`.trimEnd())
    .concat(remedy && !remedy.settings ? indented(`To fix: ${remedy.text}`, style) : []);
};

/** Explains the marks of all short proofs at once. */
const legendLines = (proved: readonly DecidedProblem[], style: Style): string[] => {
  const proof = proved.flatMap((problem) => problem.proof?.proof ?? []);
  const rows = proved.flatMap((problem) => problem.proof?.difference?.rows ?? []);
  const sentences = [
    ...(proof.some(({ actor }) => actor === 'c1')
      ? ['c1 and c2 are instances of your program.']
      : []),
    ...legendOf({ proof }),
    // Without an order, this gives only the note on hidden values.
    ...orderInWords({ rows, order: [], ignorable: [] }),
  ];
  return wrap(sentences.join(' '), style.width, ' ').map(style.dim);
};

/** The first bugs keep a short proof, and the last notes are only counted. */
export const drawProblems = (
  problems: readonly DecidedProblem[],
  style: Style,
  { proofs, linesOfEffects } = USUAL_DETAIL,
): string[] => {
  const proved = problems
    .filter(
      ({ state, cause, proof }) => state === 'fails' && cause === 'bug' && proof?.proof.length,
    )
    .slice(0, proofs);
  const rest = problems.filter(({ state }) => state === 'note').slice(MOST_NOTES);
  const ends = [...new Set([rest[0]?.number, rest.at(-1)?.number])].join(' to ');
  return [
    ...problems
      .filter((problem) => !rest.includes(problem))
      .flatMap((problem) => [
        ...titleLines(problem, shortLabelOf(problem), style),
        ...shortEffects(problem, linesOfEffects, style),
        ...(proved.includes(problem) ? shortProofLines(problem, style) : []),
      ]),
    ...(rest.length > 0
      ? [` ${markOf('note', style)}    ${plural(rest.length, 'further note')}: ${ends}`]
      : []),
    ...legendLines(proved, style),
  ];
};

/**
 * Returns the lines of each paragraph.
 * @param hasDrawing whether it draws the work of the instances in its first failover
 */
export const drawWholeProblem = (
  problem: DecidedProblem,
  hasDrawing: boolean,
  style: Style,
): string[][] => {
  const { seen, proof, advice, offers, runs } = problem;
  const titled = (title: string, lines: readonly string[]): string[] =>
    lines.length > 0 ? [` ${style.bold(title)}`, ...lines] : [];
  return [
    [
      ...titleLines(problem, labelOf(problem), style),
      ...effectsOf(problem).flatMap((text) => indented(text, style)),
    ],
    titled(
      'What the test has seen',
      seen.flatMap((text) => wrap(style.text(text), style.width, '   ')),
    ),
    titled('The proof', [
      ...(proof?.difference ? [...drawDifference(proof.difference, style), ''] : []),
      ...(proof?.proof.length ? drawProof(proof, style, '   ') : []),
    ]),
    hasDrawing ? drawRecoveries(runs.slice(0, 1), style) : [],
    titled(ADVICE_TITLE, drawAdvice(advice, style)),
    offers.flatMap(([purpose, command]) => offerLines(purpose, command, style)),
  ];
};
