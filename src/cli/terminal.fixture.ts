/** Runs a program in a pseudo-terminal, to test keyboard input. */
import { type ChildProcess, spawn } from 'node:child_process';
import type { Millis } from '../model/time.ts';
import { lookForProgram } from '../servers/runtime/programs.ts';

/** Whether this machine has `script`, which opens the terminal. */
export const HAS_TERMINALS = process.platform === 'linux' && lookForProgram('script') !== undefined;

const LIMIT: Millis = 100_000;

export class Terminal implements Disposable {
  readonly ended: Promise<number | null>;
  readonly #program: ChildProcess;
  #output = '';
  #heard = (): void => {};

  /** `command` is a shell command line, which runs in `folder`. */
  constructor(command: string, folder: string) {
    const { CI: _, ...inherited } = process.env;
    const env = { ...inherited, HOME: folder, TERM: 'dumb', LANG: 'C.UTF-8' };
    const words = [
      '--quiet',
      '--flush',
      '--return',
      '--command',
      `stty cols 200; exec ${command}`,
      '/dev/null',
    ];
    this.#program = spawn('script', words, { cwd: folder, env, stdio: 'pipe' });
    this.ended = new Promise((resolve) => this.#program.once('close', resolve));
    this.#program.stdout?.on('data', (data) => {
      this.#output += String(data);
      this.#heard();
    });
  }

  type(keys: string): void {
    this.#program.stdin?.write(keys);
  }

  /**
   * Waits until the output matches, and resolves to the pattern's first group, or else the whole
   * match. Output up to the match is consumed. After a time limit it rejects with the output.
   */
  async shows(pattern: RegExp): Promise<string> {
    return await new Promise((resolve, reject) => {
      const timeout = setTimeout(
        () => reject(new Error(`${pattern} was not shown after ${LIMIT} ms: ${this.#output}`)),
        LIMIT,
      );
      this.#heard = () => {
        const found = pattern.exec(this.#output);
        if (!found) return;
        clearTimeout(timeout);
        this.#output = this.#output.slice(found.index + found[0].length);
        this.#heard = () => {};
        resolve(found[1] ?? found[0]);
      };
      this.#heard();
    });
  }

  [Symbol.dispose](): void {
    this.#program.kill('SIGKILL');
  }
}
