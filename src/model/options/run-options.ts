/** The options that choose the runs of a command, spread them over time, and say what passes. */

import { UsageError } from '../errors.ts';
import { BREACH_NAMES, VIOLATIONS } from '../failures.ts';
import { DEFAULT_BASELINE } from '../problem.ts';
import { SITUATION_IDS } from '../question.ts';
import { CHOOSABLE_NAMES, SKIPPABLE_NAMES, situationNamed } from '../situation-names.ts';
import type { OptionTable } from './option.ts';
import {
  acceptance,
  anyText,
  EXPECTED,
  lengthOfTime,
  names,
  offering,
  oneOf,
  RUN_FOLDERS,
  repeated,
  shard,
  timeout,
  wholeNumber,
} from './parsers.ts';
import { BOOLEAN, listOf, recordOf, TIMEOUT, text, wholeNumberFrom } from './rules.ts';

/** All runs are planned in advance, and their results stay in memory for the report. */
const MOST_TRIALS = 10_000;

/** The parts of a hunt, in their order: the two stages of the sweep, and the random schedules. */
export const HUNT_PARTS = ['single', 'further', 'drawn'] as const;

/** Whether a value of `--ignore` names data, such as `column:orders.views`, and not a bug. */
export const namesData = (ignored: string): boolean => /^(?:column|table|key):/.test(ignored);

/** What `--ignore` accepts: the names of the breaches and of the violations that reports show. */
const BUG_NAMES: readonly string[] = [...BREACH_NAMES, ...Object.keys(VIOLATIONS)];

/** The names of a table and of a column may contain further dots, as in `shop.orders.views`. */
const DATA_NAME = /^(?:key:.+|table:[^.\s].*(?<!\.)|column:[^.\s].*\..*[^.])$/;

/**
 * Parses one value of `--ignore`: the name of a bug, `column:TABLE.COLUMN`, `table:TABLE` or
 * `key:PATTERN`.
 * @throws UsageError
 */
export const bugNamed = (typed: string): string => {
  const name = typed.trim().toLowerCase();
  if (BUG_NAMES.includes(name) || DATA_NAME.test(name)) return name;
  if (namesData(name)) {
    throw new UsageError(`--ignore ${typed}: it names no table, column or key`, {
      hint: 'Such as column:orders.views, table:audit_log or key:views:*.',
    });
  }
  throw new UsageError(`--ignore ${typed}: no bug has this name`, {
    hint: 'The report names each bug, such as release:foreign-delete. For data, write column:orders.views, table:audit_log or key:views:*.',
  });
};

/**
 * Makes a parser for a comma-separated, repeatable option. `parse` validates each name, and
 * `choices` are only suggested by Tab completion.
 */
const eachName = (choices: readonly string[], parse: (name: string) => string) =>
  offering(choices, (text: string, before: readonly string[] = []) =>
    names(text, before).map(parse),
  );

