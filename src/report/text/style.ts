/**
 * The `Style` that all terminal reports draw with: the line width, the signs and the colours. It
 * adapts to the terminal, falling back to plain text without colour, and to ASCII without Unicode.
 */
import { type InspectColor, styleText } from 'node:util';
import { escapeText, escapeToAscii } from './escape.ts';

export interface TerminalOptions {
  readonly width: number;
  readonly color: boolean;
  readonly unicode: boolean;
  /** The path of our documentation, from the reader's folder. */
  readonly docs?: string;
}

const DEFAULT_WIDTH = 100;
const MIN_WIDTH = 60;
const MAX_WIDTH = 110;

export interface Style {
  /** The longest line, in columns. */
  readonly width: number;
  readonly hasUnicode: boolean;
  /** The sign for a completed phase of a run. */
  readonly done: string;
  readonly pass: string;
  readonly fail: string;
  /** The sign for an inconclusive result. */
  readonly unsure: string;
  /** The sign for something that was skipped, or had nothing to judge. */
  readonly aside: string;
  /** For information that is neither good nor bad. */
  readonly note: string;
  /** The sign between a scenario and a lock, as in `failover × sentinel`. */
  readonly times: string;
  /** The path of a page of our documentation. */
  page(name: string): string;
  /** Escapes text that is not our own. */
  text(text: string): string;
  bold(text: string): string;
  dim(text: string): string;
  red(text: string): string;
  green(text: string): string;
  yellow(text: string): string;
}

export const styleOf = ({ width, color, unicode, docs = 'docs' }: TerminalOptions): Style => {
  const paint =
    (format: InspectColor) =>
    (text: string): string =>
      color && text !== '' ? styleText(format, text, { validateStream: false }) : text;
  return {
    // A terminal without a size reports 0.
    width: Math.min(MAX_WIDTH, Math.max(MIN_WIDTH, width || DEFAULT_WIDTH)),
    hasUnicode: unicode,
    done: unicode ? '✔' : 'v',
    pass: unicode ? '✓' : 'v',
    fail: unicode ? '✗' : 'x',
    unsure: '?',
    aside: unicode ? '–' : '-',
    note: 'i',
    times: unicode ? '×' : 'x',
    page: (name) => `${docs}/${name}`,
    text: unicode ? escapeText : escapeToAscii,
    bold: paint('bold'),
    dim: paint('dim'),
    red: paint('red'),
    green: paint('green'),
    yellow: paint('yellow'),
  };
};
