/**
 * Defines `redlock-chaos run`. This file combines the typed options with the configuration file,
 * handles `--watch` and `--last-failed`, and hands over to `runAll`. It also splits off the user's
 * own program, which follows `--` on the command line.
 */

import { basename } from 'node:path';
import type { Command } from 'commander';
import { UsageError } from '../../model/errors.ts';
import type { names } from '../../model/options/parsers.ts';
import { ONLY_OF_TEST, OPTIONS } from '../../model/options/table.ts';
import type { Scenario } from '../../model/scenario.ts';
import { isScenarioFile } from '../../run/planning/scenario-file/load-scenario.ts';
import { commandMask } from '../../testbed/privacy/command-mask.ts';
import { configurationFor } from '../configuration/choose-subject.ts';
import { configurationNotices } from '../configuration/configuration-notices.ts';
import { checkCopiedAddresses } from '../configuration/copied-addresses.ts';
import { withConfiguration } from '../configuration/with-configuration.ts';
import { runHelp } from '../help/run-help.ts';
import { commanderOptionOf, withHelpPage } from '../help/with-help-page.ts';
import { say } from '../output/output.ts';
import { withSecretsKnown } from '../private-flags.ts';
import { withUnsentRequests } from '../requests/unused-requests.ts';
import { runAll } from '../run/run-all.ts';
import { ALL, type RunFlags, withDefaults } from '../run-flags.ts';
import { repeatFailed, serverOptionOfLast } from '../selection/last-failed.ts';
import { serverOptionOf } from '../selection/replay.ts';
import { withOptionsOfRun, withStoredOptions } from '../stored-runs/replay-options.ts';
import { markUnfinished } from '../stored-runs/unfinished-command.ts';
import { watchRuns } from '../watch/watch-runs.ts';
import { buildProgram } from './build-program.ts';
import { becomesTest, runAsTest } from './run-as-test.ts';

/** Commands that accept a program after `--`. */
const WITH_PROGRAM = ['run', 'test', 'hunt', 'compare'];

interface CommandLine {
  readonly argv: readonly string[];
  /** The user's program with its arguments. Empty if there is none. */
  readonly command: readonly string[];
}

/**
 * Splits `run failover -- python worker.py` into our arguments and the user's program, whose
 * options we must not parse. If only scenario names or files follow the `--`, it has its usual
 * meaning (no more options), and nothing is split off.
 */
export const splitProgram = (
  argv: readonly string[],
  scenarios: readonly Scenario[],
): CommandLine => {
  const separatorIndex = argv.indexOf('--');
  const trailingWords = argv.slice(separatorIndex + 1);
  const isScenario = (word: string): boolean =>
    word
      .split(',')
      .every(
        (name) =>
          name === ALL ||
          scenarios.some((scenario) => scenario.name === name) ||
          isScenarioFile(basename(name)),
      );
  const [, , subcommand = ''] = argv;
  // `test` takes no scenarios, so `test -- ./worker.js` can only name a program.
  const areScenarios = subcommand !== 'test' && trailingWords.every(isScenario);
  if (separatorIndex < 0 || !WITH_PROGRAM.includes(subcommand) || areScenarios) {
    return { argv, command: [] };
  }
  return { argv: argv.slice(0, separatorIndex), command: trailingWords };
};

/**
 * A repeated run takes its options from the earlier one. Servers that came from the configuration
 * file were not stored, so this finds the option that must name them again.
 */
const neededServerOption = ({ replay, infra }: Partial<RunFlags>) =>
  replay === undefined ? serverOptionOfLast(infra) : serverOptionOf(replay, infra);

const withReplayedOptions = (typed: Partial<RunFlags>, configured: Partial<RunFlags>) =>
  typed.replay === undefined ? typed : withOptionsOfRun(typed.replay, typed, configured);

/** @param command the user's program, from `splitProgram` */
export const addRunCommand = (
  program: Command,
  scenarios: readonly Scenario[],
  command: readonly string[],
): void => {
  const runCommand = withHelpPage(program.command('run'), runHelp())
    .usage('[scenarios...] [options] [-- program...]')
    .argument(
      '[scenarios...]',
      'These are short for `--scenario`.',
      OPTIONS.scenario.parse as typeof names,
    );
  // Only a command that becomes a test takes these, so the help does not list them.
  for (const spec of ONLY_OF_TEST.map((name) => OPTIONS[name])) {
    runCommand.addOption(commanderOptionOf({ ...spec, ...spec.variants?.test }).hideHelp());
  }
  runCommand.action(async (positionalScenarios: readonly string[], _: unknown, run: Command) => {
    const { lastFailed, watch, ...flags } = typedFlags(run, positionalScenarios);
    const isRepeat = lastFailed === true || flags.replay !== undefined;
    // A repeat may find nothing to do, and each round of `--watch` is a command of its own.
    const isNewRun = !isRepeat && !watch;
    if (isNewRun) markUnfinished();
    const configuration = configurationFor({ flags, command, isLastFailed: lastFailed }, scenarios);
    if (becomesTest({ flags, command }, configuration, isNewRun)) {
      return runAsTest({ flags, command }, configuration, scenarios);
    }
    const configured = withConfiguration(
      {
        flags: withReplayedOptions(flags, configuration.flags),
        command,
      },
      configuration,
      isRepeat ? () => neededServerOption(flags) : undefined,
    );
    if (watch) {
      process.exitCode = await watchRuns({
        ...configured,
        typed: wordsWithout('--watch'),
        unstored: flags,
      });
      return;
    }
    if (!isRepeat) {
      configurationNotices('run', configuration, configured, flags).forEach(say);
      checkCopiedAddresses(configured.flags, flags);
    }
    const effective = lastFailed ? repeatFailed(configured.flags, configured.command) : configured;
    const completeFlags = withStoredOptions(withDefaults(effective.flags), configuration.flags);
    const knownFlags = withSecretsKnown(completeFlags, effective.command);
    buildProgram(configured.flags);
    await runAll(knownFlags, scenarios, commandMask.revealed(effective.command)).catch((error) => {
      const hasRequestsButNoLoad = configuration.ofTest?.request && !effective.flags.load;
      throw hasRequestsButNoLoad && !isRepeat ? withUnsentRequests(error) : error;
    });
  });
};

/**
 * The arguments after `run`, without this flag. The arguments of the user's program are left alone.
 */
const wordsWithout = (flag: string): readonly string[] => {
  const words = process.argv.slice(3);
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  return words.filter((word, index) => index >= end || word !== flag);
};

type TypedFlags = Partial<Omit<RunFlags, 'lastFailed'>> & { readonly lastFailed?: true };

/** The options that the user typed, with the scenarios that were named without `--scenario`. */
const typedFlags = (run: Command, positionalScenarios: readonly string[]): TypedFlags => {
  const flags = run.opts<TypedFlags>();
  if (flags.watch && flags.lastFailed) {
    throw new UsageError('--watch runs first what failed, also without --last-failed', {
      hint: 'Leave out --last-failed.',
    });
  }
  const scenario = [...(flags.scenario ?? []), ...positionalScenarios];
  return { ...flags, ...(scenario.length > 0 && { scenario }) };
};
