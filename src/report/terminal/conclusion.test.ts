import { describe, expect, it } from 'vitest';
import type { RunResult } from '../../model/verdict.ts';
import { breachedRun, FOREIGN_DELETE } from '../breach.fixture.ts';
import {
  accepted,
  BUG,
  failed,
  inOneLine,
  LIMIT,
  LOCK,
  PRECAUTION,
  passed,
  printed,
  runOf,
  SAFE,
  SLOW,
  testOf,
  UNPROVED,
} from '../custom-lock.fixture.ts';
import { renderConclusion } from './conclusion.ts';

const afterRun = (...command: Parameters<typeof runOf>): string =>
  inOneLine(printed(runOf(...command)));

it('begins with what is wrong with this lock, and says what to change', () => {
  const bugs = ['delayed-release', 'late-release'].map((name) =>
    failed(name, breachedRun(name, FOREIGN_DELETE)),
  );
  const inShort = 'c3 got the lock while c1 had it.';
  const lapse = { ...PRECAUTION, inShort, advice: 'Renew the lease.' };
  const limit = failed('crash-restart', { mistakes: [], inShort });
  expect(
    printed(runOf([SAFE, UNPROVED, limit, lapse, ...bugs]), { width: 90 }),
  ).toMatchInlineSnapshot(`
    "
     Your lock is not safe: it deletes another holder's key. 1 bug, 1 missing precaution and 1
     limit fail the test.

     Your lock (python worker.py) on one Redis: what if
     the work outlasts the lease  ✗ missing precaution: work can run twice at once #2
     the holder dies              ✓ survives: the other instances go on
     the holder is paused         ✗ bug: an instance frees or changes another's lock #1
     a query is slow or lost      ✗ bug: an instance frees or changes another's lock #1 #4
     a server restarts            ✗ limit: work can run twice at once #3

     ✗ 1  It deletes another holder's key (bug, release:foreign-delete)
          c1 deleted c2's key.
          It shows in delayed-release and late-release.
          c1       GET orders  "c1-7f3a", held back by the test for 3.1 s
          redis-1  orders expires
          c2       SET orders c2-91be NX PX 3000  OK
          c1       DEL orders  1, and the key was c2's
          To fix: Compare and delete in one request: a script, or DELEX … IFEQ.
     ✗ 2  It does not renew its lease, so longer work loses the lock
          c3 got the lock while c1 had it.
          It shows in long-work.
     ✗ 3  Work can run twice at once if a server restarts
          c3 got the lock while c1 had it.
          It shows in crash-restart.
     ? 4  A run proved nothing
          The lock was never wanted by two at once.
          It shows in latency.
     c1 and c2 are instances of your program.

     Not tested
     – what happens if the holder is cut off, a clock jumps or a deploy stops the holder (this
       command left it out)
     – what happens if the servers fail over (needs --on sentinel)

     The proof and the fix: npx redlock-chaos report 1
     To accept what you can live with:
       npx redlock-chaos accept 2 3 4 --answer a1b2c3 --reason '…'

     Your lock is not safe: it deletes another holder's key. 1 bug, 1 missing precaution and 1
     limit fail the test.
    "
  `);
});

it('fits a correct lock on one screen, and never calls its limits "not safe"', () => {
  const results = testOf(
    [SAFE, LIMIT, PRECAUTION].map((run) => ({ ...run, outcome: ['Two met.'] })),
  );
  expect(printed(results, { width: 80 }).trim().split('\n').length).toBeLessThanOrEqual(30);
  expect(printed(results) + printed(results, { verbose: true })).not.toMatch(/not safe/i);
});

it('explains on demand what no lock of this kind survives', () => {
  expect(inOneLine(printed(runOf([SAFE, LIMIT]), { verbose: true }))).toContain('not your fault');
});

