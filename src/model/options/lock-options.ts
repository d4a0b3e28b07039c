/** The options that describe a lock: its lease, what it promises, and how the test sees it. */

import { parsePeriod } from '../period.ts';
import { MOST_CONTENDERS } from '../scenario.ts';
import type { OptionTable } from './option.ts';
import { nameAndValue, repeated, wholeNumber, workTime } from './parsers.ts';
import { BOOLEAN, isNames, text, wholeNumberFrom } from './rules.ts';

/** Validates a period, but keeps it as text. */
const period = (text: string): string => {
  parsePeriod(text);
  return text;
};

export const LOCK_OPTIONS = {
  ttl: {
    flags: '--ttl <ms>',
    description:
      'Ask for a lease of this many milliseconds, which your program gets in `LOCK_TTL_MS`. In a test of the data, give the longest lease or timeout of your application, so that the delays outlast it.',
    byDefault: 'the lease of each scenario, or `2000` in a test of the data',
    parse: wholeNumber('--ttl'),
    groups: { test: 'lock', run: 'lock', hunt: 'search' },
    api: wholeNumberFrom(1),
    stored: 'recipe',
    changesVerdict: true,
  },
  work: {
    flags: '--work <time>',
    description: 'Let each holder work for this long, such as `30s`. The most is `10m`.',
    byDefault: 'the time of each scenario',
    parse: workTime,
    groups: { test: 'lock', run: 'lock' },
    stored: 'recipe',
    changesVerdict: true,
  },
  contenders: {
    flags: '--contenders <n>',
    description: `Let this many instances compete for the lock. You can have at most ${MOST_CONTENDERS}.`,
    byDefault: 'the number of each scenario',
    parse: wholeNumber('--contenders', MOST_CONTENDERS),
    groups: { test: 'lock', run: 'lock' },
    stored: 'recipe',
    changesVerdict: true,
  },
  permits: {
    flags: '--permits <n>',
    description: 'Test a semaphore, which may have this many holders at once.',
    byDefault: '`1`',
    parse: wholeNumber('--permits'),
    groups: { test: 'lock', run: 'promises', hunt: 'promises' },
    api: wholeNumberFrom(1),
    stored: 'recipe',
    changesVerdict: true,
  },
  readWrite: {
    flags: '--read-write',
    description:
      'Test a read-write lock. Readers may hold it together, but a writer must be alone.',
    groups: { test: 'lock', run: 'promises', hunt: 'promises' },
    api: BOOLEAN,
    stored: 'recipe',
    changesVerdict: true,
  },
  oncePer: {
    flags: '--once-per <period>',
    description:
      'Test a scheduled job, which must run once in each period of this length, such as `1m` or `1d`.',
    parse: period,
    groups: { test: 'worker', run: 'promises', hunt: 'promises' },
    api: text("a period, such as '2s'"),
    stored: 'recipe',
    changesVerdict: true,
  },
  leader: {
    flags: '--leader',
    description:
      'Test a leader election. There must never be two leaders, and another instance must take over when the leader dies. A leader need not release anything.',
    groups: { test: 'lock', run: 'promises', hunt: 'promises' },
    api: BOOLEAN,
    stored: 'recipe',
    changesVerdict: true,
  },
  reentrant: {
    flags: '--reentrant',
    description:
      'Test a reentrant lock. Each holder takes it twice, and must still have it after the inner release.',
    groups: { test: 'lock', run: 'promises', hunt: 'promises' },
    api: BOOLEAN,
    stored: 'recipe',
    changesVerdict: true,
  },
  key: {
    flags: '--key <pattern>',
    description:
      "Treat these Redis keys as your application's lock. The pattern may have one `*`, as in `'order:*'`.",
    byDefault: 'the test finds the lock in the commands that it sees',
    groups: { test: 'lock', run: 'application', hunt: 'application' },
    api: text("a pattern, such as 'order:*'"),
    stored: 'service',
    changesVerdict: true,
  },
  enter: {
    flags: '--enter <message>',
    description:
      "Take this log message to mean that an instance has got the lock, as in `'BEGIN job {key}'`. You can repeat this option.",
    parse: repeated,
    groups: { test: 'lock', run: 'application', hunt: 'application' },
    api: ["a list of messages, such as ['BEGIN job {key}']", isNames],
    stored: 'service',
    changesVerdict: true,
  },
  exit: {
    flags: '--exit <message>',
    description:
      "Take this log message to mean that an instance has finished its work under the lock, as in `'END job {key}'`. You can repeat this option.",
    parse: repeated,
    groups: { test: 'lock', run: 'application', hunt: 'application' },
    api: ["a list of messages, such as ['END job {key}']", isNames],
    stored: 'service',
    changesVerdict: true,
  },
  lockOption: {
    flags: '--lock-option <name=value>',
    description:
      'Set an option of a built-in lock. To see the options of a lock, run a command such as `npx redlock-chaos list redlock`. You can repeat this option.',
    parse: nameAndValue('--lock-option'),
    groups: { test: 'lock', run: 'lock', hunt: 'search' },
    mergesByName: true,
    stored: 'recipe',
    changesVerdict: true,
  },
} as const satisfies OptionTable;
