/**
 * Measures what the stored runs take on the disk, and removes old ones when the user asks for that.
 * Other things in `.redlock-chaos/`, such as reports and the files that a test has changed, stay.
 */

import { existsSync, globSync, lstatSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { megabytes } from '../../model/phrases.ts';
import { RUNS } from '../../model/runs-folder.ts';
import { clockFrom, type Millis, newOrigin } from '../../model/time.ts';
import { LAST_COMMAND_FILE } from './last-command.ts';
import { answerFileOf, LAST_ANSWER_FILE } from './read-document.ts';

/** About twenty tests of a lock. */
const LARGE = 500e6;

/** A run gets its history when it ends, so this leaves out those that are under way. */
const HISTORIES = '[0-9][0-9][0-9][0-9]-[0-9][0-9][0-9][0-9]-*/history.jsonl';

interface Stored {
  /** A run's folder, or the file of an answer. */
  readonly name: string;
  readonly writtenAt: Millis;
}

const storedFiles = (pattern: string): Stored[] =>
  globSync(pattern, { cwd: RUNS }).flatMap((path) => {
    const [name = path] = path.split('/');
    // Another command may remove it meanwhile.
    const stats = lstatSync(join(RUNS, path), { throwIfNoEntry: false });
    return stats ? { name, writtenAt: stats.mtimeMs } : [];
  });

const bytesOf = (stored: readonly Stored[]): number =>
  stored
    .flatMap(({ name }) => [
      name,
      ...globSync('**', { cwd: join(RUNS, name) }).map((path) => join(name, path)),
    ])
    .reduce(
      (sum, path) => sum + (lstatSync(join(RUNS, path), { throwIfNoEntry: false })?.size ?? 0),
      0,
    );

/** Undefined unless the runs take much room. */
export const sizeOfRunsInWords = (large = LARGE): string | undefined => {
  const bytes = bytesOf(storedFiles(HISTORIES));
  return bytes > large
    ? `The runs in ${RUNS}/ take ${megabytes(bytes)}. To remove the old ones: npx redlock-chaos clean --older-than 7d`
    : undefined;
};

/** Keeps what the last command and the last answer refer to, so that `report` still works. */
export const removeRunsOlderThan = (age: Millis): { runs: number; bytes: number } => {
  const lastResults = [LAST_COMMAND_FILE, LAST_ANSWER_FILE]
    .map((name) => join(RUNS, name))
    .flatMap((file) => (existsSync(file) ? readFileSync(file, 'utf8') : []))
    .join();
  const { answerId = '' } = /"answerId":\s*"(?<answerId>\w+)"/.exec(lastResults)?.groups ?? {};
  const oldest = clockFrom(newOrigin()).wall() - age;
  const isOld = ({ name, writtenAt }: Stored): boolean =>
    writtenAt < oldest && !lastResults.includes(`${name}"`) && name !== answerFileOf(answerId);
  const runs = storedFiles(HISTORIES).filter(isOld);
  const old = [...runs, ...storedFiles(answerFileOf('*')).filter(isOld)];
  const bytes = bytesOf(old);
  for (const { name } of old) rmSync(join(RUNS, name), { recursive: true, force: true });
  return { runs: runs.length, bytes };
};
