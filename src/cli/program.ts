/** Declares all commands to commander, in the order and the groups of `redlock-chaos --help`. */
import { Command } from 'commander';
import type { Scenario } from '../model/scenario.ts';
import { packageVersion } from '../servers/runtime/package-root.ts';
import { addAcceptCommand } from './commands/accept-command.ts';
import { addCheckCommand } from './commands/check-command.ts';
import { addCleanCommand } from './commands/clean-command.ts';
import { addCompareCommand } from './commands/compare-command.ts';
import { addCompletionCommand } from './commands/completion-command.ts';
import { addDiffCommand } from './commands/diff-command.ts';
import { addDownCommand } from './commands/down-command.ts';
import { addHuntCommand } from './commands/hunt-command.ts';
import { addImagesCommand } from './commands/images-command.ts';
import { addInitCommand } from './commands/init-command.ts';
import { addListCommand } from './commands/list-command.ts';
import { addMergeCommand } from './commands/merge-command.ts';
import { addReportCommand } from './commands/report-command.ts';
import { addRunCommand } from './commands/run-command.ts';
import { addSetupCommand } from './commands/setup-command.ts';
import { addShrinkCommand } from './commands/shrink-command.ts';
import { addTestCommand } from './commands/test-command.ts';
import { addUpCommand } from './commands/up-command.ts';
import type { HelpPage } from './help/help-page.ts';
import { withHelpPage } from './help/with-help-page.ts';

const HELP: HelpPage = {
  summary: 'Test what a failover does to your lock, your data and your instances.',
  description: [
    'redlock-chaos shows what a failover does to your lock, your data and your instances. It runs your application on real servers such as Redis and PostgreSQL, and fails them over. It also finds races between your requests, and jobs that get lost or run twice. Your application can be in any language.',
  ],
  examples: [
    { purpose: "In your project's folder, write a configuration:", lines: ['init'] },
    {
      purpose: 'Name a request in that file, and fail your servers over:',
      lines: ['run --scenario failover'],
    },
    {
      purpose: 'Then look for races, and try other faults:',
      lines: ['test'],
    },
  ],
  closing: ['Each command has its own help, with examples: `npx redlock-chaos run --help`'],
};

/** `command` is the user's program, which follows `--` on the command line. */
export const createProgram = (
  scenarios: readonly Scenario[],
  command: readonly string[] = [],
): Command => {
  // commander throws instead of exiting, so that the caller chooses the exit code. The commands
  // inherit that.
  const program = new Command('redlock-chaos').usage('<command> [options]').exitOverride();
  withHelpPage(program.version(packageVersion(), '-V, --version', 'Print the version.'), HELP);

  program.commandsGroup('Everyday commands:');
  addInitCommand(program);
  addRunCommand(program, scenarios, command);
  addTestCommand(program, scenarios, command);
  addReportCommand(program);
  addAcceptCommand(program);

  program.commandsGroup('Look deeper into a lock:');
  addListCommand(program, scenarios);
  addCompareCommand(program, scenarios, command);
  addHuntCommand(program, scenarios, command);
  addShrinkCommand(program, scenarios);
  addCheckCommand(program);

  program.commandsGroup('Combine and compare results in CI:');
  addMergeCommand(program);
  addDiffCommand(program);

  program.commandsGroup('Manage the servers:');
  addSetupCommand(program);
  addImagesCommand(program);
  addUpCommand(program);
  addDownCommand(program);
  addCleanCommand(program);

  program.commandsGroup('Get help:');
  addCompletionCommand(program);
  return program.helpCommand('help [command]', 'Show the help of a command.');
};
