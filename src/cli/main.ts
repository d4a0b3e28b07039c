/**
 * The entry point of the command line. It runs the command that was typed, and turns any error into
 * a message and an exit code.
 */

import { CommanderError } from 'commander';
import { EXIT, errorsIn, failureOf, messageOf, RedlockChaosError } from '../model/errors.ts';
import type { Scenario } from '../model/scenario.ts';
import { escapeText } from '../report/text/escape.ts';
import { withStartOver } from '../testbed/guard/start-over.ts';
import { splitProgram } from './commands/run-command.ts';
import { maskOutput, say, sayError, surviveClosedOutput } from './output/output.ts';
import { createProgram } from './program.ts';
import { followCaller } from './run/follow-caller.ts';
import { explainUnfinished } from './stored-runs/unfinished-command.ts';

/** Runs one command, and sets `process.exitCode`. */
export const main = async (
  processArguments: readonly string[],
  scenarios: readonly Scenario[],
): Promise<void> => {
  const { argv, command } = splitProgram(processArguments, scenarios);
  surviveClosedOutput();
  maskOutput();
  using _ = followCaller(() => {
    say('The process that started this command has been ended.');
    process.kill(process.pid, 'SIGTERM');
  });
  const runCommand = () => createProgram(scenarios, command).parseAsync([...argv]);
  try {
    // If the guard turns out not to work with the user's program, the command runs again without it.
    await withStartOver(runCommand);
  } catch (thrown) {
    const [error, ...whileCleaningUp] = errorsIn(thrown);
    explainUnfinished(failureOf(error));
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
    for (const other of whileCleaningUp) say(`The clean-up failed too: ${messageOf(other)}`);
  }
};
