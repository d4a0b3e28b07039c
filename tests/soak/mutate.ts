/** Damages a text as editors, disks and people do. */
import { drawOne } from '../../src/model/random.ts';

const VALUES = [
  'null',
  '-1',
  '0',
  '1.5',
  '1e308',
  '999999999999',
  '"999999999999"',
  'true',
  '""',
  '[]',
  '{}',
  '[[[[]]]]',
  '"../../etc"',
  '"$(reboot)"',
  '"\\u0000"',
  '"\u{1f4a5}"',
  '__proto__',
  'constructor',
  '&a [*a]',
  '!!binary x',
  `"${'x'.repeat(100_000)}"`,
];

type Mutation = (text: string, random: () => number) => string;

const place = (text: string, random: () => number): number => Math.floor(random() * text.length);

/** Replaces one of the places that match. */
const replaceOne = (
  text: string,
  pattern: RegExp,
  random: () => number,
  by: (found: string) => string,
): string => {
  const found = [...text.matchAll(pattern)];
  if (found.length === 0) return text;
  const { 0: word, index } = drawOne(random, found);
  return text.slice(0, index) + by(word) + text.slice(index + word.length);
};

const MUTATIONS: readonly Mutation[] = [
  // another character
  (text, random) => {
    const at = place(text, random);
    return text.slice(0, at) + String.fromCharCode(Math.floor(random() * 256)) + text.slice(at + 1);
  },
  // cut off
  (text, random) => text.slice(0, place(text, random)),
  // a hole
  (text, random) => {
    const at = place(text, random);
    return text.slice(0, at) + text.slice(at + Math.ceil(random() * 200));
  },
  // a line twice
  (text, random) => replaceOne(text, /^.+\n/gm, random, (line) => line + line),
  // a line missing
  (text, random) => replaceOne(text, /^.+\n/gm, random, () => ''),
  // another value
  (text, random) =>
    replaceOne(text, /(?<=: ?)("[^"\n]*"|[\w.-]+)/g, random, () => drawOne(random, VALUES)),
  // another name
  (text, random) =>
    replaceOne(text, /(?<![\w-])[\w-]+(?="?:)/g, random, (name) =>
      drawOne(random, ['', '__proto__', 'x', name.toUpperCase()]),
    ),
];

/** One to three mutations of it. */
export const mutate: Mutation = (text, random) => {
  let result = text;
  for (let left = Math.ceil(random() * 3); left > 0; left -= 1) {
    result = drawOne(random, MUTATIONS)(result, random);
  }
  return result;
};
