/**
 * Measures text in terminal columns, and pads or cuts it to a width. `length` is not enough for
 * that, because CJK characters and emoji take two columns, and combining marks take none.
 */
import stringWidth from 'fast-string-width';

/** The text must not contain control characters. */
export const widthOf = (text: string): number => stringWidth(text);

let segmenter: Intl.Segmenter | undefined;

/** The characters as a reader sees them, such as a letter with its accents, or a whole emoji. */
export const graphemesOf = (text: string): Intl.Segments => {
  // Making one takes several milliseconds, and many commands need none.
  segmenter ??= new Intl.Segmenter();
  return segmenter.segment(text);
};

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
  let used = 0;
  for (const { segment, index } of graphemesOf(text)) {
    used += widthOf(segment);
    if (used > width) return text.slice(0, index);
  }
  return text;
};
