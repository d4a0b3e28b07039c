/**
 * Follows a growing file, as `tail -f` does: each call returns the lines that were completed since
 * the last call. A run uses it to react to its own history while other processes append to it.
 */

import { closeSync, openSync, readSync } from 'node:fs';
import { PROXY } from '../model/conversation.ts';
import type { HistoryEvent } from '../model/event.ts';
import { bytesAt } from '../model/file-part.ts';
import { jsonIn } from '../model/or-undefined.ts';

const CHUNK_BYTES = 64 * 1024;
const NEWLINE = 0x0a;
const PROXY_LINE_PREFIX = `{"writer":"${PROXY}",`;

export const isProxyLine = (line: string): boolean => line.startsWith(PROXY_LINE_PREFIX);

export class Tail implements Disposable {
  readonly #fd: number;
  readonly #buffer = Buffer.alloc(CHUNK_BYTES);
  /** The beginning of a line that is not complete. */
  readonly #rest: Buffer[] = [];
  #bytesRead = 0;
  #isClosed = false;

  constructor(file: string) {
    this.#fd = openSync(file, 'r');
  }

  /**
   * The new lines of a history. Unreadable ones are skipped here; they are reported when the
   * history is judged.
   */
  read(): HistoryEvent[] {
    return this.lines().flatMap(parse);
  }

  /** Like `read`, but skips the proxy's lines without parsing them. They are most of a history. */
  readWithoutProxy(): HistoryEvent[] {
    return this.lines().flatMap((line) => (isProxyLine(line) ? [] : parse(line)));
  }

  /**
   * The new lines as text. After disposal there are none: a timer may outlive its run, and by then
   * the number of the descriptor may belong to another file or a socket.
   */
  lines(): string[] {
    if (this.#isClosed) return [];
    const lines: string[] = [];
    for (;;) {
      const length = readSync(this.#fd, this.#buffer);
      if (length === 0) return lines;
      this.#bytesRead += length;
      const data = this.#buffer.subarray(0, length);
      const endOfLastLine = data.lastIndexOf(NEWLINE) + 1;
      const complete =
        endOfLastLine === 0
          ? ''
          : Buffer.concat([...this.#rest.splice(0), data.subarray(0, endOfLastLine)]).toString();
      for (const line of complete.split('\n')) {
        if (line !== '') lines.push(line);
      }
      if (endOfLastLine < length) this.#rest.push(Buffer.from(data.subarray(endOfLastLine)));
    }
  }

  /** The offset in the file after the last line that was returned. */
  get offset(): number {
    return this.#rest.reduce((offset, { length }) => offset - length, this.#bytesRead);
  }

  [Symbol.dispose](): void {
    this.#isClosed = true;
    closeSync(this.#fd);
  }
}

/** Reads again what `Tail.read` has returned between two of its offsets. */
export const eventsBetween = (file: string, from: number, to: number): HistoryEvent[] =>
  bytesAt(file, from, to - from)
    .toString()
    .trimEnd()
    .split('\n')
    .flatMap(parse);

const parse = (line: string): HistoryEvent[] => {
  const event = jsonIn(line) as HistoryEvent | null | undefined;
  return typeof event?.writer === 'string' ? [event] : [];
};
