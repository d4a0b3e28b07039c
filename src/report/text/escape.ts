/**
 * Escapes control characters in text from locks, nodes and scenarios, so that it cannot control the
 * terminal.
 */

/**
 * Controls, format characters (bidi, zero-width, tags), lone surrogates, private use, separators,
 * variation selectors.
 */
const UNSAFE = /[\p{C}\p{Zl}\p{Zp}\p{Variation_Selector}]/gu;
const NOT_ASCII = /[^\n\x20-\x7e]/gu;

/** ASCII for the special characters that our own texts use. */
const PLAIN: Readonly<Record<string, string>> = {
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

const codeOf = (character: string): string => {
  const code = character.codePointAt(0) ?? 0;
  return code < 0x100 ? `\\x${code.toString(16).padStart(2, '0')}` : `\\u{${code.toString(16)}}`;
};

/**
 * Commands in the log of a CI job: `::error::` at the beginning of a line, and `##[error]`.
 * Wrapping can move any word to the beginning of a line.
 */
const COMMAND = /(?<=^|\s):(?=:)|(?<=#)#(?=\[)/g;

/** Makes control characters visible: an escape becomes `\x1b`. */
export const escapeControls = (text: string): string => text.replace(UNSAFE, codeOf);

/** Also escapes commands in the log of a CI job. */
export const escapeText = (text: string): string => escapeControls(text).replace(COMMAND, codeOf);

/** For a terminal that shows nothing but ASCII. */
export const escapeToAscii = (text: string): string =>
  escapeText(text).replace(NOT_ASCII, (character) => PLAIN[character] ?? codeOf(character));
