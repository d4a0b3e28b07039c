/**
 * Defines `redlock-chaos test`, the main command. This file merges the typed options with the
 * configuration file, and `testAll` does the work.
 */

import { existsSync } from 'node:fs';
import type { Command } from 'commander';
import { UsageError } from '../../model/errors.ts';
import { optionsOf, valuesOf } from '../../model/options/table.ts';
import type { Scenario } from '../../model/scenario.ts';
import { isScenarioFile } from '../../run/planning/scenario-file/load-scenario.ts';
import { configurationFor } from '../configuration/choose-subject.ts';
import { configurationNotices } from '../configuration/configuration-notices.ts';
import { checkCopiedAddresses } from '../configuration/copied-addresses.ts';
import type { Configuration } from '../configuration/read-configuration.ts';
import { withConfiguration } from '../configuration/with-configuration.ts';
import { testHelp } from '../help/test-help.ts';
import { withHelpPage } from '../help/with-help-page.ts';
import { say } from '../output/output.ts';
import { outputOf } from '../output/run-output.ts';
import { withSecretsKnown } from '../private-flags.ts';
import { strayWordHint } from '../requests/stray-words.ts';
import type { RunFlags } from '../run-flags.ts';
import { ALL, withDefaults } from '../run-flags.ts';
import { forgetLastAnswer } from '../stored-runs/last-answer.ts';
import { withStoredOptions } from '../stored-runs/replay-options.ts';
import { markUnfinished } from '../stored-runs/unfinished-command.ts';
import { withEarlierTest, withRulesOfRecheck } from '../test-command/recheck.ts';
import { testAll } from '../test-command/test-all.ts';
import { buildProgram } from './build-program.ts';

/** @param command the user's program, which followed `--` */
export const addTestCommand = (
  program: Command,
  scenarios: readonly Scenario[],
  command: readonly string[],
): void => {
  const test = withHelpPage(program.command('test'), testHelp())
    .usage('[options] [-- program...]')
    .allowExcessArguments();
  test.action(async (typed: Partial<RunFlags>) => {
    markUnfinished();
    const [strayWord] = test.args;
    if (strayWord !== undefined) {
      throw new UsageError(`test: "${strayWord}" is not an option`, {
        hint: strayWordHint(strayWord, typed),
      });
    }
    const configuration = configurationFor({ flags: typed, command }, scenarios);
    await runTestCommand(typed, configuration, scenarios, command);
  });
};

/** Sets the exit code. */
export const runTestCommand = async (
  typed: Partial<RunFlags>,
  configuration: Configuration,
  scenarios: readonly Scenario[],
  command: readonly string[],
): Promise<void> => {
  if (typed.recheck === undefined) forgetLastAnswer();
  const { flags, ofTest } = configuration;
  // The file may have options that only `run` knows, such as `trials`. They are ignored here.
  const {
    baseline,
    updateBaseline: _,
    reason: __,
    ...sharedFlags
  } = valuesOf(flags, optionsOf('test'));
  // The configured baseline may be meant for `run` alone. So a test ignores the configured
  // `update-baseline` and `reason`, and does not stop if the baseline is missing.
  const hasBaseline = baseline !== undefined && (typed.updateBaseline || existsSync(baseline));
  const usableFlags = { ...sharedFlags, ...(hasBaseline && { baseline }) };
  const commandLine = withEarlierTest({ flags: typed, command }, flags);
  const configured = withConfiguration(commandLine, {
    command: configuration.command,
    flags: { ...usableFlags, ...ofTest },
  });
  // `test` always runs all built-in scenarios. Of the configured ones, it adds the user's own
  // files.
  const scenario = [ALL, ...(flags.scenario ?? []).filter(isScenarioFile)];
  const usedFlags = withRulesOfRecheck(configured.flags);
  const used = {
    ...configured,
    flags: { ...usedFlags, ...(scenario.length > 1 && { scenario }) },
  };
  for (const notice of configurationNotices('test', configuration, used, commandLine.flags))
    say(notice);
  checkCopiedAddresses(used.flags, commandLine.flags);
  const completeFlags = withStoredOptions({ ...withDefaults(usedFlags), scenario }, flags);
  buildProgram(completeFlags);
  process.exitCode = await testAll(
    withSecretsKnown(completeFlags, configured.command),
    scenarios,
    configured.command,
    { outputOf, isRemembered: true, commandLine },
  );
};
