/**
 * Splits a log into lines, and stops a regular expression of the user that runs for ever.
 *
 * Options such as `--enter` take patterns, and a pattern like `(a+)+` can backtrack for hours on
 * one line. So if there are such patterns, the lines are handled in small slices, each inside a
 * `vm` script with a timeout.
 */
import { createContext, Script } from 'node:vm';
import { type EachLine, LineSplitter } from '../../history/lines.ts';
import { UsageError } from '../../model/errors.ts';
import type { Millis } from '../../model/time.ts';

/** Reading a slice of this size normally takes a few milliseconds. */
const SLICE_BYTES = 64 << 10;
const SLICE_TIMEOUT: Millis = 5_000;

let optionBeingMatched: string | undefined;

/** Matches a pattern of the user. If the match times out, the error names this option. */
export const matchOf = (option: string, pattern: RegExp, text: string): RegExpExecArray | null => {
  optionBeingMatched = option;
  const match = pattern.exec(text);
  optionBeingMatched = undefined;
  return match;
};

/** Only code that runs in a `vm` script can be stopped in the middle of a regular expression. */
const CALL_WORK = new Script('work()');

export class LogLines {
  readonly #name: string;
  readonly #splitter: LineSplitter;
  readonly #context: { work?: () => void } | undefined;
  /**
   * The lines so far, for the message of a timeout. They are counted only if there are patterns.
   */
  #lineCount = 0;

  /** @param hasPatterns Whether `see` matches patterns of the user, and so needs a timeout. */
  constructor(name: string, see: EachLine, hasPatterns = false) {
    this.#name = name;
    this.#context = hasPatterns ? createContext({}) : undefined;
    const counting: EachLine = (bytes, from, to, end) => {
      this.#lineCount += 1;
      see(bytes, from, to, end);
    };
    this.#splitter = new LineSplitter(hasPatterns ? counting : see);
  }

  /** @throws UsageError if a pattern does not finish */
  push(chunk: Uint8Array): void {
    // Rotation by copytruncate leaves a run of NUL bytes as long as the old log.
    const bytes = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength).includes(0)
      ? withoutNul(chunk)
      : chunk;
    if (!this.#context) {
      this.#splitter.push(bytes);
    } else {
      for (let at = 0; at < bytes.length; at += SLICE_BYTES) {
        this.#runWithTimeout(() => this.#splitter.push(bytes.subarray(at, at + SLICE_BYTES)));
      }
    }
  }

  end(): void {
    this.#runWithTimeout(() => this.#splitter.end());
  }

  #runWithTimeout(work: () => void): void {
    if (!this.#context) {
      work();
      return;
    }
    this.#context.work = work;
    try {
      CALL_WORK.runInContext(this.#context, { timeout: SLICE_TIMEOUT });
    } catch (cause) {
      if ((cause as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw cause;
      throw new UsageError(
        `${optionBeingMatched ?? 'a pattern'}: stopped after ${SLICE_TIMEOUT / 1_000} s at ${this.#name}:${this.#lineCount}`,
        {
          hint: 'It backtracks. Avoid a repetition inside a repetition, such as (a+)+.',
          cause,
        },
      );
    }
  }
}

const withoutNul = (chunk: Uint8Array): Uint8Array => {
  const bytes = new Uint8Array(chunk.length);
  let length = 0;
  for (let at = 0; at < chunk.length; at += 1) {
    bytes[length] = chunk[at] ?? 0;
    if (chunk[at] !== 0) length += 1;
  }
  return bytes.subarray(0, length);
};
