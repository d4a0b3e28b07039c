/** Draws the "What if" table in the terminal. */

import type { Answer } from '../scorecard/answer.ts';
import type { AnswerPart } from '../scorecard/answer-parts.ts';
import type { ScoredRun } from '../scorecard/scored-run.ts';
import { padTo, widest, widthOf } from '../text/columns.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';

/** On a narrower terminal, an answer stands below its question. */
const MIN_WIDTH_FOR_COLUMNS = 76;

const signOf = ({ colour }: AnswerRow, style: Style): string =>
  ({ red: style.fail, yellow: '!', green: style.pass, grey: style.aside })[colour];

type AnswerRow = Pick<Answer, 'question' | 'label' | 'colour' | 'parts'>;

const INDENT_BELOW = ' '.repeat(5);
/** A longer question gets lines of its own, and does not widen the column of the others. */
const MAX_QUESTION_WIDTH = 48;

interface TableOptions {
  readonly title?: string;
  /** A remark to put after the name of a run. */
  readonly noteOn?: (run: ScoredRun) => string;
}

export const drawAnswers = (
  table: readonly AnswerRow[],
  style: Style,
  { title = 'What if', noteOn = () => '' }: TableOptions = {},
): string[] => {
  if (table.length === 0) return [];
  const isInColumn = (question: string): boolean =>
    style.width >= MIN_WIDTH_FOR_COLUMNS && widthOf(question) <= MAX_QUESTION_WIDTH;
  const questionWidth = widest(
    table.map(({ question }) => style.text(question)).filter(isInColumn),
  );
  const inWords = (part: AnswerPart): string =>
    typeof part === 'string' ? part : `${part.name}${part.run ? noteOn(part.run) : ''}`;
  const rowLines = (row: AnswerRow): string[] => {
    const { label, parts, colour } = row;
    const question = style.text(row.question);
    const effect = style.text(parts.map(inWords).join(''));
    const paint = colour === 'grey' ? style.bold : style[colour];
    const wrapAnswer = (indent: string): string[] =>
      wrap(`${label}: ${effect}`, style.width, indent).map((line, at) =>
        at === 0 ? line.replace(label, paint(label)) : line,
      );
    const sign = ` ${paint(signOf(row, style))} `;
    if (!isInColumn(question)) {
      const [first = '', ...more] = wrap(question, style.width, '   ');
      return [sign + first.trimStart(), ...more, ...wrapAnswer(INDENT_BELOW)];
    }
    const start = `${sign}${padTo(question, questionWidth)}  `;
    const [first = '', ...more] = wrapAnswer(' '.repeat(3 + questionWidth + 2));
    // A long answer takes fewer lines below its question than in the narrow column.
    const linesBelow = wrap(effect, style.width, INDENT_BELOW);
    return linesBelow.length < more.length
      ? [`${start}${paint(label)}:`, ...linesBelow]
      : [start + first.trimStart(), ...more];
  };
  return [...wrap(style.text(title), style.width, ' ').map(style.bold), ...table.flatMap(rowLines)];
};
