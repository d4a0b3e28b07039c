/** Draws a mistake in the report of a single run, with its title, its proof and its advice. */

import type { Mistake } from '../../judge/verdict/mistakes.ts';
import { IGNORE_OFFER, ignoreOptionOf } from '../outcome/difference-in-words.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';
import { drawDifference } from './difference.ts';
import { offerLines } from './offer.ts';
import { drawProof } from './proof.ts';

const heading = ({ kind, title }: Mistake, style: Style): string[] => {
  const [first = '', ...more] = wrap(style.text(title), style.width - 3, '').map(style.bold);
  const sign = kind === 'precaution' ? style.yellow(style.fail) : style.red(style.fail);
  return [` ${sign} ${first}`, ...more.map((line) => `   ${line}`)];
};

export const drawMistake = (mistake: Mistake, style: Style): string[] => {
  const { breach, evidence, advice } = mistake;
  const ignoreOption = ignoreOptionOf(breach?.difference);
  return [
    ...heading(mistake, style),
    ...(breach?.label
      ? wrap(style.text(`${breach.label.title} (${breach.label.id}).`), style.width, '   ')
      : []),
    // The empty line keeps the columns of the difference apart from those of the proof.
    ...(breach?.difference ? [...drawDifference(breach.difference, style), ''] : []),
    ...(breach ? drawProof(breach, style) : []),
    ...(evidence ? drawProof(evidence, style) : []),
    ...[advice ?? []]
      .flat()
      .flatMap((sentence) =>
        wrap(
          `${mistake.kind === 'precaution' ? 'To be safer' : 'To fix'}: ${style.text(sentence)}`,
          style.width,
          '   ',
        ),
      ),
    ...(ignoreOption === undefined ? [] : offerLines(IGNORE_OFFER, ignoreOption, style, '   ')),
  ];
};
