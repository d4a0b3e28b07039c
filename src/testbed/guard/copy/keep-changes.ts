/**
 * Takes from the copy what the user may need. New files go to their places, such as a client's
 * report. A changed file stays as it was, and its new version is saved elsewhere.
 */

import { execFile } from 'node:child_process';
import { hash } from 'node:crypto';
import { mkdir, readdir, rm, stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { basename, dirname, join, relative } from 'node:path';
import { promisify } from 'node:util';
import { RUNS } from '../../../model/runs-folder.ts';
import type { ChangedFiles } from '../../../model/stored/test-facts.ts';
import { clockFrom, type Millis } from '../../../model/time.ts';
import { realPathOf } from '../address.ts';
import { bytesOf, type Change, rawOf } from './find-changes.ts';
import { isWithin } from './paths.ts';

const SAVED_FOR: Millis = 7 * 24 * 3_600_000;
const MOST_NAMED = 3;

/**
 * Each working folder has one, for its latest test. It is not in the project, since the files may
 * hold secrets, and run folders are uploaded.
 */
const folderForVersions = (): string => {
  const state = process.env['XDG_STATE_HOME'] || join(homedir(), '.local/state');
  const digest = hash('sha256', process.cwd()).slice(0, 8);
  return join(state, 'redlock-chaos/changed', `${basename(process.cwd())}-${digest}`);
};

const makeEmpty = async (folder: string): Promise<void> => {
  const parent = dirname(folder);
  await mkdir(parent, { recursive: true, mode: 0o700 });
  for (const path of (await readdir(parent)).map((name) => join(parent, name))) {
    const stats = await stat(path).catch(() => undefined);
    const isOld = stats !== undefined && clockFrom('0').wall() - stats.mtimeMs > SAVED_FOR;
    if (isOld || path === folder) await rm(path, { recursive: true, force: true });
  }
};

/** The raw paths go through a pipe, since the arguments of a program must be UTF-8 in Node.js. */
const copyAll = async (pairs: readonly (readonly [from: string, to: string])[]): Promise<void> => {
  if (pairs.length === 0) return;
  const copying = promisify(execFile)('xargs', ['-0', '-n', '2', 'cp', '-a']);
  copying.child.stdin?.on('error', () => {}).end(bytesOf(pairs.flat().join('\0')));
  await copying.catch((cause: { stderr?: string }) => {
    throw cause.stderr ? new Error(cause.stderr, { cause }) : cause;
  });
};

const saveVersions = async (view: string, paths: readonly string[]): Promise<ChangedFiles> => {
  const folder = folderForVersions();
  const here = rawOf(process.cwd());
  const inside = paths.filter((path) => isWithin(here, path));
  const outside = paths.filter((path) => !isWithin(here, path));
  const placeOf = (path: string): string =>
    join(rawOf(folder), isWithin(here, path) ? relative(here, path) : join('outside', path));
  await makeEmpty(folder);
  for (const path of paths) await mkdir(bytesOf(dirname(placeOf(path))), { recursive: true });
  await copyAll(paths.map((path) => [`${view}${path}`, placeOf(path)]));
  const names = [...inside.map((path) => relative(here, path)), ...outside];
  const examples = names.slice(0, MOST_NAMED).map((name) => String(bytesOf(name)));
  return { folder, count: paths.length, examples };
};

export interface KeptChanges {
  readonly changedFiles: ChangedFiles | undefined;
  /** What went wrong. One file that cannot be copied does not stop the others. */
  readonly errors: readonly unknown[];
}

/** @param view where this process finds the root of the copy */
export const keepChanges = async (
  view: string,
  changes: readonly Change[],
): Promise<KeptChanges> => {
  // The manual offers that folder for output that each test replaces.
  const output = rawOf(realPathOf(RUNS));
  const kindOf = ({ kind, path }: Change): Change['kind'] =>
    kind === 'changed' && isWithin(output, dirname(path)) ? 'added' : kind;
  const pathsOf = (wanted: Change['kind']): string[] =>
    changes.flatMap((change) => (kindOf(change) === wanted ? change.path : []));
  const errors: unknown[] = [];
  const note = (error: unknown): undefined => void errors.push(error);
  await copyAll(pathsOf('added').map((path) => [`${view}${path}`, path])).catch(note);
  const changed = pathsOf('changed');
  const changedFiles =
    changed.length > 0 ? await saveVersions(view, changed).catch(note) : undefined;
  return { changedFiles, errors };
};
