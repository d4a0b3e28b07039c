/**
 * Splits a program's output into lines, with any line ending, and however the output arrives in
 * chunks.
 */

/**
 * A longer line is passed on in pieces, so that a program without line breaks cannot fill the
 * memory.
 */
const LONGEST_LINE = 64 * 1024;

export class OutputSplitter {
  readonly #decoder = new TextDecoder();
  #rest = '';

  /** @returns the lines that are complete now, without their line endings */
  push(chunk: Uint8Array): string[] {
    this.#rest += this.#decoder.decode(chunk, { stream: true });
    // A carriage return at the very end may be the first half of CRLF, so it waits for more.
    const lines = this.#rest.split(/\r?\n|\r(?!$)/);
    this.#rest = lines.pop() ?? '';
    if (this.#rest.length <= LONGEST_LINE) return lines;
    lines.push(this.#rest);
    this.#rest = '';
    return lines;
  }

  /** @returns the last line, if it had no line ending */
  end(): string[] {
    const last = this.#rest.replace(/\r$/, '');
    this.#rest = '';
    return last === '' ? [] : [last];
  }
}
