/**
 * Draws the last lines of a run's terminal report: any error of the run, the verdict with whether
 * it was expected, and the path of the history.
 */
import { plural } from '../../model/phrases.ts';
import type { RunResult } from '../../model/verdict.ts';
import { colonBefore, colourOf, verdictInWords } from '../outcome/verdict-in-words.ts';
import { widthOf } from '../text/columns.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';

const MARGIN = ' '.repeat(12);

/** `history` is the file's path, in a form that the user can copy. */
export const drawFooter = (result: RunResult, style: Style, history: string): string[] => [
  ...(result.failure === undefined
    ? []
    : wrap(`Failed: ${style.text(result.failure)}`, style.width, '   ')),
  ...(result.lastLines ?? []).map((line) => `     ${style.text(line)}`),
  ...drawVerdict(result, style),
  ...historyLines(result, style, history),
];

export const drawVerdict = (result: RunResult, style: Style): string[] => {
  const { word, remark } = verdictInWords(result);
  const colon = colonBefore(remark);
  const start = `   Verdict  ${style.bold(style[colourOf(result)](word + colon))}`;
  const rest = style.text(remark);
  if (rest === '') return [start];
  const gap = colon === '' ? '  ' : ' ';
  const width = MARGIN.length + widthOf(word + colon + gap + rest);
  return width <= style.width ? [start + gap + rest] : [start, ...wrap(rest, style.width, MARGIN)];
};

/**
 * The path is never wrapped, so that it can be copied. This line may be wider than the terminal.
 */
const historyLines = ({ events }: RunResult, style: Style, history: string): string[] => {
  const path = `   History  ${style.text(history)}`;
  const count = plural(events, 'line');
  return widthOf(path) + 3 + count.length <= style.width
    ? [`${path}   ${style.dim(count)}`]
    : [path, MARGIN + style.dim(count)];
};
