/**
 * `redlock-chaos completion bash|zsh|fish`: prints a script for Tab completion. The script contains
 * all commands, options and values, so the shell does not have to start redlock-chaos at each Tab.
 */
import { Argument, type Command } from 'commander';
import { bashCompletion } from '../completion/bash.ts';
import { completedCommands } from '../completion/completed-command.ts';
import { fishCompletion } from '../completion/fish.ts';
import { zshCompletion } from '../completion/zsh.ts';
import { oneOf } from '../options.ts';

const SHELLS = { bash: bashCompletion, zsh: zshCompletion, fish: fishCompletion } as const;
const NAMES = Object.keys(SHELLS) as (keyof typeof SHELLS)[];

export const addCompletionCommand = (program: Command): void => {
  program
    .command('completion')
    .description('Print a script that completes commands, options and their values in your shell')
    .addArgument(new Argument('<shell>', NAMES.join(', ')).argParser(oneOf('completion', NAMES)))
    .action((shell: keyof typeof SHELLS) => {
      process.stdout.write(SHELLS[shell](completedCommands(program)));
    });
};
