/**
 * An emulated macOS: the platform that Node.js reports, no /proc, and a PATH with only what macOS
 * has. Processes are still those of Linux.
 */
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';

const FILES = new URL('macos/', import.meta.url).pathname;
/** `docker` is not among them: the engine is reached by its socket. */
const PROGRAMS = ['/bin/cat', '/bin/sh', '/bin/sleep', '/usr/bin/lsof', '/usr/bin/python3'];

export class EmulatedMacos implements Disposable {
  readonly #folder = mkdtempSync(join(tmpdir(), 'rlc-macos-'));
  readonly temporaryFolder = join(this.#folder, 'tmp');
  /** The environment of a command that runs on it. */
  readonly env: Readonly<Record<string, string>>;

  constructor() {
    const at = (...path: readonly string[]): string => join(this.#folder, ...path);
    const shim = at('bin', 'shim.mjs');
    cpSync(FILES, at('bin'), { recursive: true });
    writeFileSync(
      at('bin', 'node'),
      `#!/bin/sh\nexec '${process.execPath}' --import '${shim}' "$@"\n`,
      { mode: 0o755 },
    );
    for (const path of PROGRAMS) {
      if (existsSync(path)) symlinkSync(path, at('bin', basename(path)));
    }
    // On macOS, the temporary folder is behind a symbolic link.
    mkdirSync(at('private'));
    symlinkSync(at('private'), this.temporaryFolder);
    this.env = { PATH: at('bin'), TMPDIR: this.temporaryFolder, NODE_OPTIONS: `--import ${shim}` };
  }

  /**
   * The arguments that its `ps` did not know. The product takes a failure of `ps` for a process
   * that has ended.
   */
  get refusedByPs(): string {
    const file = join(this.#folder, 'bin', 'ps.refused');
    return existsSync(file) ? readFileSync(file, 'utf8') : '';
  }

  [Symbol.dispose](): void {
    rmSync(this.#folder, { recursive: true });
  }
}
