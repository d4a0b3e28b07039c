/** Draws a suggestion that ends in a command or an option for the user to type. */
import { widthOf } from '../text/columns.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';

/** `toType` is never wrapped, so that it can be copied. */
export const offerLines = (text: string, toType: string, style: Style, indent = ' '): string[] => {
  const shown = style.text(toType);
  return widthOf(`${indent}${text} ${shown}`) <= style.width
    ? [`${indent}${text} ${style.bold(shown)}`]
    : [...wrap(text, style.width, indent), `${indent}  ${style.bold(shown)}`];
};
