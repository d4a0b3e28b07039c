/**
 * The TypeScript files of the repository, and who imports whom. vitest can tell that too, but only
 * by compiling them all, which takes longer than most related tests.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The text of each file, by its path from the root. */
export type Sources = ReadonlyMap<string, string>;

export const readSources = (): Sources => {
  const words = ['ls-files', '-z', '--cached', '--others', '--exclude-standard', '*.ts'];
  const paths = execFileSync('git', words, { encoding: 'utf8' }).split('\0').filter(existsSync);
  return new Map(paths.map((path) => [path, readFileSync(path, 'utf8')]));
};

/** A whole `import type` loads nothing, so a change to its module is a matter for the lint. */
const TYPE_IMPORT = /^(?:import|export) type [\w\s{},*]+ from '[^']+'/gm;
const RELATIVE_IMPORT = /\b(?:from |import |import\()'(\.\.?\/[^']+)'/g;

export const withoutImports = (text: string): string => text.replaceAll(RELATIVE_IMPORT, '');

/** Finds the files that load a file when they run. That file need not exist any more. */
export const importersIn = (sources: Sources): ((path: string) => readonly string[]) => {
  const importers = new Map<string, string[]>();
  for (const [path, text] of sources) {
    for (const [, specifier = ''] of text.replaceAll(TYPE_IMPORT, '').matchAll(RELATIVE_IMPORT)) {
      const imported = join(dirname(path), specifier);
      importers.set(imported, [...(importers.get(imported) ?? []), path]);
    }
  }
  return (path) => importers.get(path) ?? [];
};

/** Those of the `files` in the folder of `path`, or else in the nearest one above it that has any. */
export const filesBeside = (path: string, files: readonly string[]): string[] => {
  const folder = dirname(path);
  if (folder === '.') return [];
  const found = files.filter((file) => dirname(file) === folder);
  return found.length > 0 ? found : filesBeside(folder, files);
};

/** Whether a file is part of the package, as opposed to a test, a fixture or a benchmark. */
export const isProduct = (path: string): boolean =>
  /^(src|chaos|bin)\//.test(path) && !/\.(test|fixture)\.ts$/.test(path);
