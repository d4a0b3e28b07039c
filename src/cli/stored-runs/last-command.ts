/**
 * Writes and reads `.redlock-chaos/last.json`, which records the options and runs of the last
 * command. It lets `report`, `check`, `--replay last` and `--last-failed` work without the user
 * naming a folder.
 */

import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { z } from 'zod';
import { failureOf, messageOf, UsageError } from '../../model/errors.ts';
import { firstIssue } from '../../model/first-issue.ts';
import { withId } from '../../model/occurrence.ts';
import { optionsWhere, valuesOf } from '../../model/options/table.ts';
import { RUNS } from '../../model/runs-folder.ts';
import type { Occurrence } from '../../model/stored/occurrence.ts';
import { readJson } from '../../model/user-file.ts';
import type { RunResult } from '../../model/verdict.ts';
import { runsWithProblems } from '../../report/answer/answer.ts';
import { factsSchema } from '../../report/formats/document-schema.ts';
import { migratedResults } from '../../report/formats/migrate-results.ts';
import { type CommandRuns, DOCUMENT_VERSION } from '../../report/report.ts';
import { writeIn } from '../../run/conductor/folder.ts';
import type { RunFlags } from '../run-flags.ts';
import { findingIdIn, folderOfFinding } from './finding-folder.ts';
import { explainUnfinished, markFinished, whyUnfinished } from './unfinished-command.ts';

export const LAST_COMMAND_FILE = 'last.json';
const NO_RUN = 'the last command has finished no run';

/** Most fields have defaults, so that a file that only lists runs is valid too. */
const schema = z
  .object({
    /** The program of a custom lock. */
    command: z.array(z.string()).default([]),
    options: z.record(z.string(), z.unknown()).default({}),
    /** The names of the variables that the lock got. Their values may be secret. */
    env: z.array(z.string()).default([]),
    /** `folder` is the name of the run's folder in `.redlock-chaos/`. */
    runs: z.array(
      z.object({
        folder: z.string(),
        scenario: z.string().default(''),
        lock: z.string().default(''),
        passed: z.boolean().default(true),
      }),
    ),
  })
  .extend(factsSchema.shape)
  .extend({ skipped: factsSchema.shape.skipped.default([]) });

export interface LastCommand extends Pick<z.output<typeof schema>, 'command' | 'env' | 'runs'> {
  readonly options: Partial<RunFlags>;
  /** What its answer needs beside the runs. */
  readonly results: Omit<CommandRuns, 'runs'>;
}

/** Only `run` can repeat a command, so the options that it lacks are not stored. */
const REPEATED_OPTIONS = optionsWhere(
  ({ commands, stored }) => commands.includes('run') && stored !== 'never' && stored !== 'redacted',
);

interface CommandRecord extends CommandRuns {
  /** The seed of all runs. */
  readonly seed: string | undefined;
  readonly say: (line: string) => void;
}

/**
 * A command that made no run leaves the file as it is, and stays unfinished. If the file cannot be
 * written, `say` gets a warning, and the runs still count.
 */
export const writeLastCommand = (
  command: readonly string[],
  flags: RunFlags,
  { seed, say, shard: _, ...results }: CommandRecord,
): void => {
  const { runs, failure, failureCode } = results;
  const [first] = runs;
  if (!first) {
    explainUnfinished({ failure: failure ?? NO_RUN, ...(failureCode && { failureCode }) });
    return;
  }
  const folderOf = (run: RunResult): string => basename(run.folder);
  // To repeat the command, its seed is enough. After `--replay`, store the new run's folder
  // instead: the user may have typed `--replay last`, which will mean another run next time.
  const repeatOptions =
    flags.replay === undefined ? { seed } : { replay: join(RUNS, folderOf(first)) };
  const failed = runsWithProblems(results);
  const content = {
    schema: DOCUMENT_VERSION,
    ...results,
    command,
    options: { ...valuesOf(flags, REPEATED_OPTIONS), ...repeatOptions },
    env: Object.keys(flags.env ?? {}),
    runs: runs.map((run) => ({
      scenario: run.scenario,
      lock: run.lock,
      passed: !failed.includes(run),
      folder: folderOf(run),
    })),
  };
  try {
    writeIn(RUNS, LAST_COMMAND_FILE, `${JSON.stringify(content, null, 2)}\n`);
    markFinished();
  } catch (error) {
    explainUnfinished(failureOf(error));
    say(messageOf(error));
  }
};

/** @throws UsageError where no command has made runs in this folder */
export const readLastCommand = (): LastCommand => {
  const file = join(RUNS, LAST_COMMAND_FILE);
  if (!existsSync(file)) {
    throw new UsageError('no run was made in this folder yet', {
      hint: 'Name the folder of a run, or go to where you ran the last one.',
    });
  }
  const { data, error } = schema.safeParse(migratedResults(readJson(file), false));
  if (error) {
    throw new UsageError(`${file}: ${firstIssue(error, 'the file')}`, {
      hint: 'Name the folder of a run.',
    });
  }
  const { command, options, env, runs, schema: _, ...results } = data;
  return { command, options, env, runs, results };
};

/** @throws UsageError if `last.json` is of a command before the last one */
export const checkLastIsFinished = (): void => {
  const { failure } = whyUnfinished() ?? {};
  if (failure === undefined) return;
  throw new UsageError(`there is no last result: ${failure}`, {
    hint: 'Run the command again, or name the folder of a run.',
  }).unshortened();
};

export const foldersRemovedError = (): UsageError =>
  new UsageError('the folders of the last runs were removed', {
    hint: '`run --folders failed` keeps only those of failed runs.',
  });

/**
 * The folder of the last command's only run.
 * @throws UsageError that lists them, if there are several, or if its folder is gone
 */
export const onlyLastRun = (): string => {
  const folders = readLastCommand()
    .runs.map(({ folder }) => join(RUNS, folder))
    .filter((folder) => existsSync(folder));
  const [folder, ...otherFolders] = folders;
  if (folder === undefined) throw foldersRemovedError();
  if (otherFolders.length === 0) return folder;
  throw new UsageError(`the last command made ${folders.length} runs`, {
    hint: 'Name one of these:',
    choices: folders,
  });
};

export const meansLastRun = (word: string): boolean => word === 'last' && !existsSync(word);

/** Resolves `last` or the id of a finding to its folder, unless a folder has that name. */
export const storedRunFolder = (run: string): string => {
  const id = findingIdIn(run);
  if (id !== undefined) return folderOfFinding(id);
  return meansLastRun(run) ? onlyLastRun() : run;
};

/** The occurrences of a finding, if the last command was a test that has it. */
export const lastOccurrencesOf = (id: string): Occurrence[] => {
  const { test } = existsSync(join(RUNS, LAST_COMMAND_FILE)) ? readLastCommand().results : {};
  return withId(test?.data?.occurrences ?? [], id);
};
