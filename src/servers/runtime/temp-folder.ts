/** Creates and lists temporary folders. Their names contain the run and its owner. */
import { lstatSync, mkdtempSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, parse } from 'node:path';
import { markFor, type OwnerMark, readMark } from './owner.ts';

export interface TempFolder extends OwnerMark {
  readonly path: string;
  readonly kept: boolean;
}

const KEPT = 'kept-';

/**
 * The name has all information. A file inside could be missing, if the process is killed in
 * between.
 */
export const makeTempFolder = (project: string, { kept = false } = {}): string =>
  mkdtempSync(join(tmpdir(), `${markFor(project)}.${kept ? KEPT : ''}`));

const isOurs = (path: string): boolean => {
  const found = lstatSync(path, { throwIfNoEntry: false });
  return found?.isDirectory() === true && found.uid === process.getuid?.();
};

/** Only folders of this user: other users can create folders of any name there. */
export const listTempFolders = (): TempFolder[] =>
  readdirSync(tmpdir()).flatMap((name) => {
    const { name: word, ext } = parse(name);
    const mark = readMark(word);
    const path = join(tmpdir(), name);
    return mark && isOurs(path) ? [{ ...mark, path, kept: ext.startsWith(`.${KEPT}`) }] : [];
  });
