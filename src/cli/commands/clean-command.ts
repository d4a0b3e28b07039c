/**
 * `redlock-chaos clean`: removes the containers, processes and folders that killed runs left
 * behind. It then lists the servers that it did not remove, such as servers that were left running
 * on purpose.
 */
import type { Command } from 'commander';
import { engineAnswers } from '../../servers/runtime/docker/engine.ts';
import { cleanUp } from '../../servers/runtime/leftovers.ts';
import type { HelpPage } from '../help/help-page.ts';
import { withHelpPage } from '../help/with-help-page.ts';
import { listRemainingServers } from './what-stays.ts';

const say = (line: string): void => void process.stdout.write(`${line}\n`);

const clean = async (): Promise<void> => {
  const mode = (await engineAnswers()) ? 'docker' : 'local';
  if (mode === 'local') say('No Docker engine answers: looking on this machine only.');
  // `docker` looks in the engine as well as on this machine.
  const removed = await cleanUp(mode);
  for (const project of removed) say(`Removed ${project}.`);
  if (removed.length === 0) say('Nothing is left of runs that have ended.');
  await listRemainingServers(mode);
};

const HELP: HelpPage = {
  summary: 'Remove what killed runs have left behind.',
  description: [
    'Remove the containers, processes and temporary folders that killed runs have left behind. This touches neither a run that is still going on, nor servers that you have kept on purpose.',
  ],
};

export const addCleanCommand = (program: Command): void => {
  withHelpPage(program.command('clean'), HELP).action(clean);
};
