/** Writes a command so that a shell reads the same words. */
const PLAIN = /^[\w./:=@%+,-]+$/;

export const shellWords = (words: readonly string[]): string =>
  words.map((word) => (PLAIN.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`)).join(' ');
