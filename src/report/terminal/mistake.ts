/** Draws a mistake in the terminal, with its title, its scenarios, its proof and its advice. */

import type { Mistake } from '../../judge/verdict/mistakes.ts';
import type { Breach } from '../../model/duty.ts';
import { IGNORE_OFFER, ignoreOptionOf } from '../outcome/difference-in-words.ts';
import { remedyLabelOf } from '../outcome/mistake-in-words.ts';
import { widthOf } from '../text/columns.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';
import { drawDifference } from './difference.ts';
import { offerLines } from './offer.ts';
import { drawProof } from './proof.ts';

export interface DrawnMistake extends Pick<Mistake, 'kind' | 'title' | 'evidence'> {
  readonly breach?: Breach | undefined;
  /** What happened, which stands above the proof. */
  readonly summary?: string;
  readonly advice: readonly string[];
  readonly scenarios?: readonly string[];
  /** Already formatted lines on what was observed, which go above the advice. */
  readonly seen?: readonly string[];
}

/** The scenarios stand at the right edge, or below if they do not fit. */
const heading = ({ kind, title, scenarios = [] }: DrawnMistake, style: Style): string[] => {
  const sign = kind === 'precaution' ? style.yellow('!') : style.red(style.fail);
  const names = style.text(scenarios.join(', '));
  const [first = '', ...more] = wrap(style.text(title), style.width - 3, '');
  const gap = style.width - 3 - widthOf(first) - widthOf(names);
  const start = ` ${sign} ${style.bold(first)}`;
  if (names !== '' && more.length === 0 && gap >= 3) return [`${start}${' '.repeat(gap)}${names}`];
  return [
    start,
    ...more.map((line) => `   ${style.bold(line)}`),
    ...(names === '' ? [] : wrap(`in ${names}`, style.width, '   ')),
  ];
};

export const drawMistake = (mistake: DrawnMistake, style: Style): string[] => {
  const { breach, evidence, summary, seen = [], advice } = mistake;
  const ignoreOption = ignoreOptionOf(breach?.difference);
  return [
    ...heading(mistake, style),
    ...(breach?.label
      ? wrap(style.text(`${breach.label.title} (${breach.label.id}).`), style.width, '   ')
      : []),
    ...(summary === undefined ? [] : wrap(style.text(summary), style.width, '   ')),
    // The empty line keeps the columns of the difference apart from those of the proof.
    ...(breach?.difference ? [...drawDifference(breach.difference, style), ''] : []),
    ...(breach ? drawProof(breach, style) : []),
    ...seen,
    ...(evidence ? drawProof(evidence, style) : []),
    ...advice.flatMap((sentence) =>
      wrap(`${remedyLabelOf(mistake)}: ${style.text(sentence)}`, style.width, '   '),
    ),
    ...(ignoreOption === undefined ? [] : offerLines(IGNORE_OFFER, ignoreOption, style, '   ')),
  ];
};
