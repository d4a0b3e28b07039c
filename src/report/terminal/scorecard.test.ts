import { expect, it } from 'vitest';
import type { Finding, RunResult } from '../../model/verdict.ts';
import { breachedRun, FOREIGN_DELETE } from '../breach.fixture.ts';
import { check, result } from '../result.fixture.ts';
import { scorecardOf } from '../scorecard/scorecard.ts';
import { renderConclusion } from './conclusion.ts';
import { renderScorecard } from './scorecard.ts';

const PLAIN = { width: 90, color: false, unicode: true, docs: 'node_modules/redlock-chaos/docs' };
const LOCK = { lock: 'python worker.py' };
const coverage = { ...check('coverage', 'pass', '', ''), values: { grants: 44, contended: 31 } };
const SAFE = result({
  ...LOCK,
  scenario: 'baseline',
  verdict: 'holds',
  expected: 'holds',
  checks: [coverage],
});
const OPEN = result({
  ...LOCK,
  scenario: 'latency',
  verdict: 'inconclusive',
  asExpected: false,
  doubts: ['The lock was never wanted by two at once.'],
});
const BAD = result({
  ...LOCK,
  expected: 'holds',
  asExpected: false,
  exitCode: 1,
  inShort: 'c3 got the lock while c1 had it. redis-7 became the primary without the key.',
});

const OF_ITS_KIND = { ...BAD, scenario: 'split-brain', mistakes: [] };
const card = (runs: readonly RunResult[], verbose = false): string =>
  renderScorecard(scorecardOf({ runs, skipped: [] }), { verbose }, PLAIN);

it('begins with what is wrong with this lock, and what to change', () => {
  const skipped = [
    { scenario: 'even-quorum', lock: 'python worker.py', reason: 'it is about independent Redis' },
  ];
  const bugs = ['delayed-release', 'late-release'].map((scenario) => ({
    ...breachedRun(scenario, FOREIGN_DELETE),
    topology: 'sentinel',
  }));
  const lapse = {
    ...BAD,
    mistakes: ['mutual-exclusion:overrun'],
    precaution: 'no-renewal',
    advice: 'Renew the lease.',
  } as const;
  const lapses = ['long-work', 'latency'].map((scenario) => ({ ...lapse, scenario }));
  expect(
    renderScorecard(
      scorecardOf({ runs: [SAFE, OPEN, OF_ITS_KIND, ...lapses, ...bugs], skipped }),
      {},
      PLAIN,
    ),
  ).toMatchInlineSnapshot(`
    "
     Your lock: python worker.py   on Sentinel, with instances c1, c2, ...

     Your lock is not safe: a bug shows in 2 of 7 runs, and 1 run proved nothing

     Bugs in your lock
     ✗ It deletes another holder's key                           delayed-release, late-release
       c1 deleted c2's key.
         0.41 s  c1 → redis-1  GET orders                     "c1-7f3a", held back by the test
                                                              for 3.1 s
         3.00 s  redis-1       orders expires
         3.05 s  c2 → redis-1  SET orders c2-91be NX PX 3000  OK
         3.51 s  c1 → redis-1  DEL orders                     1, and the key was c2's
       To fix: Compare and delete in one request: a script, or DELEX … IFEQ.

     Missing precautions
     ! It does not renew its lease, so longer work loses the lock           long-work, latency
       To be safer: Renew the lease.

     Runs without a result
     ? latency  INCONCLUSIVE  The lock was never wanted by two at once.

     What if
     ! the work outlasts the lease  missing precaution: work can run twice at once in
                                    long-work
     – the holder dies              not tested: kill-holder was not selected
     ✗ the holder is paused         bug: an instance frees or changes another's lock in
                                    late-release
     – the holder is cut off        not tested: needs --on single
     ✗ a request is slow or lost    bug: an instance frees or changes another's lock in
                                    delayed-release; missing precaution: work can run twice at
                                    once in latency. No proof: latency. Skipped: even-quorum
     – a server restarts            not tested: needs --on single
     ! the servers fail over        limit: work can run twice at once in split-brain
     – a clock jumps                not tested: needs --on single
     – a deploy stops the holder    not tested: deploy was not selected
     ✓ other scenarios              passed: baseline
       A limit is not your fault: a correct lock of this kind has it too.
       --verbose explains each run and each skip.

     Where no lock of this kind is safe, use a fencing token that the resource checks, or a
     lock on a consensus system. If a write depends on a read, store the token when you read.
     Which lock to use: node_modules/redlock-chaos/docs/concepts/which-lock.md
     To accept a failure that a fault causes, add --accept 'SCENARIO: YOUR REASON'.
     The full report of delayed-release:
     npx redlock-chaos check .redlock-chaos/1201-0412-failover-sentinel-7f3a
     All runs on one page: npx redlock-chaos report --open

    "
  `);
});

