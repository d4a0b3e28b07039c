/**
 * Splits a program's output into lines, with any line ending, and however the output arrives in
 * chunks.
 */

/** A longer line is no message: it is passed on in pieces. */
const LONGEST = 64 * 1024;

export class OutputSplitter {
  readonly #decoder = new TextDecoder();
  #rest = '';

  /** @returns the lines that are complete now, without their line endings */
  push(chunk: Uint8Array): string[] {
    this.#rest += this.#decoder.decode(chunk, { stream: true });
    const lines = this.#rest.split(/\r?\n|\r(?!$)/);
    this.#rest = lines.pop() ?? '';
    if (this.#rest.length <= LONGEST) return lines;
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
