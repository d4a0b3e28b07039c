/**
 * Wraps text to the width of the terminal, and indents each line. Unlike `wrap-ansi`, it keeps a
 * number with its unit, and cuts off a very long word.
 */
import { headOf, widthOf } from './columns.ts';

/**
 * A word, which stays on one line if it fits. A number with its unit, such as `1.5 s`, counts as
 * one.
 */
const WORD = /\d[\d.]* (?:ms|s|%)(?![\w])\S*|\S+/g;

export const wrap = (text: string, width: number, indent: string): string[] => {
  const room = Math.max(1, width - widthOf(indent));
  const lines: string[] = [];
  let line = '';
  for (const word of (text.match(WORD) ?? []).flatMap((whole) => breakLongWord(whole, room))) {
    if (line !== '' && widthOf(line) + 1 + widthOf(word) > room) {
      lines.push(indent + line);
      line = word;
    } else {
      line = line === '' ? word : `${line} ${word}`;
    }
  }
  return line === '' ? lines : [...lines, indent + line];
};

const INDENT_BELOW_NAME = ' '.repeat(6);

/**
 * Wraps a text whose lines have two columns: a name or a number, and a sentence. A sentence that is
 * too long continues in its own column.
 */
export const wrapUnderColumns = (text: string, width: number): string =>
  text
    .split('\n')
    .flatMap((line) => {
      // The column where the sentence begins: after the indent, and after a number (`1. `) or a
      // name that two spaces follow.
      const start = /^ *(?:\d+\. |\S(?:.*?\S)?? {2,})?/.exec(line)?.[0].length ?? 0;
      // A line of a single word, such as a URL, stays whole so that it can be copied.
      if (widthOf(line) <= width || !line.trim().includes(' ')) return [line];
      // After a long name, the sentence stands below.
      if (start > width / 2) {
        return [
          line.slice(0, start).trimEnd(),
          ...wrap(line.slice(start), width, INDENT_BELOW_NAME),
        ];
      }
      const [first = '', ...more] = wrap(line.slice(start), width, ' '.repeat(start));
      return [line.slice(0, start) + first.slice(start), ...more];
    })
    .join('\n');

/** A word that would fill more lines than this is cut off. result.json has all of it. */
const MAX_LINES_PER_WORD = 6;

const breakLongWord = (word: string, room: number): string[] => {
  const fragments: string[] = [];
  let rest = word;
  while (widthOf(rest) > room) {
    if (fragments.length === MAX_LINES_PER_WORD) return [...fragments, '...'];
    const head = headOf(rest, room) || ([...rest][0] ?? '');
    fragments.push(head);
    rest = rest.slice(head.length);
  }
  return rest === '' ? fragments : [...fragments, rest];
};
