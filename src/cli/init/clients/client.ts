/** Describes a client that `init` has found in a project, such as a Playwright suite. */
import { list } from '../../../model/phrases.ts';
import { withPlaceholders } from '../../../model/placeholder.ts';
import { shellWords } from '../../../model/shell-words.ts';

export interface Client {
  /** Fits into a sentence, such as `the Playwright suite in e2e`. */
  readonly name: string;
  readonly command: string;
  readonly changes: readonly string[];
  /** Further steps that the client may need. Unlike `changes`, they are safe to leave out. */
  readonly advice: readonly string[];
  readonly recordPort?: number | undefined;
}

export const nameIn = (folder: string, name: string): string =>
  folder === '.' ? name : `${name} in ${folder}`;

/**
 * Quotes a path so that it is taken for neither an option nor a placeholder. `{host}` becomes
 * `{''host}`, which the test leaves alone, and from which the shell removes the empty quotes.
 */
export const pathWord = (path: string): string =>
  withPlaceholders(shellWords([path.replace(/^-/, './-')]), (name) => `{''${name}}`);

export const runIn = (folder: string, words: readonly string[]): string =>
  [...(folder === '.' ? [] : ['cd', pathWord(folder), '&&']), ...words].join(' ');

/** The test fills in its placeholders before the shell sees them, so they need no quotes. */
export const addressWord = (text: string): string => {
  const filled = text.replace(/\{(url|listen)\}/g, 'x');
  return shellWords([filled]) === filled ? text : shellWords([text]);
};

const MOST_NAMED = 4;

export const firstFew = (names: readonly string[]): string => {
  const distinct = [...new Set(names)];
  const rest = distinct.length - MOST_NAMED;
  return list([...distinct.slice(0, MOST_NAMED), ...(rest > 0 ? [`${rest} more`] : [])]);
};

/** The first group of each match. */
export const captures = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].flatMap(([, group]) => group ?? []);
