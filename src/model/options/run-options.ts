/** The options that choose the runs of a command, spread them over time, and say what passes. */

import { UsageError } from '../errors.ts';
import { BREACH_NAMES, VIOLATIONS } from '../failures.ts';
import { DEFAULT_BASELINE } from '../problem.ts';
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
  treeNames,
  wholeNumber,
} from './parsers.ts';
import {
  BOOLEAN,
  listOf,
  MILLIS_UP_TO_A_DAY,
  recordOf,
  TIMEOUT,
  text,
  wholeNumberFrom,
} from './rules.ts';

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
    description: 'Repeat the run in this folder. You can also give `last`, or the id of a finding.',
    parse: offering(['last', RUN_FOLDERS], anyText),
    topic: 'repeat',
    commands: ['run'],
    inFile: false,
    stored: 'last command',
    changesVerdict: false,
  },
  lastFailed: {
    flags: '--last-failed',
    description: 'Repeat the runs that failed in the last command.',
    topic: 'repeat',
    commands: ['run'],
    inFile: false,
    stored: 'never',
    changesVerdict: false,
  },
  watch: {
    flags: '--watch',
    description: 'Run again whenever a source file changes.',
    topic: 'repeat',
    commands: ['run'],
    inFile: false,
    stored: 'never',
    changesVerdict: false,
  },
  trials: {
    flags: '--trials <n>',
    description: `Make this many repetitions of each run. You can have at most ${MOST_TRIALS}.`,
    parse: wholeNumber('--trials', MOST_TRIALS),
    topic: 'repeat',
    commands: ['run'],
    stored: 'last command',
    changesVerdict: true,
  },
  untilViolation: {
    flags: '--until-violation',
    description: 'Stop the repetitions at the first violation.',
    topic: 'repeat',
    commands: ['run'],
    stored: 'last command',
    changesVerdict: true,
  },
  ignore: {
    flags: '--ignore <names>',
    description:
      'Accept a bug by the name that the report gives it. To leave data out of the comparison, write `column:TABLE.COLUMN`, `table:TABLE` or `key:PATTERN`.',
    parse: eachName(BUG_NAMES, bugNamed),
    variants: {
      hunt: {
        flags: '--ignore <causes>',
        description:
          'Leave out a known bug, such as `release:foreign-delete`, or all bugs of one cause: {choices}.',
        parse: names,
        choices: 'causes',
      },
    },
    repeats: true,
    topic: 'passes',
    commands: ['test', 'hunt'],
    api: listOf("a list of bugs, such as ['release:foreign-delete']"),
    apiMethods: ['test'],
    stored: 'recipe',
    changesVerdict: 'as a set',
  },
  require: {
    flags: '--require <names>',
    description:
      'Let the test pass only if it has tested these groups or scenarios, such as `holder-dies,recovery`. If one of them runs only on request, naming it here adds it to the test.',
    parse: treeNames(),
    repeats: true,
    topic: 'passes',
    commands: ['test'],
    api: listOf("a list of groups or scenarios, such as ['long-work']"),
    apiMethods: ['test'],
    stored: 'never',
    changesVerdict: 'as a set',
  },
  only: {
    flags: '--only <names>',
    description:
      'Test only these groups or scenarios, such as `recovery` or `demoted`, or `all`. `npx redlock-chaos list` prints their names.',
    byDefault: 'all scenarios that fit your program, except those that run only on request',
    parse: treeNames({ takesAll: true }),
    variants: {
      hunt: {
        flags: '--only <part>',
        description:
          'Try only a fault at each query (`single`), pairs of faults and outages (`further`), or random schedules (`drawn`).',
        byDefault: undefined,
        repeats: false,
        parse: offering(HUNT_PARTS, (text: string) => [oneOf('--only', HUNT_PARTS)(text)]),
      },
    },
    repeats: true,
    topic: 'choice',
    commands: ['test', 'hunt'],
    api: listOf("a list of groups or scenarios, such as ['recovery']"),
    apiMethods: ['test'],
    stored: 'never',
    changesVerdict: 'as a set',
  },
  recoverWithin: {
    flags: '--recover-within <time>',
    description:
      'Fail if an instance needs longer than this to work again after a new primary is promoted.',
    byDefault: 'it fails if it is still stuck after 90 s',
    parse: timeout('--recover-within'),
    topic: 'passes',
    commands: ['test'],
    api: MILLIS_UP_TO_A_DAY,
    apiMethods: ['test'],
    stored: 'never',
    changesVerdict: true,
  },
  outage: {
    flags: '--outage <time>',
    description: 'Keep each server away for this long in the failover `long-outage`.',
    byDefault: '`90s`',
    parse: timeout('--outage'),
    topic: 'choice',
    commands: ['test'],
    api: TIMEOUT,
    apiMethods: ['test'],
    stored: 'never',
    changesVerdict: true,
  },
  anyFailure: {
    flags: '--any-failure',
    description: 'Also report failures that no lock of this kind can avoid.',
    topic: 'choice',
    commands: ['hunt'],
    stored: 'never',
    changesVerdict: true,
  },
  accept: {
    flags: '--accept <scenario: reason>',
    description:
      "Accept whatever goes wrong in this scenario, as in `'pause-holder: jobs are idempotent'`.",
    parse: acceptance,
    repeats: true,
    topic: 'passes',
    commands: ['run'],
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
    description: 'Let the problems in this file pass, unless they have got worse.',
    byDefault: `\`${DEFAULT_BASELINE}\``,
    topic: 'passes',
    commands: ['test', 'run'],
    api: text('the path of a file'),
    apiMethods: ['test'],
    stored: 'last command',
    changesVerdict: true,
  },
  updateBaseline: {
    flags: '--update-baseline',
    description:
      'Accept all current problems and warnings, and remove obsolete entries from the baseline.',
    topic: 'passes',
    commands: ['test', 'run'],
    api: BOOLEAN,
    apiMethods: ['test'],
    stored: 'never',
    changesVerdict: false,
  },
  reason: {
    flags: '--reason <text>',
    description: 'Record this reason with each new entry of the baseline.',
    topic: 'passes',
    commands: ['test', 'run'],
    api: text('a sentence'),
    apiMethods: ['test'],
    stored: 'never',
    changesVerdict: false,
  },
  failOnWarnings: {
    flags: '--fail-on-warnings',
    description: 'Fail on a warning about your data too.',
    topic: 'passes',
    commands: ['test'],
    api: BOOLEAN,
    apiMethods: ['test'],
    needs: ['data check'],
    stored: 'never',
    changesVerdict: true,
  },
  expect: {
    flags: '--expect <outcome>',
    description:
      'Pass only with this outcome: `holds`, `violated`, `unavailable`, `any`, or one violation, such as `violated:mutual-exclusion`.',
    parse: offering(EXPECTED, anyText),
    topic: 'passes',
    commands: ['run'],
    stored: 'recipe',
    changesVerdict: true,
  },
  threshold: {
    flags: '--threshold <limit>',
    description: "Fail if a run misses this limit, such as `'wait.p99 < 500ms'`.",
    parse: repeated,
    repeats: true,
    topic: 'passes',
    commands: ['run'],
    stored: 'recipe',
    changesVerdict: true,
  },
  for: {
    flags: '--for <time>',
    description: 'Stop after this time, and report what was found.',
    byDefault: '`10m`',
    parse: lengthOfTime('--for'),
    topic: 'time',
    commands: ['test', 'hunt', 'shrink'],
    api: wholeNumberFrom(1),
    apiMethods: ['test'],
    stored: 'never',
    changesVerdict: false,
  },
  resume: {
    flags: '--resume',
    description: 'Continue the last hunt in this folder.',
    topic: 'repeat',
    commands: ['hunt'],
    stored: 'never',
    changesVerdict: false,
  },
  jobs: {
    flags: '--jobs <n>',
    description: 'Make this many runs at once, each on its own servers.',
    byDefault: 'a number that suits your processors',
    parse: wholeNumber('--jobs'),
    topic: 'time',
    commands: ['test', 'run', 'hunt', 'shrink'],
    stored: 'last command',
    changesVerdict: false,
  },
  budget: {
    flags: '--budget <time>',
    description: 'Run only the most informative scenarios that fit into this time.',
    parse: lengthOfTime('--budget'),
    topic: 'time',
    commands: ['run'],
    stored: 'never',
    changesVerdict: true,
  },
  earlier: {
    flags: '--earlier <report>',
    description:
      'Let `--budget` prefer the scenarios that this JSON report or folder of runs lacks.',
    parse: repeated,
    repeats: true,
    topic: 'time',
    commands: ['run'],
    stored: 'never',
    changesVerdict: false,
  },
  shard: {
    flags: '--shard <i/n>',
    description:
      'Do only this part of the work, such as `2/4`. The command `merge` joins the parts.',
    parse: shard,
    topic: 'time',
    commands: ['test', 'run', 'hunt'],
    stored: 'never',
    changesVerdict: false,
  },
  retries: {
    flags: '--retries <n>',
    description: 'Try a run again up to this many times if it proved nothing.',
    byDefault: '`2`',
    parse: wholeNumber('--retries'),
    topic: 'repeat',
    commands: ['test', 'run'],
    api: wholeNumberFrom(0),
    apiMethods: ['test', 'survives'],
    stored: 'last command',
    changesVerdict: false,
  },
  skip: {
    flags: '--skip <names>',
    description: 'Leave out these groups or scenarios, such as `clock-jump,long-outage`.',
    parse: treeNames(),
    repeats: true,
    topic: 'choice',
    commands: ['test', 'run'],
    api: listOf("a list of groups or scenarios, such as ['silent']"),
    apiMethods: ['test'],
    stored: 'last command',
    changesVerdict: 'as a set',
  },
  seed: {
    flags: '--seed <text>',
    description: 'Make the same random choices as an earlier command with this seed.',
    topic: 'repeat',
    commands: ['test', 'run', 'hunt'],
    stored: 'recipe',
    changesVerdict: true,
  },
} as const satisfies OptionTable;
