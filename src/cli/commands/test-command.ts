/**
 * `redlock-chaos test`: the scenarios and the sweep on your own lock, with one report and one exit
 * code.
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

  redlock-chaos test --on sentinel -- python worker.py`;

/** The options of `run` that the help shows, in fewer words. */
const SHOWN: Readonly<Record<string, string>> = {
  '--on': 'single (one Redis), sentinel, etcd, postgresql…',
  '--server': 'a server of your own, in place of --on',
  '--lock': 'a module (./lock.mjs), in place of a program',
  '--env': 'a variable for your lock',
  '--setup': 'prepares the servers, such as a migration',
  '--load': 'makes a service take its lock',
  '--data': 'a database beside --on: postgresql, mysql',
  '--verify-sql': 'a query that is true while the data is right',
  '--verify': 'the same as a command that exits with 0',
  '--report': 'html, junit, markdown, json, github',
};

const MORE = `
\`run --help\` explains the others, such as --permits, --read-write, --leader,
--once-per, --ttl, --stack, --skip, --shard and --verbose.`;

/**
 * They choose or repeat single runs, or decide what passes. `test` passes over them in the
 * configuration.
 */
const ONLY_OF_RUN = [
  ...[
    'scenario',
    'lastFailed',
    'replay',
    'watch',
    'trials',
    'untilViolation',
    'budget',
    'earlier',
    'keep',
  ],
  ...['accept', 'baseline', 'updateBaseline', 'reason', 'expect', 'threshold'],
];

const forTest = (option: Option): Option => {
  const description = SHOWN[option.long ?? ''];
  const changes = {
    description,
    hidden: description === undefined,
    helpGroupHeading: undefined,
    defaultValue: undefined,
  };
  return Object.assign(Object.create(Object.getPrototypeOf(option)), option, changes);
};

/**
 * `command`: a lock's program, as it stood behind `--`. `run`: the command whose options it shares.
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
    .addHelpText('after', MORE);
  const shared = run.options
    .filter((option) => !ONLY_OF_RUN.includes(option.attributeName()))
    .map(forTest);
  for (const option of [...shared, ...testOptions()]) test.addOption(option);
  test.action(async (typed: Partial<TestFlags>) => {
    const [stray] = test.args;
    if (stray !== undefined) {
      throw new UsageError(`test: "${stray}" is no option`, {
        hint: 'Put -- before your program. For one scenario, use `run`.',
      });
    }
    const { flags, ofTest, ...configuration } = readConfiguration(run.options, scenarios);
    const usable = Object.fromEntries(
      Object.entries(flags).filter(([name]) => !ONLY_OF_RUN.includes(name)),
    );
    const configured = withConfiguration(
      { flags: typed, command },
      { ...configuration, flags: { ...usable, ...ofTest } },
    );
    const scenario = [ALL, ...(flags.scenario ?? []).filter(isScenarioFile)];
    process.exitCode = await testAll(
      { ...withDefaults(configured.flags), scenario },
      scenarios,
      configured.command,
    );
  });
};