export const RUN_OPTIONS = {
  replay: {
    flags: '--replay <folder>',
    description:
      'Repeat the run in this folder, with the same program, servers, variables and faults. `last` means the most recent run. You can also give the id of a finding, such as `race-7f3a`.',
    parse: offering(['last', RUN_FOLDERS], anyText),
    groups: { run: 'repeat' },
    inFile: false,
    stored: 'last command',
    changesVerdict: false,
  },
  lastFailed: {
    flags: '--last-failed',
    description: 'Repeat the runs that failed in the last command, with the same options.',
    groups: { run: 'repeat' },
    inFile: false,
    stored: 'never',
    changesVerdict: false,
  },
  watch: {
    flags: '--watch',
    description: 'Run again whenever a source file changes, beginning with the runs that failed.',
    groups: { run: 'repeat' },
    inFile: false,
    stored: 'never',
    changesVerdict: false,
  },
  trials: {
    flags: '--trials <n>',
    description: `Make each run this many times, and report how often it came out as expected. You can have at most ${MOST_TRIALS}.`,
    byDefault: '`1`',
    parse: wholeNumber('--trials', MOST_TRIALS),
    groups: { run: 'repeat' },
    stored: 'last command',
    changesVerdict: true,
  },
  untilViolation: {
    flags: '--until-violation',
    description: 'Stop repeating a run of `--trials` as soon as it has shown a violation.',
    groups: { run: 'repeat' },
    stored: 'last command',
    changesVerdict: true,
  },
  ignore: {
    flags: '--ignore <names>',
    description:
      'Accept a bug wherever it shows, by the name that the report gives it. To leave harmless data out of the comparison, write `column:TABLE.COLUMN`, `table:TABLE` or `key:PATTERN`. Put commas between several names.',
    parse: eachName(BUG_NAMES, bugNamed),
    variants: {
      hunt: {
        flags: '--ignore <causes>',
        description:
          'Leave out known bugs, with commas between them. Name one bug, such as `release:foreign-delete`, or all bugs of one cause: {choices}.',
        parse: names,
        choices: 'causes',
      },
    },
    groups: { test: 'passes', hunt: 'search' },
    api: listOf("a list of bugs, such as ['release:foreign-delete']"),
    apiMethods: ['test'],
    stored: 'recipe',
    changesVerdict: 'as a set',
  },
  require: {
    flags: '--require <situations>',
    description: `Let the test pass only if it has tested these situations. Put commas between them. They are ${SITUATION_IDS.map((id) => `\`${id}\``).join(', ')}. \`failover/lagging-standby\` requires \`failover\`, and lets the standby of PostgreSQL or MySQL lag.`,
    parse: eachName(CHOOSABLE_NAMES, situationNamed('--require')),
    groups: { test: 'passes' },
    api: listOf("a list of situations, such as ['long-work']"),
    apiMethods: ['test'],
    stored: 'never',
    changesVerdict: 'as a set',
  },
  only: {
    flags: '--only <situations>',
    description:
      'Test only these situations, and skip the experiments that they do not need. They have the same names as for `--require`. For example, `--only recovery` asks only whether each instance works again after a failover, and `--only demoted` plays just that row of its table. `recovery/demoted` and `recovery/demoted-data` are that kind on the server of `--on` and of `--data`.',
    byDefault: 'all situations',
    parse: eachName(CHOOSABLE_NAMES, situationNamed('--only')),
    variants: {
      hunt: {
        flags: '--only <part>',
        description:
          'Run only one part of the hunt. `single` tries a fault at each query, `further` tries pairs of faults, long waits and faults of servers, and `drawn` tries random schedules.',
        byDefault: 'all three',
        parse: offering(HUNT_PARTS, (text: string) => [oneOf('--only', HUNT_PARTS)(text)]),
      },
    },
    groups: { test: 'passes', hunt: 'search' },
    api: listOf("a list of situations, such as ['recovery']"),
    apiMethods: ['test'],
    stored: 'never',
    changesVerdict: 'as a set',
  },
  recoverWithin: {
    flags: '--recover-within <time>',
    description:
      'Fail the test with exit code 2 if an instance takes longer than this to work again after a failover, such as `10s`. The time counts from the promotion of the new primary. The test waits little longer than this for an instance that is stuck.',
    byDefault: 'an instance fails if it is still stuck after 90 s',
    parse: lengthOfTime('--recover-within'),
    groups: { test: 'passes' },
    api: wholeNumberFrom(1),
    apiMethods: ['test'],
    stored: 'never',
    changesVerdict: true,
  },
  outage: {
    flags: '--outage <time>',
    description:
      'Keep each server away for this long in the kind of failover `long-outage`, such as `2m`. The test plays that kind if `--only` or `--require` names it or `recovery`.',
    byDefault: '`90s`',
    parse: timeout('--outage'),
    groups: { test: 'passes' },
    api: TIMEOUT,
    apiMethods: ['test'],
    stored: 'never',
    changesVerdict: true,
  },
  anyFailure: {
    flags: '--any-failure',
    description:
      'Also report failures that no lock of this kind can avoid, such as an overlap after a holder was paused for longer than its lease.',
    groups: { hunt: 'search' },
    stored: 'never',
    changesVerdict: true,
  },
  accept: {
    flags: '--accept <scenario: reason>',
    description:
      "Accept whatever goes wrong in this scenario, and say why: `'pause-holder: jobs are idempotent'`. You can repeat this option. To accept only the problems that you have seen, use the command `accept`.",
    parse: acceptance,
    groups: { run: 'passes' },
    api: recordOf("an object with reasons, such as { 'pause-holder': 'our jobs are idempotent' }", [
      'string',
    ]),
    apiMethods: ['survives'],
    mergesByName: true,
    stored: 'recipe',
    changesVerdict: true,
  },
  baseline: {
    flags: '--baseline <file>',
    description:
      'Let the problems that this file accepts pass. One that has got worse still fails. The command `accept` writes the file.',
    byDefault: `\`${DEFAULT_BASELINE}\`, if it exists`,
    groups: { test: 'passes', run: 'passes' },
    api: text('the path of a file'),
    apiMethods: ['test'],
    stored: 'last command',
    changesVerdict: true,
  },
  updateBaseline: {
    flags: '--update-baseline',
    description:
      'Accept each problem that fails, and each warning, and remove the entries of the baseline that are no longer needed.',
    groups: { test: 'passes', run: 'passes' },
    api: BOOLEAN,
    apiMethods: ['test'],
    stored: 'never',
    changesVerdict: false,
  },
  reason: {
    flags: '--reason <text>',
    description: 'Record this reason with each entry that `--update-baseline` adds.',
    groups: { test: 'passes', run: 'passes' },
    api: text('a sentence'),
    apiMethods: ['test'],
    stored: 'never',
    changesVerdict: false,
  },
  failOnWarnings: {
    flags: '--fail-on-warnings',
    description:
      'Fail the test if a finding about your data is a warning, unless you have accepted it.',
    groups: { test: 'passes' },
    api: BOOLEAN,
    apiMethods: ['test'],
    needs: ['data check'],
    stored: 'never',
    changesVerdict: true,
  },
  expect: {
    flags: '--expect <outcome>',
    description:
      'Pass only with this outcome: `holds`, `violated`, `unavailable` or `any`. You can name the violation too, as in `violated:mutual-exclusion:split-brain`.',
    parse: offering(EXPECTED, anyText),
    groups: { run: 'passes' },
    stored: 'recipe',
    changesVerdict: true,
  },
  threshold: {
    flags: '--threshold <limit>',
    description:
      "Fail if a run misses this limit, such as `'wait.p99 < 500 ms'` or `'success > 20 %'`. You can repeat this option.",
    parse: repeated,
    groups: { run: 'passes' },
    stored: 'recipe',
    changesVerdict: true,
  },
  for: {
    flags: '--for <time>',
    description: 'Stop after this time, such as `90s`, `20m` or `1h`, and report what was found.',
    byDefault: '`10m`',
    parse: lengthOfTime('--for'),
    groups: { test: 'output', hunt: 'common' },
    api: wholeNumberFrom(1),
    apiMethods: ['test'],
    stored: 'never',
    changesVerdict: false,
  },
  resume: {
    flags: '--resume',
    description: 'Continue the last hunt in this folder.',
    groups: { hunt: 'common' },
    stored: 'never',
    changesVerdict: false,
  },
  jobs: {
    flags: '--jobs <n>',
    description: 'Make this many runs at once, each on servers of its own.',
    byDefault: 'one for each processor in Docker, and two to six for each without Docker',
    parse: wholeNumber('--jobs'),
    groups: { test: 'output', run: 'time', hunt: 'output' },
    stored: 'last command',
    changesVerdict: false,
  },
  budget: {
    flags: '--budget <time>',
    description:
      'Run the most informative scenarios that fit into this time, such as `20m`, and skip the others.',
    parse: lengthOfTime('--budget'),
    groups: { run: 'time' },
    stored: 'never',
    changesVerdict: true,
  },
  earlier: {
    flags: '--earlier <report>',
    description:
      'Tell `--budget` what has been run before, so that the other scenarios get their turn. Give a JSON report or a folder of runs. You can repeat this option.',
    parse: repeated,
    groups: { run: 'time' },
    stored: 'never',
    changesVerdict: false,
  },
  shard: {
    flags: '--shard <i/n>',
    description:
      'Do only one part of the work, to share it among several machines. `2/4` is the second of four parts, and `redlock-chaos merge` joins their JSON reports.',
    parse: shard,
    groups: { test: 'output', run: 'time', hunt: 'search' },
    stored: 'never',
    changesVerdict: false,
  },
  retries: {
    flags: '--retries <n>',
    description:
      'Try a run again up to this many times if it proved nothing, for example because its fault came too late. `0` turns this off.',
    byDefault: '`2`',
    parse: wholeNumber('--retries'),
    groups: { test: 'output', run: 'repeat' },
    api: wholeNumberFrom(0),
    apiMethods: ['test', 'survives'],
    stored: 'last command',
    changesVerdict: false,
  },
  skip: {
    flags: '--skip <names>',
    description:
      'Leave out these scenarios, with commas between them. To see their names, run `npx redlock-chaos list`.',
    parse: names,
    choices: 'scenarios',
    variants: {
      test: {
        description:
          'Leave out these situations, kinds of failover or scenarios, with commas between them, such as `recovery/silent`. A name that a scenario shares with a situation means the scenario, so write `failover/all` for that whole situation.',
        parse: offering(SKIPPABLE_NAMES, names),
      },
    },
    groups: { test: 'passes', run: 'repeat' },
    api: listOf("a list of situations, kinds or scenarios, such as ['recovery/silent']"),
    apiMethods: ['test'],
    stored: 'last command',
    changesVerdict: 'as a set',
  },
  seed: {
    flags: '--seed <text>',
    description: 'Make the same random choices as an earlier command that had this seed.',
    byDefault: 'a new seed',
    groups: { test: 'output', run: 'repeat', hunt: 'search' },
    stored: 'recipe',
    changesVerdict: true,
  },
} as const satisfies OptionTable;
