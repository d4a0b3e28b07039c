/** Wraps text to a width and indents each line. A number stays with its unit. */
import { headOf, widthOf } from './columns.ts';

const WORD = /\d[\d.]* (?:ms|s|%)(?![\w])\S*|\S+/g;

export const wrap = (text: string, width: number, indent: string): string[] => {
  const room = Math.max(1, width - widthOf(indent));
  const lines: string[] = [];
  let line = '';
  for (const word of (text.match(WORD) ?? []).flatMap((each) => pieces(each, room))) {
    if (line !== '' && widthOf(line) + 1 + widthOf(word) > room) {
      lines.push(indent + line);
      line = word;
    } else {
      line = line === '' ? word : `${line} ${word}`;
    }
  }
  return line === '' ? lines : [...lines, indent + line];
};

const BELOW = ' '.repeat(6);

/** Wraps lines of a name and a sentence: the sentence continues below its own beginning. */
export const wrapUnderColumns = (text: string, width: number): string =>
  text
    .split('\n')
    .flatMap((line) => {
      const start = /^ *(?:\d+\. |\S(?:.*?\S)?? {2,})?/.exec(line)?.[0].length ?? 0;
      // A single word is a URL, and stays whole, so that it can be copied.
      if (widthOf(line) <= width || !line.trim().includes(' ')) return [line];
      // After a long name, the sentence stands below.
      if (start > width / 2) {
        return [line.slice(0, start).trimEnd(), ...wrap(line.slice(start), width, BELOW)];
      }
      const [first = '', ...more] = wrap(line.slice(start), width, ' '.repeat(start));
      return [line.slice(0, start) + first.slice(start), ...more];
    })
    .join('\n');

/** A longer word is cut off. Its rest is in result.json. */
const LINES_SHOWN = 6;

/** Breaks a word that is longer than a line. */
const pieces = (word: string, room: number): string[] => {
  const cut: string[] = [];
  let rest = word;
  while (widthOf(rest) > room) {
    if (cut.length === LINES_SHOWN) return [...cut, '...'];
    const head = headOf(rest, room) || ([...rest][0] ?? '');
    cut.push(head);
    rest = rest.slice(head.length);
  }
  return rest === '' ? cut : [...cut, rest];
};
