/** `redlock-chaos down [project]`: removes the servers that `up` or `run --keep` left running. */
import type { Command } from 'commander';
import { UsageError } from '../../model/errors.ts';
import { engineAnswers } from '../../servers/runtime/docker/engine.ts';
import {
  endServerHost,
  findLeftovers,
  isLeftToUser,
  type Leftover,
} from '../../servers/runtime/leftovers.ts';
import { ownerState } from '../../servers/runtime/owner.ts';
import type { HelpPage } from '../help/help-page.ts';
import { withHelpPage } from '../help/with-help-page.ts';
import { listRemainingServers } from './what-stays.ts';

/**
 * Without a name, selects the servers that were left running on purpose. With a name, selects that
 * project, unless a live run still uses it.
 */
const isSelected =
  (name: string | undefined) =>
  (leftover: Leftover): boolean => {
    if (name !== undefined && leftover.project !== name) return false;
    if (isLeftToUser(leftover)) return true;
    // A name also selects what a killed run left, even if we cannot tell whether its owner is dead.
    return name !== undefined && ownerState(leftover.owner) !== 'alive';
  };

const projectsOf = (leftovers: readonly Leftover[]): string[] => [
  ...new Set(leftovers.map(({ project }) => project)),
];

const down = async (name: string | undefined): Promise<void> => {
  const mode = (await engineAnswers()) ? 'docker' : 'local';
  const leftovers = await findLeftovers(mode);
  const chosen = leftovers.filter(isSelected(name));
  if (name !== undefined && chosen.length === 0) {
    const keptProjects = projectsOf(leftovers.filter((leftover) => leftover.kept));
    throw new UsageError(
      `nothing of the name ${name} was left running${mode === 'local' ? ', and no Docker engine answers' : ''}`,
      {
        hint:
          keptProjects.length === 0
            ? 'Nothing is left running at all.'
            : `Left running: ${keptProjects.join(', ')}.`,
      },
    );
  }
  if (mode === 'local') {
    process.stdout.write('No Docker engine answers: looking on this machine only.\n');
  }
  for (const leftover of chosen) {
    // `up --on` leaves a helper process beside its servers. End it first.
    await endServerHost(leftover);
    await leftover.remove();
  }
  for (const project of projectsOf(chosen)) process.stdout.write(`Removed ${project}.\n`);
  if (chosen.length === 0) process.stdout.write('Nothing was left running from here.\n');
  if (name === undefined) await listRemainingServers(mode);
};

const HELP: HelpPage = {
  summary: 'Remove the servers that you have left running.',
  description: [
    'Remove the servers that `redlock-chaos up` or `redlock-chaos run --keep` left running, together with their data.',
  ],
};

export const addDownCommand = (program: Command): void => {
  withHelpPage(program.command('down'), HELP)
    .argument(
      '[project]',
      'Remove only the servers of this name, which was printed when they were started.',
    )
    .action(down);
};
