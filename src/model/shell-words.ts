/**
 * Joins the arguments of a command into one line that can be pasted into a POSIX shell. An argument
 * with special characters is put in single quotes.
 */

/** An argument that needs no quotes. */
const PLAIN = /^[\w./:=@%+,-]+$/;

export const shellWords = (words: readonly string[]): string =>
  words.map((word) => (PLAIN.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`)).join(' ');
