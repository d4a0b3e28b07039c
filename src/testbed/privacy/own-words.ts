/**
 * Tells whether the test itself uses a word. A password such as `postgres` or `request` is also the
 * name of a server or a field, and replacing it would make a history unreadable. The words are
 * looked up in the test's own code, because a list of them would fall behind with each new field.
 */

import { readFileSync } from 'node:fs';
import { codeFiles, composePath } from '../../servers/runtime/package-root.ts';

/** No name of ours looks different, so a random secret is settled without reading a file. */
const NAME = /^(?:[a-z][a-z_ .:-]*\d{0,3}|[\d.]+)$/i;
const MOST_CHARACTERS = 40;

let code: string | undefined;

export const isOwnWord = (word: string): boolean => {
  if (word.length > MOST_CHARACTERS || !NAME.test(word) || /^\d+$/.test(word)) return false;
  code ??= [composePath(), ...codeFiles()].map((file) => readFileSync(file, 'latin1')).join('\n');
  // Servers are numbered when they start, as in `redis-1`.
  return code.includes(word.replace(/-\d$/, ''));
};
