import { type Command, CommanderError } from 'commander';

/** What the command prints for `--help-all`, or for `--help` if that shows every option. */
export const wholeHelpOf = (command: Command, columns = 80): string => {
  const flag = command.options.some(({ long }) => long === '--help-all') ? '--help-all' : '--help';
  let help = '';
  command.configureOutput({
    getOutHelpWidth: () => columns,
    writeOut: (text) => {
      help += text;
    },
  });
  try {
    command.parse([flag], { from: 'user' });
  } catch (error) {
    // commander throws in place of exiting.
    if (!(error instanceof CommanderError && error.exitCode === 0)) throw error;
  }
  return help;
};