it('finds no bug in a correct lock, and explains on demand what no such lock survives', () => {
  expect(card([SAFE, OF_ITS_KIND])).toMatch(
    /No bug found in your lock, but 1 of 2 runs hit a limit.*! the servers fail over +limit: work can run twice at once in split-brain\n.*A limit is not your fault/s,
  );
  expect(card([SAFE, OF_ITS_KIND])).not.toContain('NOT SAFE');
  expect(card([SAFE, OF_ITS_KIND], true)).toMatch(
    /on Sentinel\n.*not your fault.*\n ✗ split-brain {2}NOT SAFE {2}c3 got the lock/,
  );
});

it('prints the options that accept the limits, once no bug is left that they would accept too', () => {
  expect(card([SAFE, OF_ITS_KIND])).toContain(
    "\n   --baseline accepted.yaml --update-baseline --reason 'YOUR REASON'\n",
  );
  expect(card([OF_ITS_KIND, { ...BAD, mistakes: ['release'] }])).not.toContain('--update-baseline');
  expect(card([SAFE, SAFE])).not.toContain('--update-baseline');
  expect(
    renderConclusion({ runs: [SAFE, OF_ITS_KIND], skipped: [] }, { hasAccepted: true }, PLAIN),
  ).not.toContain('accept');
});

it.each([
  ['a repeat', { isRepeat: true }, {}],
  ['chosen scenarios', {}, { isPartial: true }],
] as const)('advises a full run after %s, and no baseline', (_, made, options) => {
  const text = renderConclusion(
    { runs: [SAFE, OF_ITS_KIND], skipped: [], ...made },
    options,
    PLAIN,
  );
  expect(text).toContain('Next, run all scenarios');
  expect(text).not.toContain('--baseline');
});

it('says after a single run that it is not the full answer', () => {
  const after = (run: RunResult): string =>
    renderConclusion({ runs: [run], skipped: [] }, {}, { ...PLAIN, width: 110 });
  expect(after(SAFE)).toContain('This run tests none of the 9 situations');
  expect(after({ ...SAFE, scenario: 'pause-holder' })).toContain(
    'This run tests only 1 of 9 situations: what happens if the holder is paused.',
  );
  const checks = SAFE.checks.slice(0, 1).map((check) => ({ ...check, name: 'data' as const }));
  expect(after({ ...SAFE, checks })).toContain('run your `test` command again');
  expect(after({ ...BAD, scenario: 'latency' }) + after({ ...SAFE, lock: 'sentinel' })).toBe('');
  expect(after(BAD)).toMatch(/works again.*test --only\s+failover,recovery/s);
  expect(renderConclusion({ runs: [SAFE], skipped: [], isRepeat: true }, {}, PLAIN)).toContain(
    'Only earlier failures were repeated',
  );
});

it('says what was seen, and gives no advice, where the cause is not known', () => {
  expect(card([{ ...BAD, mistakes: ['mutual-exclusion:split-brain'] }, SAFE])).toMatch(
    /Bugs in your lock\n ✗ It lets two instances do the same work at once\n +failover +NOT SAFE +c3 got the lock.*\n.*the key\.\n\n/,
  );
});

it('lists a run with two bugs under both', () => {
  const renewal = { ...FOREIGN_DELETE, name: 'release:foreign-renewal' } as const;
  const text = card([
    breachedRun('late-extend', FOREIGN_DELETE, renewal),
    breachedRun('late-release', FOREIGN_DELETE),
  ]);
  expect(text).toContain('bugs show in 2 of 2 runs');
  expect(text.match(/✗ It.*/g)?.map((line) => line.replace(/ +/g, ' '))).toEqual([
    "✗ It deletes another holder's key late-extend, late-release",
    "✗ It prolongs another holder's key late-extend",
  ]);
});

it('recommends no consensus system to a lock on etcd', () => {
  expect(card([{ ...OF_ITS_KIND, topology: 'etcd' }])).toMatch(/the resource checks\. If/);
});

it('what is accepted is no danger, and says why', () => {
  const accepted = { ...BAD, asExpected: true, exitCode: 0, accepted: 'jobs are idempotent' };
  expect(card([accepted, SAFE])).toMatch(
    /bug, accepted: work can run twice at once in failover\s+\(jobs are\s+idempotent\)\n/,
  );
  expect(card([accepted, SAFE], true)).toMatch(
    /✓ failover +ACCEPTED +jobs are idempotent\. c3 got the lock/,
  );
});

it('a failure that was expected is neither accepted nor fine', () => {
  const known = {
    ...BAD,
    expected: 'violated',
    asExpected: true,
    exitCode: 0,
    mistakes: ['mutual-exclusion:split-brain'],
  };
  const text = card([known, SAFE]);
  expect(text).toMatch(
    / Your lock has known bugs, in failover\n.*! the servers fail over +bug, expected: .*passed: baseline\n/s,
  );
  expect(text).not.toMatch(/Nothing is wrong|Accepted/);
});

