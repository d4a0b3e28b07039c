/** Draws the "What if" table in the terminal. */

import type { Answer } from '../scorecard/answer.ts';
import type { AnswerPart } from '../scorecard/answer-parts.ts';
import type { ScoredRun } from '../scorecard/scored-run.ts';
import { padTo } from '../text/columns.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';

/** On a narrower terminal, an answer stands below its question. */
const MIN_WIDTH_FOR_COLUMNS = 76;

const signOf = ({ colour }: AnswerRow, style: Style): string =>
  ({ red: style.fail, yellow: '!', green: style.pass, grey: style.aside })[colour];

type AnswerRow = Pick<Answer, 'question' | 'label' | 'colour' | 'parts'>;

/** `noteOn` supplies a remark to put after the name of a run. */
export const drawAnswers = (
  table: readonly AnswerRow[],
  style: Style,
  { title = 'What if', noteOn = (_: ScoredRun): string => '' } = {},
): string[] => {
  if (table.length === 0) return [];
  const questionWidth = Math.max(...table.map(({ question }) => question.length));
  const isStacked = style.width < MIN_WIDTH_FOR_COLUMNS;
  const indent = ' '.repeat(isStacked ? 5 : 3 + questionWidth + 2);
  const inWords = (part: AnswerPart): string =>
    typeof part === 'string' ? part : `${part.name}${part.run ? noteOn(part.run) : ''}`;
  const rows = table.flatMap((answer) => {
    const { question, label, parts, colour } = answer;
    const paint = colour === 'grey' ? style.bold : style[colour];
    const [first = '', ...continuation] = wrap(
      style.text(`${label}: ${parts.map(inWords).join('')}`),
      style.width,
      indent,
    );
    const start = ` ${paint(signOf(answer, style))} `;
    const text = first.trimStart().replace(label, paint(label));
    return [
      ...(isStacked
        ? [start + question, indent + text]
        : [`${start}${padTo(question, questionWidth)}  ${text}`]),
      ...continuation,
    ];
  });
  return [...wrap(style.text(title), style.width, ' ').map(style.bold), ...rows];
};
