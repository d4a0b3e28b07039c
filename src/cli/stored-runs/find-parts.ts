/**
 * Finds the input of `redlock-chaos merge`. CI systems download the reports of the parts into
 * arbitrary folders, so this searches everything below the given paths, for the parts and for the
 * folders of their runs.
 */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { RedlockChaosError } from '../../model/errors.ts';
import { readJson } from '../../model/user-file.ts';
import type { ShardReport } from '../../report/outcome/merge-parts.ts';
import { asDocument, LAST_ANSWER_FILE } from './read-document.ts';

interface FoundParts {
  readonly parts: readonly ShardReport[];
  /** One sentence for each file that cannot be used. */
  readonly troubles: readonly string[];
}

interface FoundPaths {
  readonly files: string[];
  /** The folders of runs, by their names. */
  readonly runs: Map<string, string>;
}

/** Each machine also keeps its last answer, which would be a second copy of its part. */
const mayBePart = (name: string): boolean => name.endsWith('.json') && name !== LAST_ANSWER_FILE;

const collectInto = (folder: string, foundPaths: FoundPaths): void => {
  const isRunFolder = existsSync(join(folder, 'history.jsonl'));
  if (isRunFolder) {
    foundPaths.runs.set(basename(folder), folder);
    return;
  }
  for (const entry of readdirSync(folder, { withFileTypes: true }).toSorted((first, second) =>
    first.name.localeCompare(second.name),
  )) {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) collectInto(path, foundPaths);
    else if (mayBePart(entry.name)) foundPaths.files.push(path);
  }
};

/**
 * Reads a part. Returns undefined for a report that is not from `--shard`, and for an unrelated
 * JSON file.
 * @throws UsageError if the file is unreadable, or is not a valid report although it looks like a
 *   part or the user named it
 */
const partIn = async (file: string, wasNamed: boolean): Promise<ShardReport | undefined> => {
  const content = readJson(file);
  const isPart = typeof content === 'object' && content !== null && 'shard' in content;
  if (!isPart && !wasNamed) return undefined;
  const { shard, ...document } = await asDocument(content, file);
  return shard && { ...document, shard, file };
};

const searchPaths = (paths: readonly string[]): FoundPaths => {
  const foundPaths: FoundPaths = { files: [], runs: new Map() };
  for (const path of paths) {
    if (statSync(path, { throwIfNoEntry: false })?.isDirectory()) collectInto(path, foundPaths);
    else foundPaths.files.push(path);
  }
  return foundPaths;
};

/**
 * The JSON documents below the paths that `isWanted` accepts, by file name. Unreadable files are
 * ignored.
 */
export const findDocuments = (
  paths: readonly string[],
  isWanted: (document: unknown) => boolean,
): Map<string, unknown> => {
  const documents = new Map<string, unknown>();
  for (const file of searchPaths(paths).files) {
    try {
      const document = readJson(file);
      if (isWanted(document)) documents.set(file, document);
    } catch (error) {
      if (!(error instanceof RedlockChaosError)) throw error;
    }
  }
  return documents;
};

export const findParts = async (paths: readonly string[]): Promise<FoundParts> => {
  const foundPaths = searchPaths(paths);
  const parts: ShardReport[] = [];
  const troubles: string[] = [];
  for (const file of new Set(foundPaths.files)) {
    const wasNamed = paths.includes(file);
    try {
      const part = await partIn(file, wasNamed);
      if (part) {
        parts.push(part);
      } else if (wasNamed) {
        troubles.push(`${file}: no part of a command: it was made without --shard.`);
      }
    } catch (error) {
      if (!(error instanceof RedlockChaosError)) throw error;
      troubles.push(error.sentence.replace(/\.?$/, '.'));
    }
  }
  // The reports name the folders of the machine that made them. Point them to the copies found
  // here.
  const relocatedParts = parts.map((part) => ({
    ...part,
    runs: part.runs.map((run) => ({
      ...run,
      folder: foundPaths.runs.get(basename(run.folder)) ?? run.folder,
    })),
  }));
  return { parts: relocatedParts, troubles };
};
