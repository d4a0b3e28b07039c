/**
 * Creates the folder in which a run keeps its history, its result and the logs of its servers and
 * programs, such as `.redlock-chaos/1201-0412-failover-sentinel-a1b2`.
 */

import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { InfrastructureError } from '../../model/errors.ts';
import { makeOutputFolder, RUNS } from '../../model/runs-folder.ts';
import type { Clock } from '../../model/time.ts';
import { maskAtEnd } from '../../testbed/privacy/command-mask.ts';

export interface RunFolder {
  readonly path: string;
  readonly history: string;
  readonly logs: string;
  /** The absolute path of the file in which a self-driven program reports its holds. */
  readonly workLog: string;
  write(name: string, content: string): void;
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
  try {
    makeOutputFolder(join(base, RUNS));
  } catch (cause) {
    throw writeFailed(join(base, RUNS), cause);
  }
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
    maskAtEnd(path);
    return {
      path,
      history: join(path, 'history.jsonl'),
      logs: join(path, 'logs'),
      workLog: resolve(path, 'logs', 'work.jsonl'),
      write: (file, content) => writeIn(path, file, content),
    };
  }
};

/** @throws InfrastructureError */
export const writeIn = (folder: string, file: string, content: string): void => {
  try {
    writeFileSync(join(folder, file), content);
  } catch (cause) {
    // Readers can do without a file, but not with half of one.
    const isCut = (cause as NodeJS.ErrnoException).syscall === 'write';
    if (isCut) rmSync(join(folder, file), { force: true });
    throw writeFailed(join(folder, file), cause);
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
