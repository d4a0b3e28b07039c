/**
 * A fixed-width line of text that the terminal's timeline draws into, column by column. Text beyond
 * either end is cut off.
 */
import { graphemesOf, widthOf } from '../text/columns.ts';

export class TerminalRow {
  readonly #cells: string[];

  constructor(columns: number) {
    this.#cells = Array.from({ length: columns }, () => ' ');
  }

  /** Fills the columns `from` to `to`, inclusive, with one character. */
  fill(from: number, to: number, mark: string): void {
    for (
      let column = Math.max(0, from);
      column <= Math.min(to, this.#cells.length - 1);
      column += 1
    ) {
      this.#cells[column] = mark;
    }
  }

  /** Writes text from this column on. A wide character takes two cells. */
  write(from: number, text: string): void {
    let column = from;
    for (const { segment } of graphemesOf(text)) {
      const width = widthOf(segment);
      if (column >= 0 && column + width <= this.#cells.length) {
        this.#cells.fill('', column, column + width).fill(segment, column, column + 1);
      }
      column += width;
    }
  }

  /** Whether the columns `from` to `to`, inclusive, are all blank. */
  free(from: number, to: number): boolean {
    return this.#cells.slice(Math.max(0, from), to + 1).every((cell) => cell === ' ');
  }

  toString(): string {
    return this.#cells.join('').trimEnd();
  }
}
