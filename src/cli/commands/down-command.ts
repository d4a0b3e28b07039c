/** `redlock-chaos down`: removes what `up` or `--keep` left running. */
import type { Command } from 'commander';
import { UsageError } from '../../model/errors.ts';
import { engineAnswers } from '../../servers/runtime/docker/engine.ts';
import {
  endHost,
  findLeftovers,
  isLeftToUser,
  type Leftover,
} from '../../servers/runtime/leftovers.ts';
import { ownerState } from '../../servers/runtime/owner.ts';
import { listRemainingServers } from './what-stays.ts';

/**
 * Without a name: servers that were left to the user on purpose. With a name: that project, unless
 * its run is alive.
 */
const isSelected =
  (name: string | undefined) =>
  (leftover: Leftover): boolean =>
    name === undefined
      ? isLeftToUser(leftover)
      : leftover.project === name &&
        (isLeftToUser(leftover) || ownerState(leftover.owner) !== 'alive');

const projectsOf = (all: readonly Leftover[]): string[] => [
  ...new Set(all.map(({ project }) => project)),
];

const down = async (name: string | undefined): Promise<void> => {
  const mode = (await engineAnswers()) ? 'docker' : 'local';
  const all = await findLeftovers(mode);
  const chosen = all.filter(isSelected(name));
  if (name !== undefined && chosen.length === 0) {
    const keptProjects = projectsOf(all.filter((one) => one.kept));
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
  for (const one of chosen) {
    await endHost(one);
    await one.remove();
  }
  for (const project of projectsOf(chosen)) process.stdout.write(`Removed ${project}.\n`);
  if (chosen.length === 0) process.stdout.write('Nothing was left running from here.\n');
  if (name === undefined) await listRemainingServers(mode);
};

export const addDownCommand = (program: Command): void => {
  program
    .command('down')
    .description('Remove what `up` or `run --keep` left running')
    .argument('[project]', 'only this one')
    .action(down);
};
