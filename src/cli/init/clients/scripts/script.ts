/** Describes a command that may be an end-to-end test, and reads the code that it would run. */
import { posix } from 'node:path';
import { memoized } from '../../../../model/memoized.ts';
import { readCode, SCRIPT } from '../browser-suite.ts';
import { captures } from '../client.ts';
import type { TextFile } from '../client-files.ts';

export interface Script {
  /** Fits into a sentence, such as `the script test:e2e`. */
  readonly name: string;
  readonly folder: string;
  /** Ways to run it in that folder, the plainest first. */
  readonly commands: readonly [string, ...string[]];
  readonly files: readonly TextFile[];
  /** The programs and modules that it also runs, and that `init` has not read. */
  readonly unread: readonly string[];
}

export const END_TO_END =
  /(^|[^a-z])(e2e|end.to.end|integration|acceptance|functional|smoke|journey|api.tests?|tests?.api)([^a-z]|$)/i;

const withoutEnding = (path: string): string =>
  path.replace(/(\/index|\/__init__)?\.([cm]?[jt]sx?|json|py)$/, '');

/** The names by which a file can be imported. Python may find a module from any folder above it. */
const namesOf = (path: string): string[] => {
  if (!path.endsWith('.py')) {
    return SCRIPT.test(path) || /(?<!package)\.json$/.test(path) ? [withoutEnding(path)] : [];
  }
  const parts = withoutEnding(path).split('/');
  return parts.map((_, first) => `/${parts.slice(first).join('/')}`);
};

/** A large project has thousands of files, each of which imports dozens. */
const byName = memoized((paths: readonly string[]) =>
  Map.groupBy(
    paths.flatMap((path) => namesOf(path).map((name) => ({ name, path }))),
    ({ name }) => name,
  ),
);

const namesImportedBy = ({ path, text = '' }: TextFile): string[] => {
  if (path.endsWith('.py')) {
    return [...text.matchAll(/^[ \t]*(?:from \.*([\w.]*) )?import (\([^)]*|.*)/gm)]
      .flatMap(([, from = '', names = '']) =>
        ['', ...(names.match(/[\w.]+/g) ?? [])].map((name) => posix.join('/', from, name)),
      )
      .map((name) => name.replaceAll('.', '/'));
  }
  // Any relative path counts, since a configuration names its setup files without importing them.
  return captures(text.replaceAll('<rootDir>', '.'), /["'](\.\.?(?:\/[^"'\n]*)?)["']/g).map(
    (name) => withoutEnding(posix.join(posix.dirname(path), name, '.')).replace(/\/index$/, ''),
  );
};

/** Of a `package.json`, only the settings of the runners count. */
export const readTestCode = (path: string): TextFile => {
  const file = readCode(path);
  if (posix.basename(path) !== 'package.json') return file;
  try {
    const { jest, mocha } = JSON.parse(file.text ?? '');
    return { path, text: JSON.stringify({ jest, mocha }) };
  } catch {
    return { path, text: undefined };
  }
};

/** Reads these files, and all that they import from among `paths`. */
export const withImports = (entries: readonly string[], paths: readonly string[]): TextFile[] => {
  const found = new Set(entries);
  const files: TextFile[] = [];
  // The loop also visits the paths that it adds.
  for (const path of found) {
    const file = readTestCode(path);
    files.push(file);
    for (const name of namesImportedBy(file)) {
      for (const imported of byName(paths).get(name) ?? []) found.add(imported.path);
    }
  }
  return files;
};
