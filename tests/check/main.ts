/**
 * The check, on what `bin/check` has installed and built. Its last line is
 * `N passed, N failed, N skipped`. See `CONTRIBUTING.md`.
 */
import { constants } from 'node:os';
import { Boxes } from './box.ts';
import { changedPaths } from './changed-files.ts';
import { Check } from './check.ts';
import { type Job, jobsOf, jobsOfChanges } from './jobs.ts';
import { type Options, readOptions, refuse } from './options.ts';
import { Unfinished } from './records.ts';
import { stopCommands } from './run-command.ts';

const changesSince = (base: string): string[] => {
  try {
    return changedPaths(base);
  } catch {
    return refuse(`git cannot compare this folder with "${base}", so name a commit with --since`);
  }
};

const chooseJobs = async ({
  since,
  failed,
  folder,
  files,
  project,
  parts,
  breadth,
}: Options): Promise<readonly Job[]> => {
  if (failed) return Unfinished.of(folder) ?? refuse('--failed needs an earlier check');
  if (since !== undefined) return await jobsOfChanges(changesSince(since), breadth);
  return files.length > 0 ? files.map((file) => ({ project, file })) : await jobsOf(parts, breadth);
};

const options = readOptions();
const jobs = await chooseJobs(options);
using boxes = new Boxes();
// For the commands that run outside a box, such as the unit tests.
process.env['TMPDIR'] = boxes.folder;
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
  process.once(signal, async () => {
    await stopCommands();
    boxes[Symbol.dispose]();
    process.exit(128 + constants.signals[signal]);
  });
}
process.exitCode = (await new Check(options, boxes, jobs).run()) ? 0 : 1;
await boxes.awaitWatchdogs();