it('nothing that a lock or a scenario is called reaches the terminal as a command', () => {
  const evil = { lock: '\u001b[2Jx', scenario: '\u001b]0;y' };
  expect(
    card([
      { ...SAFE, ...evil },
      { ...BAD, ...evil },
    ]),
  ).not.toContain('\u001b');
});

it('tells a lock that is only slow from one that stands still', () => {
  const slow = {
    check: 'thresholds',
    text: 'wait.p99 < 9 s: it was 20 s.',
    contenders: [],
    lines: [],
    counts: true,
  } as const;
  const missed = (...checks: RunResult['checks']): RunResult =>
    result({
      ...LOCK,
      verdict: 'unavailable',
      expected: 'holds',
      asExpected: false,
      exitCode: 2,
      outcome: [slow.text],
      checks,
    });
  const limit = check('thresholds', 'fail', '', '', [slow]);
  expect(card([missed(limit)])).toMatch(/✗ \S+ {2}TOO SLOW {2}wait\.p99 < 9 s: it was 20 s\./);
  expect(
    card([missed(limit, check('liveness', 'fail', '', '', [{ ...slow, check: 'liveness' }]))]),
  ).toMatch(/ UNAVAILABLE /);
});

it('offers fencing tokens against two holders, and not where nobody gets the lock', () => {
  const advice = /fencing token/;
  expect(card([SAFE, OF_ITS_KIND])).toMatch(advice);
  expect(card([SAFE, { ...OF_ITS_KIND, verdict: 'unavailable', exitCode: 2 }])).not.toMatch(advice);
});

it('names no folder that is about to be removed', () => {
  const cardOf = (keepsOnlyFailed: boolean) =>
    renderScorecard(scorecardOf({ runs: [SAFE, SAFE], skipped: [] }), { keepsOnlyFailed }, PLAIN);
  expect([cardOf(false), cardOf(true)].map((text) => text.includes('redlock-chaos check'))).toEqual(
    [true, false],
  );
});

it('recommends no consensus system against an overrun', () => {
  const overrun: Finding = {
    check: 'mutual-exclusion',
    class: 'overrun',
    text: '',
    contenders: [],
    lines: [1, 2],
    counts: true,
  };
  const checks = [{ ...check('mutual-exclusion', 'fail', '', ''), findings: [overrun] }];
  expect(card([{ ...OF_ITS_KIND, checks }])).toContain(
    'use a fencing token that the resource checks.',
  );
});

it('explains a bug by its own finding, and not by an overlap that every lock has', () => {
  const finding = { contenders: [], lines: [], counts: true } as const;
  const checks = [
    check('mutual-exclusion', 'fail', '', '', [
      { ...finding, check: 'mutual-exclusion', class: 'overrun', text: '' },
    ]),
    check('release', 'fail', '', '', [
      { ...finding, check: 'release', text: "c1 deleted c2's key." },
    ]),
  ];
  expect(card([{ ...BAD, mistakes: ['release'], checks }])).toContain(
    "NOT SAFE  c1 deleted c2's key.",
  );
});

it.each([60, 80, 100])('keeps its head and the questions within %i columns', (width) => {
  const skipped = [
    { ...LOCK, scenario: 'long-work', reason: `long-work needs ${'much '.repeat(40)}` },
  ];
  const text = renderScorecard(
    scorecardOf({ runs: [SAFE, OF_ITS_KIND], skipped }),
    {},
    { ...PLAIN, width },
  );
  const table = text.slice(0, text.indexOf('--verbose'));
  expect(table).toContain('long-work needs much');
  expect(table.split('\n').filter((line) => line.length > width)).toEqual([]);
});

it('marks a scenario that fails by chance, unless the lock has a mistake of its own there', () => {
  const shown = (run: RunResult, verbose = false): string =>
    renderScorecard(
      scorecardOf({ runs: [SAFE, { ...run, scenario: 'switch' }], skipped: [] }),
      { verbose, occasional: new Set(['switch']) },
      { ...PLAIN, width: 200 },
    );
  expect(shown(SAFE)).toContain('passed: baseline, switch (varies between runs)\n');
  expect(shown(OF_ITS_KIND)).toContain(
    'limit: work can run twice at once in switch (varies between runs).',
  );
  expect(
    shown({ ...OF_ITS_KIND, asExpected: true, exitCode: 0, accepted: 'a grant is lost' }),
  ).toMatch(
    /limit, accepted: work can run twice at once in switch \(varies between runs\) \(a\s+grant\s+is\s+lost\)/,
  );
  expect(shown(OF_ITS_KIND, true)).toMatch(/only\s+in\s+some\s+runs/);
  expect(shown({ ...BAD, mistakes: ['release'] })).not.toContain('varies');
});
