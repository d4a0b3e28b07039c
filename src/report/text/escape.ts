/**
 * Escapes text that comes from users or servers, such as names and keys, before a report prints it.
 * Otherwise such text could control the terminal, or issue commands in the log of a CI job.
 */

/**
 * Controls, format characters (bidi, zero-width, tags), lone surrogates, private use, separators,
 * variation selectors.
 */
const UNSAFE = /[\p{C}\p{Zl}\p{Zp}\p{Variation_Selector}]/gu;
const NOT_ASCII = /[^\n\x20-\x7e]/gu;

/** ASCII for the special characters that our own texts use. */
const ASCII_FALLBACKS: Readonly<Record<string, string>> = {
  '×': 'x',
  '→': '->',
  '–': '-',
  '—': '-',
  '…': '...',
  '‘': "'",
  '’': "'",
  '“': '"',
  '”': '"',
};

const escapeSequenceOf = (character: string): string => {
  const code = character.codePointAt(0) ?? 0;
  return code < 0x100 ? `\\x${code.toString(16).padStart(2, '0')}` : `\\u{${code.toString(16)}}`;
};

/**
 * Commands in the log of a CI job: `::error::` at the beginning of a line, and `##[error]`.
 * Wrapping can move any word to the beginning of a line.
 */
const CI_COMMAND = /(?<=^|\s):(?=:)|(?<=#)#(?=\[)/g;

/** Makes control characters visible: an escape becomes `\x1b`. */
export const escapeControls = (text: string): string => text.replace(UNSAFE, escapeSequenceOf);

/** Also escapes commands in the log of a CI job. */
export const escapeText = (text: string): string =>
  escapeControls(text).replace(CI_COMMAND, escapeSequenceOf);

/** For a terminal that shows nothing but ASCII. */
export const escapeToAscii = (text: string): string =>
  escapeText(text).replace(
    NOT_ASCII,
    (character) => ASCII_FALLBACKS[character] ?? escapeSequenceOf(character),
  );
