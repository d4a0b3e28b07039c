/**
 * `redlock-chaos clean`: removes the containers, processes and folders that killed runs left
 * behind. It then lists the servers that it did not remove, such as servers that were left running
 * on purpose. Stored runs are removed only with `--older-than`.
 */
import type { Command } from 'commander';
import { lengthOfTime } from '../../model/options/parsers.ts';
import { megabytes, plural } from '../../model/phrases.ts';
import { RUNS } from '../../model/runs-folder.ts';
import type { Millis } from '../../model/time.ts';
import { engineAnswers } from '../../servers/runtime/docker/engine.ts';
import { cleanUp } from '../../servers/runtime/leftovers.ts';
import type { HelpPage } from '../help/help-page.ts';
import { withHelpPage } from '../help/with-help-page.ts';
import { removeRunsOlderThan } from '../stored-runs/old-runs.ts';
import { listRemainingServers } from './what-stays.ts';

const say = (line: string): void => void process.stdout.write(`${line}\n`);

const removeOldRuns = (age: Millis): void => {
  const { runs, bytes } = removeRunsOlderThan(age);
  say(
    runs === 0
      ? `${RUNS}/ has no run of that age, apart from the last result.`
      : `Removed ${plural(runs, 'run')} from ${RUNS}/, which frees ${megabytes(bytes)}.`,
  );
};

const clean = async ({ olderThan }: { readonly olderThan?: Millis }): Promise<void> => {
  if (olderThan !== undefined) removeOldRuns(olderThan);
  const mode = (await engineAnswers()) ? 'docker' : 'local';
  if (mode === 'local') say('No Docker engine answers: looking on this machine only.');
  // `docker` looks in the engine as well as on this machine.
  const removed = await cleanUp(mode);
  for (const project of removed) say(`Removed ${project}.`);
  if (removed.length === 0) say('Nothing is left of runs that have ended.');
  await listRemainingServers(mode);
};

const HELP: HelpPage = {
  summary: 'Remove what killed runs have left behind, or old results.',
  description: [
    'Remove the containers, processes and temporary folders that killed runs have left behind. This touches neither a run that is still going on, nor servers that you have kept on purpose.',
  ],
  groups: [
    {
      title: 'Options',
      options: [
        {
          flags: '--older-than <time>',
          description:
            'Also remove the runs in `.redlock-chaos/` that are older than this, such as `7d`. The last result stays.',
          parse: lengthOfTime('--older-than', { least: 0 }),
        },
      ],
    },
  ],
};

export const addCleanCommand = (program: Command): void => {
  withHelpPage(program.command('clean'), HELP).action(clean);
};
