/**
 * Creates and lists the temporary folders of runs. A folder's name has the run and its owner, so
 * that a later command can remove it if the owner was killed.
 */
import { lstatSync, mkdtempSync, readdirSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, parse } from 'node:path';
import { anyMarkHere, markFor, type OwnerMark, readMark } from './owner.ts';

export interface TempFolder extends OwnerMark {
  readonly path: string;
  readonly kept: boolean;
}

interface TempFolderOptions {
  readonly kept?: boolean;
  /** The folder is a leftover once this process has ended. Default: this process. */
  readonly ownerPid?: number | undefined;
}

const KEPT = 'kept-';

/**
 * Creates a folder for the run `project`. All information is in its name, since a file inside would
 * be missing if the process were killed before writing it. The name is
 * `<project>-<owner>.<random>`, or `<project>-<owner>.kept-<random>`.
 */
export const makeTempFolder = (
  project: string,
  { kept = false, ownerPid }: TempFolderOptions = {},
): string => mkdtempSync(join(tmpdir(), `${markFor(project, ownerPid)}.${kept ? KEPT : ''}`));

/** A glob(7) pattern for the folders of all runs, including later ones. */
export const tempFoldersPattern = (): string =>
  join(realpathSync(tmpdir()).replace(/[\\*?[]/g, '\\$&'), anyMarkHere());

const isOurs = (path: string): boolean => {
  const found = lstatSync(path, { throwIfNoEntry: false });
  return found?.isDirectory() === true && found.uid === process.getuid?.();
};

/**
 * Lists the folders of all runs. Only this user's folders count, since other users can create
 * folders of any name there.
 */
export const listTempFolders = (): TempFolder[] =>
  readdirSync(tmpdir()).flatMap((name) => {
    const { name: word, ext } = parse(name);
    const mark = readMark(word);
    const path = join(tmpdir(), name);
    return mark && isOurs(path) ? [{ ...mark, path, kept: ext.startsWith(`.${KEPT}`) }] : [];
  });
