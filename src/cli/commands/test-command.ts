/**
 * Defines `redlock-chaos test`, the main command for a user's own lock. It runs every scenario that
 * fits the lock, and the sweep, which tries each fault at each of the lock's requests. The work is
 * done by `testAll`. This file derives the command's options from those of `run`, and reads the
 * configuration file.
 */
import type { Command, Option } from 'commander';
import { UsageError } from '../../model/errors.ts';
import type { Scenario } from '../../model/scenario.ts';
import { isScenarioFile } from '../../run/planning/scenario-file/load-scenario.ts';
import { readConfiguration } from '../configuration/read-configuration.ts';
import { withConfiguration } from '../configuration/with-configuration.ts';
import { ALL, withDefaults } from '../run-flags.ts';
import { testAll } from '../test/test-all.ts';
import { type TestFlags, testOptions } from '../test-options.ts';

const DESCRIPTION = `Ask every question of your lock, and try each fault at each of its requests.
Exit code 0: no bugs found. 1 or 2: something to fix. 3: no full answer.

  redlock-chaos test --on sentinel -- python worker.py
  redlock-chaos test --stack compose.yaml --request 'POST /orders'`;

/**
 * The options that `test --help` shows, with shorter texts. The other shared options work, but are
 * hidden.
 */
const SHORT_HELP: Readonly<Record<string, string>> = {
  '--on': 'single (one Redis), sentinel, etcd, postgresql…',
  '--server': 'a server of your own, in place of --on',
  '--stack': 'your compose file, whose services are tested',
  '--process': "'worker=COMMAND', for each process of an application",
  '--lock': 'a module (./lock.mjs), in place of a program',
  '--env': 'a variable for your lock',
  '--setup': 'prepares the servers, such as a migration',
  '--load': 'makes a service take its lock; may be repeated',
  '--data': 'a database beside --on: postgresql, mysql',
  '--verify-sql': 'a query that is true while the data is right',
  '--verify': 'the same as a command that exits with 0',
  '--report': 'html, junit, markdown, json, github',
};

const HELP_FOOTER = `
\`run --help\` explains the others, such as --permits, --read-write, --leader,
--once-per, --ttl, --service, --skip, --shard and --verbose.`;

/**
 * Options that select or repeat single runs, or decide what passes. `test` does not have them, and
 * ignores them in the configuration file, except for the scenario files in `scenario`.
 */
const RUN_ONLY_OPTIONS = [
  'scenario',
  'lastFailed',
  'replay',
  'watch',
  'trials',
  'untilViolation',
  'budget',
  'earlier',
  'keep',
  'accept',
  'baseline',
  'updateBaseline',
  'reason',
  'expect',
  'threshold',
];

/** Clones an option of `run`, with the help text of `test` and without its default value. */
const copyForTest = (option: Option): Option => {
  const description = SHORT_HELP[option.long ?? ''];
  const changes = {
    description,
    hidden: description === undefined,
    helpGroupHeading: undefined,
    defaultValue: undefined,
  };
  return Object.assign(Object.create(Object.getPrototypeOf(option)), option, changes);
};

/**
 * Adds `test` to the command line. `run` is the command whose options it shares, and `command` is
 * the user's program, which followed `--`.
 */
export const addTestCommand = (
  program: Command,
  run: Command,
  scenarios: readonly Scenario[],
  command: readonly string[],
): void => {
  const test = program
    .command('test')
    .usage('[options] -- program...')
    .summary('Test your lock: every scenario that fits, and each fault at each request')
    .description(DESCRIPTION)
    .allowExcessArguments()
    .addHelpText('after', HELP_FOOTER);
  const shared = run.options
    .filter((option) => !RUN_ONLY_OPTIONS.includes(option.attributeName()))
    .map(copyForTest);
  for (const option of [...shared, ...testOptions()]) test.addOption(option);
  test.action(async (typed: Partial<TestFlags>) => {
    const [stray] = test.args;
    if (stray !== undefined) {
      throw new UsageError(`test: "${stray}" is no option`, {
        hint: 'Put -- before your program. For one scenario, use `run`.',
      });
    }
    // `flags` are the configured options of `run`, and `ofTest` are the options that only `test`
    // has.
    const { flags, ofTest, ...configuration } = readConfiguration(run.options, scenarios);
    const usable = Object.fromEntries(
      Object.entries(flags).filter(([name]) => !RUN_ONLY_OPTIONS.includes(name)),
    );
    const configured = withConfiguration(
      { flags: typed, command },
      { ...configuration, flags: { ...usable, ...ofTest } },
    );
    // `test` always runs all built-in scenarios. Of the configured ones, it adds the user's own
    // files.
    const scenario = [ALL, ...(flags.scenario ?? []).filter(isScenarioFile)];
    process.exitCode = await testAll(
      { ...withDefaults(configured.flags), scenario },
      scenarios,
      configured.command,
    );
  });
};
