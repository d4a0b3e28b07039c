/** Builds the Go program beside this file in a folder of its own, asks it, and removes it. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Millis } from '../../src/model/time.ts';

export interface Judgement {
  /** Locks, unlocks, and acquires that were never answered. */
  readonly operations: number;
  /** Unknown: not within the time given. */
  readonly result: 'Ok' | 'Illegal' | 'Unknown' | 'OutOfMemory';
  readonly rounds: number;
  /** Reading the lines. */
  readonly readMillis: Millis;
  /** Porcupine's CheckOperations alone. */
  readonly checkMillis: Millis;
}

export class Porcupine implements Disposable {
  readonly #folder = mkdtempSync(join(tmpdir(), 'redlock-chaos-porcupine-'));

  constructor() {
    try {
      execFileSync('go', ['build', '-trimpath', '-o', this.#program, '.'], {
        cwd: new URL('.', import.meta.url).pathname,
        stdio: ['ignore', 'ignore', 'inherit'],
      });
    } catch (cause) {
      this[Symbol.dispose]();
      throw new Error(
        'Porcupine was not built; is `go` (1.23 or later) in the PATH, and a module proxy within reach?',
        { cause },
      );
    }
  }

  get #program(): string {
    return join(this.#folder, 'judge');
  }

  /** A judgement a history. `timeout`: of one check. `spend`: for how long each is repeated. */
  judge(
    histories: readonly string[],
    { timeout, spend = 0 }: { readonly timeout: Millis; readonly spend?: Millis },
  ): Judgement[] {
    const output = execFileSync(this.#program, [`-timeout=${timeout}ms`, `-spend=${spend}ms`], {
      input: histories.join(''),
      encoding: 'utf8',
      maxBuffer: 1 << 30,
    });
    return output
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as Judgement);
  }

  [Symbol.dispose](): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
