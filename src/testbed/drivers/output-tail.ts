/** The end of a program's output, which tells why it has crashed. */

const LINES_SHOWN = 20;
const LONGEST_LINE = 300;
/** The frames that end a stack trace of Java or JavaScript say less than the error above them. */
const STACK_FRAME = /^\s+(at \S|\.\.\. \d+ )/;
const ERROR = /^(?=\S).*?(?:(?:error|exception)\b|\bpanic|\bfatal\b)/i;

const append = (lines: string[], line: string): void => {
  if (lines.push(line) > LINES_SHOWN) lines.shift();
};

export class OutputTail {
  /** Without blank lines. */
  readonly lines: string[] = [];
  readonly #withoutFrames: string[] = [];

  add(text: string): void {
    const line = text.slice(0, LONGEST_LINE).replaceAll('\t', '  ').trimEnd();
    if (line === '') return;
    append(this.lines, line);
    if (!STACK_FRAME.test(line)) append(this.#withoutFrames, line);
  }

  /**
   * For a message of one line. The error is often not the last line: Node.js ends a crash with its
   * version.
   */
  get summary(): string | undefined {
    const error = this.#withoutFrames.findLast((line) => ERROR.test(line));
    const last = this.#withoutFrames.at(-1);
    return error !== undefined && error !== last
      ? `its last error: ${error}`
      : last && `its last line: ${last.trim()}`;
  }
}