describe('the command that accepts problems', () => {
  it('names all limits at once, and no bug beside them', () => {
    expect(afterRun([LIMIT, PRECAUTION])).toContain(
      "redlock-chaos accept all --answer a1b2c3 --reason '…'",
    );
    expect(afterRun([LIMIT, BUG])).toContain("redlock-chaos accept 2 --answer a1b2c3 --reason '…'");
  });

  it('is not offered if nothing fails', () => {
    expect(afterRun([SAFE, accepted(LIMIT)])).not.toContain('redlock-chaos accept');
  });
});

it('says after a single run that it is not the full answer', () => {
  const after = (run: RunResult, more = {}): string => afterRun([run], more);
  expect(after(passed('baseline'))).toContain(
    '9 of the 9 scenario groups (`npx redlock-chaos test',
  );
  expect(after(SAFE)).toContain('8 of the 9 scenario groups');
  expect(after(SAFE, { isReplay: true })).toContain('run your `test` command again');
  expect(after(SAFE, { isRepeat: true })).toContain('Only earlier failures were repeated');
  expect(after({ ...LIMIT, scenario: 'failover', topology: 'sentinel' })).toMatch(
    /works again.*test --only failover,recovery/,
  );
  expect(after({ ...SAFE, lock: 'sentinel' })).toBe('');
});

it.each([
  [testOf([SAFE, accepted(BUG)]), 'jobs are idempotent'],
  [testOf([SAFE, BUG], { ignored: ['mutual-exclusion:split-brain'] }), '--ignore names it'],
  [runOf([SAFE, { ...BUG, expected: 'violated', asExpected: true }]), '--expect names it'],
])('still lists a bug that does not fail, and says why (%#)', (results, reason) => {
  expect(inOneLine(printed(results))).toMatch(
    new RegExp(`! bug: work can run twice at once #1 .*! 1 It lets two .* Accepted: ${reason}`),
  );
});

it('tells a lock that is only slow from one that stands still', () => {
  expect(afterRun([SAFE, SLOW])).toMatch(/✗ too slow.*wait\.p99 < 9 s: it was 20 s\./);
});

it('names the built-in MariaDB', () => {
  const runs = [
    { ...LIMIT, topology: 'other', on: 'mysql' as const },
    { ...BUG, topology: 'other' },
  ];
  expect(printed(testOf(runs))).toContain('on MariaDB: what if');
});

it.each([
  ['green', 32, [SAFE, SAFE]],
  ['yellow', 33, [SAFE, accepted(LIMIT)]],
  ['yellow', 33, [SAFE, UNPROVED]],
  ['red', 31, [SAFE, LIMIT]],
])('paints the headline %s (%#)', (_, code, runs) => {
  const text = renderConclusion(testOf(runs), {}, { width: 200, color: true, unicode: true });
  expect(text.split('\n')[1]).toContain(`\u001b[${code}m`);
});

it.each([false, true])('lets no name reach the terminal as a command (verbose: %s)', (verbose) => {
  const names = { lock: '\u001b[2Jx', scenario: '\u001b]0;y' };
  const runs = [SAFE, LIMIT, BUG, UNPROVED].map((run) => ({ ...run, ...names }));
  expect(printed(testOf(runs), { verbose })).not.toContain('\u001b');
});

it.each([60, 80, 100])('keeps within %i columns', (width) => {
  const reason = `deploy needs ${'much '.repeat(40)}`;
  const skipped = [{ lock: LOCK, scenario: 'deploy', reason }];
  const runs = [
    SAFE,
    PRECAUTION,
    passed('deploy-timeout'),
    breachedRun('delayed-release', FOREIGN_DELETE),
  ];
  const text = printed(runOf(runs, { skipped }), { width });
  expect(inOneLine(text)).toContain('deploy needs much');
  expect(text.split('\n').filter((line) => line.length > width)).toEqual([]);
});

it('names a scenario that was asked for, and does not fit the lock', () => {
  const reason = 'needs a lock that renews its lease';
  const skipped = [{ scenario: 'late-extend', lock: LOCK, reason }];
  expect(afterRun([SAFE], { skipped })).toContain(`Not tested – late-extend (${reason})`);
});
