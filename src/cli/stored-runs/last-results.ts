/** Reads the results of the last command for `report`, which must never show a better outcome. */

import { existsSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { plural } from '../../model/phrases.ts';
import { RUNS } from '../../model/runs-folder.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { CommandRuns } from '../output/run-output.ts';
import { foldersRemovedError, readLastCommand } from './last-command.ts';
import { readLastTest } from './last-test.ts';
import { storedRun } from './stored-run.ts';
import { whyUnfinished } from './unfinished-command.ts';

/** @throws UsageError if there was no command, or if only its passes are known, and are removed */
export const lastResults = async (say: (line: string) => void): Promise<CommandRuns> => {
  const unfinished = whyUnfinished();
  if (unfinished) return { runs: [], skipped: [], ...unfinished };
  const { runs: listed, skipped, isRepeat, test, failure, failureCode } = readLastCommand();
  const removed = listed.filter(({ folder }) => !existsSync(resolve(RUNS, folder)));
  // A test keeps a copy of its results, so only their histories and logs are gone.
  const copies = (test && removed.length > 0 && (await readLastTest())?.runs) || [];
  const runs: RunResult[] = [];
  const lost: typeof listed = [];
  for (const entry of listed) {
    const run = removed.includes(entry)
      ? copies.find(({ folder }) => basename(folder) === entry.folder)
      : await storedRun(resolve(RUNS, entry.folder));
    if (run) runs.push(run);
    else lost.push(entry);
  }
  if (removed.length > 0) {
    const missing =
      lost.length > 0 ? 'cannot be reported' : 'can be reported only without a timeline';
    say(
      `${plural(lost.length || removed.length, 'run')} of the last command ${missing}: the folders were removed.`,
    );
  }
  const lostFailures = lost.filter(({ passed }) => !passed).length;
  const whyIncomplete =
    failure ??
    (lostFailures > 0
      ? `${plural(lostFailures, 'run')} did not pass, and the folders were removed`
      : undefined);
  if (runs.length === 0 && whyIncomplete === undefined) throw foldersRemovedError();
  return {
    runs,
    skipped,
    ...(isRepeat && { isRepeat }),
    ...(test && { test }),
    ...(whyIncomplete !== undefined && { failure: whyIncomplete }),
    ...(failureCode !== undefined && { failureCode }),
  };
};
