/**
 * The entry point of the command line. It registers all commands with commander, runs the one that
 * was typed, and turns any error into a message and an exit code.
 */
import { Command, CommanderError } from 'commander';
import { EXIT, RedlockChaosError } from '../model/errors.ts';
import type { Scenario } from '../model/scenario.ts';
import { escapeText } from '../report/text/escape.ts';
import { packageVersion } from '../servers/runtime/package-root.ts';
import { addCheckCommand } from './commands/check-command.ts';
import { addCleanCommand } from './commands/clean-command.ts';
import { addCompletionCommand } from './commands/completion-command.ts';
import { addDiffCommand } from './commands/diff-command.ts';
import { addDownCommand } from './commands/down-command.ts';
import { addHuntCommand } from './commands/hunt-command.ts';
import { addImagesCommand } from './commands/images-command.ts';
import { addInitCommand } from './commands/init-command.ts';
import { addListCommand } from './commands/list-command.ts';
import { addMergeCommand } from './commands/merge-command.ts';
import { addReportCommand } from './commands/report-command.ts';
import { addRunCommand, splitProgram } from './commands/run-command.ts';
import { addSetupCommand } from './commands/setup-command.ts';
import { addShrinkCommand } from './commands/shrink-command.ts';
import { addTestCommand } from './commands/test-command.ts';
import { addUpCommand } from './commands/up-command.ts';
import { sayError, surviveClosedOutput } from './output/output.ts';

/**
 * Runs one command, and sets `process.exitCode`. `processArguments` is `process.argv`, and
 * `scenarios` are the built-in ones.
 */
export const main = async (
  processArguments: readonly string[],
  scenarios: readonly Scenario[],
): Promise<void> => {
  const { argv, command } = splitProgram(processArguments, scenarios);
  surviveClosedOutput();
  const program = new Command('redlock-chaos')
    .description('Is your distributed lock safe? Chaos tests for locks on real servers.')
    .version(packageVersion())
    .exitOverride();
  const run = addRunCommand(program, scenarios, command);
  addTestCommand(program, run, scenarios, command);
  addCheckCommand(program);
  addReportCommand(program);
  addMergeCommand(program, scenarios);
  addDiffCommand(program);
  addHuntCommand(program, run, scenarios, command);
  addShrinkCommand(program, run, scenarios);
  addInitCommand(program);
  addListCommand(program, scenarios);
  addSetupCommand(program);
  addUpCommand(program);
  addDownCommand(program);
  addCleanCommand(program);
  addImagesCommand(program);
  addCompletionCommand(program);
  // Make commander throw instead of exiting, so that the exit code is chosen below.
  for (const subcommand of program.commands) subcommand.exitOverride();
  try {
    await program.parseAsync([...argv]);
  } catch (error) {
    if (error instanceof CommanderError) {
      // commander has already printed the help or its error message.
      process.exitCode = error.exitCode === 0 ? EXIT.asExpected : EXIT.usage;
    } else if (error instanceof RedlockChaosError) {
      sayError(error);
      process.exitCode = error.exitCode;
    } else {
      const lines = String(error instanceof Error ? error.stack : error).split('\n');
      process.stderr.write(
        `redlock-chaos: internal error (please report it): ${lines.map(escapeText).join('\n')}\n`,
      );
      process.exitCode = EXIT.infrastructure;
    }
  }
};
