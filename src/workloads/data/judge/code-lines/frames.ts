/** Reads one frame: a line of a stack trace, or the comment of a query. */

import { percentDecoded } from '../../service/decode.ts';

export type Runtime = 'python' | 'node' | 'ruby' | 'jvm';

export interface Frame {
  /** As it was printed. On the JVM, it is the package's folders and the file's name. */
  readonly path: string;
  /** It is 0 for native and generated code. */
  readonly line: number;
  /** Only Node.js prints it. It counts from 1. */
  readonly column?: number | undefined;
  readonly function?: string | undefined;
  /** Node.js has printed it as `at async`. */
  readonly isAwaiting?: boolean;
  /** Undefined if the frame comes from the comment of a query. */
  readonly runtime?: Runtime;
}

/** A longer line is data, on which the patterns would be slow. */
const LONGEST_FRAME = 1_000;
/** Rails logs a frame with this sign after every query, and it belongs to no error. */
const QUERY_LOG = '↳';

/** Node.js adds how a function was reached, as in `Object.pay [as handler]`. */
const HOW_CALLED = /^Object\.| \[as .*/g;

/** No pattern is tied to the start of its line, where a logger may have put a prefix. */
const PATTERNS: readonly (readonly [Runtime, RegExp])[] = [
  ['python', /File "(?<path>[^"]+)", line (?<line>\d+), in (?<name>\S+)/],
  ['ruby', /(?<path>(?:[\w-]+ \(\d[\w.]*\) )?[^\s"'[]+):(?<line>\d+):in [`'](?<name>[^']+)'/],
  [
    'jvm',
    /\bat (?:\S*\/)?(?<folders>(?:[\w$]+\.)*)(?<name>[\w$]+\.[\w$<>-]+)\((?<path>[^():]*)(?::(?<line>\d+))?\)/,
  ],
  [
    'node',
    /\s\sat (?:async )?(?<name>[^()]+) \((?<path>.+?)(?::(?<line>\d+):(?<column>\d+))?\)[ ,{]*$/,
  ],
  ['node', /\s\sat (?:async )?(?<path>.+):(?<line>\d+):(?<column>\d+)[ ,{]*$/],
];

export const pathOfUrl = (url: string): string =>
  url.replace(/^file:\/\/([^?]*).*/, (_, escaped) => percentDecoded(escaped));

export const frameIn = (text: string): Frame | undefined => {
  if (text.length > LONGEST_FRAME || text.includes(QUERY_LOG)) return undefined;
  for (const [runtime, pattern] of PATTERNS) {
    const { folders = '', path, line = 0, column, name } = pattern.exec(text)?.groups ?? {};
    if (path === undefined) continue;
    return {
      path: folders.replaceAll('.', '/') + pathOfUrl(path),
      line: Number(line),
      column: column ? Number(column) : undefined,
      function: runtime === 'node' ? name?.replaceAll(HOW_CALLED, '') : name,
      isAwaiting: text.includes(' at async '),
      runtime,
    };
  }
  return undefined;
};

/** The tags of Rails' query logs, of Marginalia and of sqlcommenter. */
const LOCATION_TAG =
  /\b(?:source_location|line|file)[:=]'?(?<path>[^\s:,']+):(?<line>\d+)(?::(?<column>\d+))?(?::in[ +]\\?[`'](?<name>[^'\\]+))?/;

export const frameInComment = (comment: string): Frame | undefined => {
  const { path, line, column, name } = LOCATION_TAG.exec(percentDecoded(comment))?.groups ?? {};
  if (path === undefined) return undefined;
  return { path, line: Number(line), column: column ? Number(column) : undefined, function: name };
};
