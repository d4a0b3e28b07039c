/**
 * Draws a proof in the terminal. Each query or event gets a line with its time, its parties and its
 * outcome, wrapped to the terminal's width.
 */
import type { Proof } from '../../model/stored/breach.ts';
import { DECIDING_MARK, legendOf, type ProofRow, proofRows } from '../outcome/proof-in-words.ts';
import { widthOf } from '../text/columns.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';

/** If fewer columns than this are left beside a query, a longer outcome goes on the next line. */
const MIN_OUTCOME_WIDTH = 24;

const rowLines = (
  { time, parties, text, outcome, isDeciding }: ProofRow,
  style: Style,
  indent: string,
): string[] => {
  const margin = isDeciding ? `${indent.slice(2)}${style.bold(style.red(DECIDING_MARK))} ` : indent;
  const head = `${margin}${style.dim(time)}  ${parties}  `;
  const textColumn = widthOf(`${indent}${time}  ${parties}  `);
  const outcomeColumn = textColumn + widthOf(text) + 2;
  const wrapAt = (column: number, words: string): string[] =>
    wrap(words, style.width, ' '.repeat(column));
  const fitsBesideText =
    style.width - outcomeColumn >= Math.min(MIN_OUTCOME_WIDTH, widthOf(outcome));
  if (outcome !== '' && fitsBesideText) {
    const [first = '', ...continuation] = wrapAt(outcomeColumn, outcome);
    return [`${head}${text}  ${first.trimStart()}`, ...continuation];
  }
  const [first = '', ...continuation] = wrapAt(textColumn, text);
  return [`${head}${first.trimStart()}`, ...continuation, ...wrapAt(textColumn + 2, outcome)];
};

/** The title and the advice are not included. */
export const drawProof = (shown: Proof, style: Style, indent = '     '): string[] => [
  ...proofRows(shown, style.text).flatMap((row) => rowLines(row, style, indent)),
  ...legendOf(shown).flatMap((legend) => wrap(`(${legend})`, style.width, indent).map(style.dim)),
];
