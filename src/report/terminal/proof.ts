/** Draws the proof of a breach in the terminal: one line for each request or event. */
import type { Breach } from '../../model/duty.ts';
import { type ProofRow, proofRows } from '../outcome/proof-in-words.ts';
import { widthOf } from '../text/columns.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';

/** With less room beside its request, an outcome stands below it. */
const LEAST_ROOM = 24;

const rowLines = (
  { time, parties, text, outcome }: ProofRow,
  style: Style,
  indent: string,
): string[] => {
  const head = `${indent}${style.dim(time)}  ${parties}  `;
  const textAt = widthOf(`${indent}${time}  ${parties}  `);
  const outcomeAt = textAt + widthOf(text) + 2;
  const wrapAt = (column: number, words: string): string[] =>
    wrap(words, style.width, ' '.repeat(column));
  if (outcome !== '' && style.width - outcomeAt >= Math.min(LEAST_ROOM, widthOf(outcome))) {
    const [first = '', ...more] = wrapAt(outcomeAt, outcome);
    return [`${head}${text}  ${first.trimStart()}`, ...more];
  }
  const [first = '', ...more] = wrapAt(textAt, text);
  return [`${head}${first.trimStart()}`, ...more, ...wrapAt(textAt + 2, outcome)];
};

/** Escaped, and wrapped to the style's width. The title and the advice are not included. */
export const drawProof = (breach: Breach, style: Style, indent = '     '): string[] =>
  proofRows(breach, style.text).flatMap((row) => rowLines(row, style, indent));
