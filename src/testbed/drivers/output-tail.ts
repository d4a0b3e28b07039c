/**
 * Keeps the last lines that a user's program has printed, so that an error message can show why it
 * has crashed.
 */

const LINES_SHOWN = 20;
/** A longer stack trace would push its own error out of the lines that are shown. */
const FRAMES_SHOWN = 10;
const LONGEST_LINE = 300;
/**
 * The frames that end a stack trace of Java or JavaScript say less than the error above them. So
 * does the line with which Node.js begins a second trace of the same error.
 */
const STACK_FRAME = /^\s+(at \S|\.\.\. \d+ )|^Emitted 'error' event .*at:$/;
/**
 * A line that is not indented, and speaks of an error, an exception, a panic or something fatal.
 */
const ERROR = /^(?=\S).*?(?:(?:error|exception)\b|\bpanic|\bfatal\b)/i;

const append = (lines: string[], line: string): void => {
  if (lines.push(line) > LINES_SHOWN) lines.shift();
};

export class OutputTail {
  /** The last lines, without blank ones. */
  readonly lines: string[] = [];
  readonly #withoutFrames: string[] = [];
  #framesInRow = 0;

  add(text: string): void {
    const line = text.slice(0, LONGEST_LINE).replaceAll('\t', '  ').trimEnd();
    if (line === '') return;
    this.#framesInRow = STACK_FRAME.test(line) ? this.#framesInRow + 1 : 0;
    if (this.#framesInRow <= FRAMES_SHOWN) append(this.lines, line);
    if (this.#framesInRow === 0) append(this.#withoutFrames, line);
  }

  /**
   * A clause for a message of one line, or undefined if nothing was printed. The error is often not
   * the last line: Node.js ends a crash with its version.
   */
  get summary(): string | undefined {
    const error = this.#withoutFrames.findLast((line) => ERROR.test(line));
    const last = this.#withoutFrames.at(-1);
    return error !== undefined && error !== last
      ? `its last error: ${error}`
      : last && `its last line: ${last.trim()}`;
  }
}
