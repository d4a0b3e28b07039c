/** Draws what to change in a client or a lock. */

import type { RunResult } from '../../model/verdict.ts';
import { type AdviceParagraph, unwrappedLinesOf } from '../outcome/advice-paragraph.ts';
import { adviceParagraphsOf } from '../outcome/client-advice-in-words.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';

/** The settings are never wrapped, so that they can be copied. Keepalives stand apart. */
export const drawAdvice = (advice: readonly AdviceParagraph[], style: Style): string[] => {
  const paragraph = (text = ''): string[] => wrap(style.text(text), style.width, '   ');
  return advice.flatMap((one, at) => [
    ...(at > 0 && one.rank !== advice[at - 1]?.rank ? [''] : []),
    ...paragraph(one.text),
    ...unwrappedLinesOf(one).map((line) => `       ${style.bold(style.text(line))}`.trimEnd()),
    ...paragraph(one.settings?.note),
  ]);
};

export const drawClientAdvice = (runs: readonly RunResult[], style: Style): string[] =>
  drawAdvice(adviceParagraphsOf(runs), style);
