/** Parses a line of MONITOR, such as `1700000000.123456 [0 127.0.0.1:50412] "SET" "orders" "c1"`. */
import { textOf } from '../../../../history/encoding.ts';
import type { Millis } from '../../../../model/time.ts';

export interface MonitorLine {
  /** The server's wall clock. */
  readonly at: Millis;
  readonly db: string;
  /** `lua` for a command of a script. */
  readonly client: string;
  readonly words: readonly string[];
}

const HEAD = /^(\d+\.\d+) \[(\d+) (\S+)\] /;
const WORD = /"([^"\\]*(?:\\.[^"\\]*)*)"/g;
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', a: '\x07', b: '\b' };

const unescaped = (word: string): string => {
  if (!word.includes('\\')) return word;
  const bytes = word.replace(/\\(?:x([\da-f]{2})|(.))/g, (_, hex: string | undefined, letter: string) =>
    hex === undefined ? (ESCAPES[letter] ?? letter) : String.fromCharCode(Number.parseInt(hex, 16)),
  );
  return textOf(Buffer.from(bytes, 'latin1'));
};

export const parseMonitorLine = (text: string): MonitorLine | undefined => {
  const [, seconds, db, client] = HEAD.exec(text) ?? [];
  if (db === undefined || client === undefined) return undefined;
  return { at: Number(seconds) * 1_000, db, client, words: [...text.matchAll(WORD)].map(([, word = '']) => unescaped(word)) };
};
