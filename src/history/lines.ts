/**
 * Splits a stream of bytes into lines, for the readers of histories and logs. These files can be
 * very large, so a line is passed on as a range of the chunk, and copied only if it spans chunks.
 */

/**
 * How a line ended. `whole`: with a newline. `cut`: it is the last line, and has no newline.
 * `too-long`: it exceeded the limit, and its bytes were dropped.
 */
export type LineEnd = 'whole' | 'cut' | 'too-long';

/**
 * Called for each line, whose bytes lie between `from` and `to`. The buffer is only valid during
 * the call.
 */
export type EachLine = (bytes: Buffer, from: number, to: number, end: LineEnd) => void;

const NEWLINE = 0x0a;
/**
 * Far longer than any line of a history. Longer lines are dropped, so that they cannot fill the
 * memory.
 */
const LONGEST_LINE = 16 << 20;

export const eachLine = async (
  chunks: AsyncIterable<Uint8Array>,
  onLine: EachLine,
): Promise<void> => {
  const splitter = new LineSplitter(onLine);
  for await (const chunk of chunks) splitter.push(chunk);
  splitter.end();
};

export class LineSplitter {
  readonly #onLine: EachLine;
  readonly #partial = new PartialLine();

  constructor(onLine: EachLine) {
    this.#onLine = onLine;
  }

  push(chunk: Uint8Array): void {
    const data = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength);
    let from = 0;
    for (let to = data.indexOf(NEWLINE); to !== -1; to = data.indexOf(NEWLINE, from)) {
      if (this.#partial.length === 0) {
        this.#onLine(data, from, to, 'whole');
      } else {
        this.#partial.add(data.subarray(from, to));
        this.#partial.end(this.#onLine, 'whole');
      }
      from = to + 1;
    }
    this.#partial.add(data.subarray(from));
  }

  /** Call it after the last chunk. */
  end(): void {
    if (this.#partial.length > 0) this.#partial.end(this.#onLine, 'cut');
  }
}

/** A line that continues in the next chunk. */
class PartialLine {
  #parts: Buffer[] = [];
  length = 0;

  add(part: Buffer): void {
    this.length += part.length;
    if (this.length > LONGEST_LINE) this.#parts = [];
    else if (part.length > 0) this.#parts.push(Buffer.from(part));
  }

  end(onLine: EachLine, end: LineEnd): void {
    const tooLong = this.length > LONGEST_LINE;
    const line = Buffer.concat(this.#parts);
    this.#parts = [];
    this.length = 0;
    onLine(line, 0, line.length, tooLong ? 'too-long' : end);
  }
}
