/** The options that describe a lock: its lease, what it promises, and how the test sees it. */

import { LONGEST_TIMEOUT } from '../long-wait.ts';
import { parsePeriod } from '../period.ts';
import { MOST_CONTENDERS } from '../scenario.ts';
import type { Millis } from '../time.ts';
import type { OptionTable } from './option.ts';
import { lengthOfTime, nameAndValue, repeated, wholeNumber } from './parsers.ts';
import { BOOLEAN, isNames, MILLIS_UP_TO_A_DAY, text, wholeNumberFrom } from './rules.ts';

/** A lock that can renew its lease for this long can do so for ever. */
const LONGEST_WORK: Millis = 600_000;

/** Validates a period, but keeps it as text. */
const period = (text: string): string => {
  parsePeriod(text);
  return text;
};

export const LOCK_OPTIONS = {
  ttl: {
    flags: '--ttl <time>',
    description:
      "Ask for a lease of this length, such as `10s`, up to `1d`. In a test of the data, give your application's longest lease or timeout. A bare number from 1000 on means milliseconds.",
    byDefault: "the scenario's lease, or `2s` in a test of the data",
    parse: lengthOfTime('--ttl', { bareUnit: 'ms', most: LONGEST_TIMEOUT }),
    topic: 'lock',
    commands: ['test', 'run', 'hunt'],
    api: MILLIS_UP_TO_A_DAY,
    stored: 'recipe',
    changesVerdict: true,
  },
  work: {
    flags: '--work <time>',
    description: 'Let each holder work for this long, up to `10m`.',
    parse: lengthOfTime('--work', { most: LONGEST_WORK }),
    topic: 'lock',
    commands: ['test', 'run'],
    stored: 'recipe',
    changesVerdict: true,
  },
  contenders: {
    flags: '--contenders <n>',
    description: `Let this many instances compete for the lock. You can have at most ${MOST_CONTENDERS}.`,
    parse: wholeNumber('--contenders', MOST_CONTENDERS),
    topic: 'lock',
    commands: ['test', 'run'],
    stored: 'recipe',
    changesVerdict: true,
  },
  permits: {
    flags: '--permits <n>',
    description: 'Test a semaphore, which may have this many holders at once.',
    parse: wholeNumber('--permits'),
    topic: 'lock',
    commands: ['test', 'run', 'hunt'],
    api: wholeNumberFrom(1),
    stored: 'recipe',
    changesVerdict: true,
  },
  readWrite: {
    flags: '--read-write',
    description: 'Test a read-write lock.',
    topic: 'lock',
    commands: ['test', 'run', 'hunt'],
    api: BOOLEAN,
    stored: 'recipe',
    changesVerdict: true,
  },
  oncePer: {
    flags: '--once-per <period>',
    description:
      'Test a scheduled job, which must run once in each period of this length, such as `1d`.',
    parse: period,
    topic: 'jobs',
    commands: ['test', 'run', 'hunt'],
    api: text("a period, such as '2s'"),
    stored: 'recipe',
    changesVerdict: true,
  },
  leader: {
    flags: '--leader',
    description: 'Test a leader election.',
    topic: 'lock',
    commands: ['test', 'run', 'hunt'],
    api: BOOLEAN,
    stored: 'recipe',
    changesVerdict: true,
  },
  reentrant: {
    flags: '--reentrant',
    description: 'Test a reentrant lock.',
    topic: 'lock',
    commands: ['test', 'run', 'hunt'],
    api: BOOLEAN,
    stored: 'recipe',
    changesVerdict: true,
  },
  key: {
    flags: '--key <pattern>',
    description: "Treat the Redis keys that match this pattern, such as `'order:*'`, as your lock.",
    topic: 'lock',
    commands: ['test', 'run', 'hunt'],
    api: text("a pattern, such as 'order:*'"),
    stored: 'service',
    changesVerdict: true,
  },
  enter: {
    flags: '--enter <message>',
    description:
      "Take this log message to mean that an instance has got the lock, as in `'BEGIN job {key}'`.",
    parse: repeated,
    repeats: true,
    topic: 'lock',
    commands: ['test', 'run', 'hunt'],
    api: ["a list of messages, such as ['BEGIN job {key}']", isNames],
    stored: 'service',
    changesVerdict: true,
  },
  exit: {
    flags: '--exit <message>',
    description:
      'Take this log message to mean that an instance has finished its work under the lock.',
    parse: repeated,
    repeats: true,
    topic: 'lock',
    commands: ['test', 'run', 'hunt'],
    api: ["a list of messages, such as ['END job {key}']", isNames],
    stored: 'service',
    changesVerdict: true,
  },
  lockOption: {
    flags: '--lock-option <name=value>',
    description: "Set an option of a built-in lock. `list` with the lock's name shows them.",
    parse: nameAndValue('--lock-option'),
    repeats: true,
    topic: 'lock',
    commands: ['test', 'run', 'hunt'],
    mergesByName: true,
    stored: 'recipe',
    changesVerdict: true,
  },
} as const satisfies OptionTable;
