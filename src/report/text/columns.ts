/**
 * Measures text in terminal columns, and pads or cuts it to a width. `length` is not enough for
 * that, because CJK characters and emoji take two columns, and combining marks take none.
 *
 * `string-width` does not fit, because it measures whole graphemes, while the timeline and `headOf`
 * place single code points.
 */

const WIDE =
  /[\u1100-\u115f\u2e80-\u303e\u3041-\u33ff\u3400-\u4dbf\u4e00-\u9fff\ua000-\ua4cf\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe6f\uff00-\uff60\uffe0-\uffe6\u{20000}-\u{3fffd}]|\p{Emoji_Presentation}/u;
const COMBINING = /^[\p{Mn}\p{Me}]$/u;

export const columnsOf = (character: string): 0 | 1 | 2 => {
  if (COMBINING.test(character)) return 0;
  return WIDE.test(character) ? 2 : 1;
};

/** The text must not contain control characters. */
export const widthOf = (text: string): number =>
  [...text].reduce((width, character) => width + columnsOf(character), 0);

/** The width of a column that holds all of these texts. */
export const widest = (texts: readonly string[]): number => Math.max(0, ...texts.map(widthOf));

export const padTo = (text: string, width: number): string =>
  text + ' '.repeat(Math.max(0, width - widthOf(text)));

export const padLeft = (text: string, width: number): string =>
  ' '.repeat(Math.max(0, width - widthOf(text))) + text;

/** Cuts text to `width` columns, and marks the cut with dots. */
export const cutTo = (text: string, width: number): string => {
  if (widthOf(text) <= width) return text;
  const dots = '.'.repeat(Math.min(2, Math.max(0, width)));
  return headOf(text, width - dots.length) + dots;
};

/** The longest beginning of the text that fits into `width` columns. */
export const headOf = (text: string, width: number): string => {
  let head = '';
  let used = 0;
  for (const character of text) {
    used += columnsOf(character);
    if (used > width) break;
    head += character;
  }
  return head;
};
