/**
 * Creates the folder in which a run keeps its history, its result and the logs of its servers and
 * programs, such as `.redlock-chaos/1201-0412-failover-sentinel-a1b2`.
 */

import { mkdirSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { InfrastructureError } from '../../model/errors.ts';
import { replaceFile } from '../../model/replace-file.ts';
import { makeOutputFolder, RUNS } from '../../model/runs-folder.ts';
import type { Clock } from '../../model/time.ts';
import { commandMask } from '../../testbed/privacy/command-mask.ts';
import { maskedLines } from '../../testbed/privacy/masked-copy.ts';
import {
  openPrivateFolder,
  realHistoryOf,
  storeRun,
} from '../../testbed/privacy/private-folders.ts';

export interface RunFolder {
  /** The folder that the user sees. Everything in it is masked. */
  readonly path: string;
  /** This and the next two paths are in the run's private folder, and have the real texts. */
  readonly history: string;
  readonly logs: string;
  /** The absolute path of the file in which a self-driven program reports its holds. */
  readonly workLog: string;
  /** Writes a file into `path`. */
  write(name: string, content: string): void;
  writeHistory(text: string): void;
  /** Copies the history and the logs into `path`, once they are complete. */
  store(): Promise<void>;
}

/** Month, day, hour and minute in local time: `1201-0412`. */
const stampOf = (clock: Clock): string => {
  const pad = (part: number): string => String(part).padStart(2, '0');
  const date = clock.date();
  return `${pad(date.getMonth() + 1)}${pad(date.getDate())}-${pad(date.getHours())}${pad(date.getMinutes())}`;
};

/**
 * Creates `.redlock-chaos/<time>-<scenario>-<lock>-<seed>`, and appends a number if that name is
 * taken.
 * @throws InfrastructureError
 */
export const createRunFolder = (
  base: string,
  clock: Clock,
  words: readonly string[],
): RunFolder => {
  writing(join(base, RUNS), () => makeOutputFolder(join(base, RUNS)));
  const name = [stampOf(clock), ...words].join('-');
  for (let attempt = 1; ; attempt += 1) {
    const path = join(base, RUNS, attempt === 1 ? name : `${name}-${attempt}`);
    try {
      mkdirSync(path);
      mkdirSync(join(path, 'logs'));
    } catch (cause) {
      if ((cause as NodeJS.ErrnoException).code === 'EEXIST') continue;
      throw writeFailed(path, cause);
    }
    return withPrivateFolder(path);
  }
};

const withPrivateFolder = (path: string): RunFolder => {
  const folder = writing(tmpdir(), () => openPrivateFolder(path));
  const history = realHistoryOf(path);
  return {
    path,
    history,
    logs: join(folder, 'logs'),
    workLog: resolve(folder, 'logs', 'work.jsonl'),
    write: (file, content) => writeIn(path, file, content),
    writeHistory: (text) => writing(history, () => writeFileSync(history, text)),
    store: () =>
      storeRun(path).catch((cause: unknown) => {
        throw writeFailed(path, cause);
      }),
  };
};

/**
 * Writes a file whole or not at all, and without what is private.
 * @throws InfrastructureError
 */
export const writeIn = (folder: string, file: string, content: string): void => {
  const path = join(folder, file);
  writing(path, () => replaceFile(path, maskedLines(file, Buffer.from(content), commandMask)));
};

const writing = <Result>(path: string, write: () => Result): Result => {
  try {
    return write();
  } catch (cause) {
    throw writeFailed(path, cause);
  }
};

const writeFailed = (path: string, cause: unknown): InfrastructureError => {
  const code = (cause as NodeJS.ErrnoException).code;
  return new InfrastructureError(`cannot write ${path}: ${code ?? String(cause)}`, {
    hint:
      code === 'ENOSPC'
        ? 'The disk is full: make room and run again.'
        : 'Run in a folder that you may write to.',
    cause,
  });
};
