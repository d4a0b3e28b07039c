/**
 * Lists the texts by which a secret can show: the value, the secrets within it, and each of those
 * as programs escape it. A stored label has a position in this list, and a replay turns that back
 * into the text. So the order must stay as it is.
 */

import { unescape as percentDecoded } from 'node:querystring';
import { tokensIn } from './key-tokens.ts';

const PARTS = [
  // The password of a URL, or of a data source name of Go.
  /(?:^|\/\/)[^\s:/@]*:(?!\/\/)((?:(?!:\/\/)\S)+)@/g,
  // A field of a query, of a connection string, or of JSON.
  /(?:pass(?:word|wd)?|pwd|secret|token|key)"?\s*(?:=|(?<="):)\s*["']?([^\s&;,"']+)/gi,
  /^(?:Bearer|Basic|Token) (\S+)/gi,
];

export const partsOf = (value: string): string[] => [
  value.trim(),
  ...PARTS.flatMap((pattern) => [...value.matchAll(pattern)]).flatMap(([, part = '']) => [
    part,
    percentDecoded(part),
  ]),
  ...(isAddress(value) ? tokensIn(value) : []),
  ...value.split('\n').map((line) => line.trim()),
];

export const isAddress = (text: string): boolean => /:\/\/|@tcp\(/.test(text);

const hexOf = (character: string, digits: number): string =>
  character.charCodeAt(0).toString(16).padStart(digits, '0');

/** One character for each byte, which is how logs are read and how Node reads headers. */
const asBytes = (text: string): string => Buffer.from(text).toString('latin1');
const inJson = (text: string): string => JSON.stringify(text).slice(1, -1);
const inPython = (text: string): string => text.replaceAll(/['\\]/g, '\\$&');
const inAsciiJson = (text: string): string =>
  inJson(text).replaceAll(/[^ -~]/g, (character) => `\\u${hexOf(character, 4)}`);
const percentEncoded = (text: string, unsafe = /[^\w.~-]/g): string =>
  asBytes(text).replaceAll(unsafe, (byte) => `%${hexOf(byte, 2).toUpperCase()}`);

/** The characters of Base64 that depend only on the text, if `before` other bytes precede it. */
const inBase64 = (text: string, before: number): string => {
  const bytes = Buffer.from(' '.repeat(before) + text);
  return bytes
    .toString('base64')
    .slice(Math.ceil((before * 4) / 3), Math.floor((bytes.length * 4) / 3));
};

const ESCAPES: readonly ((text: string) => string)[] = [
  (text) => text,
  (text) => text.toLowerCase(), // as the names of ignored data are
  (text) => text.toUpperCase(),
  asBytes,
  inJson,
  (text) => asBytes(inJson(text)),
  (text) => inJson(inJson(text)),
  inAsciiJson,
  (text) => inAsciiJson(text).replaceAll('/', '\\/'), // PHP
  (text) => inJson(text).replaceAll(/[<>&]/g, (sign) => `\\u${hexOf(sign, 4)}`), // Go and Rails
  (text) => percentEncoded(text),
  (text) => percentEncoded(text).replaceAll('%20', '+'),
  (text) => percentEncoded(text).replaceAll(/%../g, (code) => code.toLowerCase()),
  (text) => percentEncoded(text, /[^\w.~/-]/g), // Python's quote
  (text) => percentEncoded(text, /[^\w.~!*'()-]/g), // encodeURIComponent
  (text) => percentEncoded(text, /[^!-~]|["<>`{}]/g), // the path of a URL
  (text) => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;'),
  (text) => inBase64(text, 0),
  (text) => inBase64(text, 1),
  (text) => inBase64(text, 2),
  inPython,
  (text) => asBytes(inPython(text)),
  // The name of a trial. Other characters stay, or a secret of them would shrink to a dash.
  (text) => text.toLowerCase().replaceAll(/[_.:]/g, '-'),
];

export interface Spelling {
  /** The value, or the secret within it, that `text` spells. */
  readonly part: string;
  readonly text: string;
}

export const spellingsOf = (value: string): Spelling[] =>
  [...new Set(partsOf(value))].flatMap((part) =>
    ESCAPES.map((escaped) => ({ part, text: escaped(part) })),
  );
