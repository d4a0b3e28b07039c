/**
 * `redlock-chaos completion bash|zsh|fish`: prints a script for Tab completion. The script contains
 * all commands, options and values, so the shell does not have to start redlock-chaos at each Tab.
 */
import { Argument, type Command } from 'commander';
import { oneOf } from '../../model/options/parsers.ts';
import { bashCompletion } from '../completion/bash.ts';
import { completedCommands } from '../completion/completed-command.ts';
import { fishCompletion } from '../completion/fish.ts';
import { zshCompletion } from '../completion/zsh.ts';
import type { HelpPage } from '../help/help-page.ts';
import { withHelpPage } from '../help/with-help-page.ts';

const SHELLS = { bash: bashCompletion, zsh: zshCompletion, fish: fishCompletion } as const;
const NAMES = Object.keys(SHELLS) as (keyof typeof SHELLS)[];

const HELP: HelpPage = {
  summary: 'Print a script for Tab completion in your shell.',
  description: [
    'Print a script that lets your shell complete commands, options and their values when you press Tab. In bash, for example, load it with `source <(redlock-chaos completion bash)`.',
  ],
};

export const addCompletionCommand = (program: Command): void => {
  withHelpPage(program.command('completion'), HELP)
    .addArgument(
      new Argument('<shell>', 'Name your shell: `bash`, `zsh` or `fish`.').argParser(
        oneOf('completion', NAMES),
      ),
    )
    .action((shell: keyof typeof SHELLS) => {
      process.stdout.write(SHELLS[shell](completedCommands(program)));
    });
};
