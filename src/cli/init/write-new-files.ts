import { closeSync, mkdirSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { unwritable } from '../../model/errors.ts';

export interface NewFile {
  readonly path: string;
  readonly content: string | Uint8Array;
  readonly mode?: number;
}

/**
 * Writes all files or none, so that `init` can simply be run again. It overwrites nothing.
 * @throws UsageError, or InfrastructureError if the disk is full
 */
export const writeNewFiles = (files: readonly NewFile[]): void => {
  const created: string[] = [];
  for (const { path, content, mode } of files) {
    try {
      const folder = mkdirSync(dirname(path), { recursive: true });
      if (folder !== undefined) created.push(folder);
      const descriptor = openSync(path, 'wx', mode);
      created.push(path);
      using _ = { [Symbol.dispose]: () => closeSync(descriptor) };
      writeFileSync(descriptor, content);
    } catch (cause) {
      for (const own of created) rmSync(own, { recursive: true, force: true });
      throw unwritable(path, cause);
    }
  }
};
