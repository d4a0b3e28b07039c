/**
 * What the readers of all log formats share: the interface through which they get lines, the output
 * to which they report lock events, and the decoding of a line into text.
 */
import { textOf } from '../../history/encoding.ts';
import type { LineEnd } from '../../history/lines.ts';
import type { Nanos } from '../../model/time.ts';
import type { NamedEvent } from '../events/event-columns.ts';

/** Reads the lines of one log, in their order. */
export interface LineReader {
  /** Reads the line that lies between `from` and `to`. The buffer is valid only during the call. */
  see(bytes: Buffer, from: number, to: number, end: LineEnd): void;
  /** Counts a line that another reader has read. */
  skip?(): void;
  /** Call it after the last line. */
  end?(): void;
}

export interface ReaderOutput {
  readonly add: (event: NamedEvent) => void;
  /** Reports a line that may have changed who has this lock, and is not understood. */
  readonly unknown: (key: string, line: number) => void;
  /**
   * Parses a time into nanoseconds since the first time of all logs. Undefined if the text is no
   * time.
   */
  readonly timeIn: (text: string) => Nanos | undefined;
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: terminals are coloured by a control character
const INVISIBLE = /\u001b\[[\d;]*m|[\u00ad\u200b\u200e\u200f\u2060\ufeff]/g;
const OTHER_SPACE = /[\u00a0\u1680\u2000-\u200a\u202f\u205f\u3000]/g;
/** Anything but printable ASCII and tabs. Most lines have none, and need no replacing. */
const UNUSUAL = /[^\t -~]/;

/**
 * Text as a person sees it: without colours and characters of no width, and with one kind of space.
 */
export const asSeen = (text: string): string =>
  UNUSUAL.test(text) ? text.replace(INVISIBLE, '').replace(OTHER_SPACE, ' ') : text;

const CARRIAGE_RETURN = 0x0d;

/** A line as a person sees it, without its line end. */
export const lineIn = (bytes: Buffer, from: number, to: number): string =>
  asSeen(
    textOf(bytes.subarray(from, to > from && bytes[to - 1] === CARRIAGE_RETURN ? to - 1 : to)),
  );
