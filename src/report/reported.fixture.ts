/**
 * Ready-made input for the tests of report formats: a command with one run of each outcome, one
 * with hostile names, and one with a retried run.
 */

import type { Reported } from './report.ts';
import { result } from './result.fixture.ts';

/**
 * A name full of markup and control characters, which every format must escape. Locks, scenarios
 * and keys can have any name.
 */
export const HOSTILE =
  ']]></failure><script>alert(1)</script> | `x` ``` *b* [a](b) :key: %0A\n::error::x\r\u001b[2J\u0000\ud800\u202e --> {{ &amp; "\'\n```\n</code>';

export const reported = (overrides: Partial<Reported> = {}): Reported => ({
  version: '1.0.0',
  answerId: 'a1b2c3',
  runs: [
    result(),
    result({ lock: 'redlock', verdict: 'holds', expected: 'holds' }),
    result({ lock: 'mine', expected: 'holds', asExpected: false, exitCode: 1 }),
    result({
      lock: 'slow',
      verdict: 'unavailable',
      expected: 'holds',
      asExpected: false,
      exitCode: 2,
      outcome: ['Nobody got in.'],
    }),
    result({
      lock: 'lazy',
      verdict: 'inconclusive',
      asExpected: false,
      exitCode: 3,
      checks: [],
      doubts: ['Nobody contended.'],
    }),
    result({ lock: 'tame', verdict: 'holds', asExpected: false, exitCode: 3 }),
    result({
      scenario: 'baseline',
      verdict: 'inconclusive',
      asExpected: false,
      exitCode: 4,
      failure: 'redis-1 ended.',
    }),
  ],
  skipped: [{ scenario: 'baseline', lock: 'etcd', reason: 'it is not for one Redis' }],
  historyOf: async function* () {},
  display: { width: 100, color: false, unicode: true, cwd: '/work' },
  ...overrides,
});

export const hostile = (): Reported => {
  const run = result({
    scenario: HOSTILE,
    lock: HOSTILE,
    asExpected: false,
    exitCode: 1,
    checks: [],
    outcome: [HOSTILE],
    doubts: [HOSTILE],
  });
  return reported({
    runs: [run],
    skipped: [{ scenario: HOSTILE, lock: HOSTILE, reason: HOSTILE }],
    failure: HOSTILE,
  });
};

/** One run that held at its second try. */
export const repeated = (): Reported => {
  const command = reported();
  const tries = [
    { seed: '7f3a', verdict: 'inconclusive', folder: `${command.display.cwd}/runs/first` },
    { seed: '7f3a-2', verdict: 'holds', folder: `${command.display.cwd}/runs/second` },
  ] as const;
  return { ...command, runs: [result({ tries })] };
};
