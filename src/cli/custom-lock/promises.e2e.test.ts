/**
 * Real libraries that promise more than a mutex, as their starters use them: every run has the
 * verdict that `docs/concepts/which-lock.md` states.
 */
// @module-tag nightly
// @module-tag long
// @module-tag prepared
import { afterAll, expect, it } from 'vitest';
import type { RunResult } from '../../model/verdict.ts';
import { leftBehind, RunningCommand } from '../command.fixture.ts';
import { expectRuns } from '../expect-run.fixture.ts';
import { ownLock } from '../own-locks.fixture.ts';

const SAFE = { verdict: 'holds', asExpected: true } as const;
const NOT_SAFE = { verdict: 'violated', asExpected: false } as const;

const shedLock = ownLock('once-per');
/** A failover must fit into half a period. */
const slowShedLock = {
  ...shedLock,
  words: shedLock.words.with(shedLock.words.indexOf('--once-per') + 1, '15s'),
};

afterAll(async () => {
  expect(await leftBehind()).toEqual([]);
});

/** The first two mostly wait, for leases and periods of 15 s. */
const LIBRARIES = [
  [
    "client-go's election",
    ownLock('election'),
    'kubernetes',
    { baseline: SAFE, 'pause-holder': NOT_SAFE },
  ],
  [
    'a job behind ShedLock, with a long period,',
    slowShedLock,
    'postgresql',
    { failover: NOT_SAFE },
  ],
  [
    "Curator's semaphore",
    ownLock('curator'),
    'zookeeper',
    { baseline: SAFE, 'pause-holder': NOT_SAFE, failover: SAFE },
  ],
  [
    "Redisson's read-write lock",
    ownLock('read-write'),
    'sentinel',
    { baseline: SAFE, 'pause-holder': NOT_SAFE, failover: NOT_SAFE },
  ],
  [
    "redis-semaphore's semaphore",
    ownLock('semaphore'),
    'sentinel',
    { baseline: SAFE, 'pause-holder': NOT_SAFE, failover: NOT_SAFE },
  ],
  ['a job behind ShedLock', shedLock, 'postgresql', { baseline: SAFE, 'pause-holder': SAFE }],
] as const;

for (const [library, { isBuilt, words }, on, outcomes] of LIBRARIES) {
  it.runIf(isBuilt).concurrent(`${library} on ${on}`, async () => {
    const scenarios = Object.keys(outcomes).join();
    using command = new RunningCommand([
      'run',
      scenarios,
      '--skip',
      'failover-renewing',
      '--on',
      on,
      '--infra',
      'local',
      '--jobs',
      '1',
      '--retries',
      '0',
      '--json',
      ...words,
    ]);
    const { stdout, stderr } = await command.finished;
    if (stdout === '') throw new Error(stderr);
    const { runs } = JSON.parse(stdout) as { runs: RunResult[] };
    expectRuns(runs, Object.values(outcomes));
    // Each failure is a limit of its servers or of leases, and no bug of the library.
    expect(runs.flatMap(({ mistakes = [] }) => mistakes)).toEqual([]);
  });
}
