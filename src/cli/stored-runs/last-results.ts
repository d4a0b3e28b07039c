/** Reads the results of the last command for `report`, which must never show a better outcome. */

import { existsSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { plural } from '../../model/phrases.ts';
import { RUNS } from '../../model/runs-folder.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { Runs } from '../../report/report.ts';
import { foldersRemovedError, type LastCommand, readLastCommand } from './last-command.ts';
import { LAST_ANSWER_FILE, readAnswer } from './read-document.ts';
import { storedRun } from './stored-run.ts';
import { whyUnfinished } from './unfinished-command.ts';

/** A command keeps a copy of its results, so only their histories and logs go with their folders. */
const readRuns = async ({ runs: listed }: LastCommand, say: (line: string) => void) => {
  const removed = listed.filter(({ folder }) => !existsSync(resolve(RUNS, folder)));
  const copies = removed.length > 0 ? await readAnswer(LAST_ANSWER_FILE) : undefined;
  const runs: RunResult[] = [];
  let lostFailures = 0;
  for (const entry of listed) {
    const run = removed.includes(entry)
      ? copies?.runs.find(({ folder }) => basename(folder) === entry.folder)
      : await storedRun(resolve(RUNS, entry.folder));
    if (run) runs.push(run);
    else if (!entry.passed) lostFailures += 1;
  }
  if (removed.length > 0) {
    const loss = runs.length < listed.length ? 'reported' : 'shown in detail';
    say(
      `${plural(removed.length, 'run')} of the last command cannot be ${loss}: the folders were removed.`,
    );
  }
  return { runs, lostFailures };
};

/** @throws UsageError if there was no command, or if it has passed and nothing of it is left */
export const lastResults = async (say: (line: string) => void): Promise<Omit<Runs, 'version'>> => {
  const unfinished = whyUnfinished();
  if (unfinished) return { runs: [], skipped: [], ...unfinished };
  const last = readLastCommand();
  const { runs, lostFailures } = await readRuns(last, say);
  const loss = `${plural(lostFailures, 'run')} did not pass, and the folders were removed`;
  const { failure = lostFailures > 0 ? loss : undefined } = last.results;
  if (runs.length === 0 && failure === undefined) throw foldersRemovedError();
  return { ...last.results, runs, ...(failure !== undefined && { failure }) };
};
