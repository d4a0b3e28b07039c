/** Splits a log into lines, and keeps a user's pattern from running for ever. */
import { createContext, Script } from 'node:vm';
import { type EachLine, LineSplitter } from '../../history/lines.ts';
import { UsageError } from '../../model/errors.ts';
import type { Millis } from '../../model/time.ts';

/** Reading a slice takes a few milliseconds. */
const SLICE = 64 << 10;
const PATIENCE: Millis = 5_000;

/** The option whose pattern is being matched. */
let matching: string | undefined;

/** Matches a user's pattern, so that `LogLines` can name it. */
export const matchOf = (option: string, pattern: RegExp, text: string): RegExpExecArray | null => {
  matching = option;
  const match = pattern.exec(text);
  matching = undefined;
  return match;
};

/** Only a script can be stopped in the middle of a regular expression. */
const CALL = new Script('work()');

export class LogLines {
  readonly #name: string;
  readonly #splitter: LineSplitter;
  readonly #context: { work?: () => void } | undefined;
  /** Lines so far, counted only where a pattern may have to be named. */
  #count = 0;

  /** `hasPatterns`: `see` matches patterns of the user. */
  constructor(name: string, see: EachLine, hasPatterns = false) {
    this.#name = name;
    this.#context = hasPatterns ? createContext({}) : undefined;
    const counting: EachLine = (bytes, from, to, end) => {
      this.#count += 1;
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
      for (let at = 0; at < bytes.length; at += SLICE) {
        this.#guarded(() => this.#splitter.push(bytes.subarray(at, at + SLICE)));
      }
    }
  }

  end(): void {
    this.#guarded(() => this.#splitter.end());
  }

  #guarded(work: () => void): void {
    if (!this.#context) {
      work();
      return;
    }
    this.#context.work = work;
    try {
      CALL.runInContext(this.#context, { timeout: PATIENCE });
    } catch (cause) {
      if ((cause as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw cause;
      throw new UsageError(
        `${matching ?? 'a pattern'}: stopped after ${PATIENCE / 1_000} s at ${this.#name}:${this.#count}`,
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
