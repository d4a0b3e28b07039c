/**
 * `redlock-chaos completion bash`: prints a script that completes command lines. At a Tab, the
 * shell needs nothing else.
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
    .action(
      (shell: keyof typeof SHELLS) =>
        void process.stdout.write(SHELLS[shell](completedCommands(program))),
    );
};
