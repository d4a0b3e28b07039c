import { describe, expect, it } from 'vitest';
import type { TestFacts } from '../../model/stored/test-facts.ts';
import type { RunResult } from '../../model/verdict.ts';
import { breachedRun, FOREIGN_DELETE } from '../breach.fixture.ts';
import {
  accepted,
  BUG,
  failed,
  LIMIT,
  LOCK,
  PRECAUTION,
  passed,
  runOf,
  SAFE,
  SLOW,
  STALL,
  SWEEP,
  testOf,
  UNEXPLAINED,
  UNPROVED,
  unproved,
} from '../custom-lock.fixture.ts';
import { mergeParts } from '../outcome/merge-parts.ts';
import { verdictInWords } from '../outcome/verdict-in-words.ts';
import { check } from '../result.fixture.ts';
import { answerOf } from './answer.ts';

const REPEAT = failed('cut-off-holder', {
  mistakes: ['once-per'],
  causeUnknown: true,
  checks: [check('once-per', 'fail', '', '')],
});
const TOLERATED = { asExpected: true, exitCode: 0 };
const IGNORES_BUG = { ignored: ['mutual-exclusion:split-brain'] };
const NOT_BEGUN = { requests: 0, trials: 0, tried: 0 };

it.each<[string, number, RunResult[], Partial<TestFacts>]>([
  ['a required situation that is survived', 0, [], { required: ['holder-dies'] }],
  ['an ignored bug', 0, [BUG], IGNORES_BUG],
  ['a sweep that does not apply', 0, [], { sweep: { ...NOT_BEGUN, skipped: 'no links' } }],
  ['a limit that its scenario tolerates', 0, [{ ...LIMIT, ...TOLERATED }], {}],
  [
    'an accepted limit in a required situation',
    0,
    [accepted(LIMIT)],
    { required: ['holder-paused'] },
  ],
  ['a limit', 1, [LIMIT], {}],
  ['a missing precaution', 1, [PRECAUTION], {}],
  ['a bug', 1, [BUG, STALL], {}],
  ['a bug that its scenario tolerates', 1, [{ ...BUG, ...TOLERATED }], {}],
  ['a tolerated failure of unknown cause', 1, [{ ...REPEAT, ...TOLERATED }], {}],
  ['an ignored failure of unknown cause', 1, [REPEAT], { ignored: ['once-per'] }],
  ['an overlap that proves no bug', 1, [UNEXPLAINED], {}],
  ['a stall beside an overlap that is a limit', 2, [{ ...LIMIT, mistakes: ['liveness'] }], {}],
  ['a stall beside an ignored bug', 2, [BUG, STALL], IGNORES_BUG],
  ['a stall, and a run without proof', 2, [STALL, UNPROVED], {}],
  ['a missed threshold', 2, [SLOW], {}],
  ['a run without proof', 3, [UNPROVED], {}],
  ['a required situation that was not tested', 3, [], { required: ['failover'] }],
  ['a scenario that is left', 3, [], { unfinished: ['latency'], isOutOfTime: true }],
  ['a fault that is left', 3, [], { sweep: { ...SWEEP, tried: 59 } }],
  ['a sweep that did not begin', 3, [], { sweep: NOT_BEGUN }],
  ['a server that ended', 4, [{ ...UNPROVED, exitCode: 4, failure: 'redis-1 has ended' }], {}],
  [
    'a bug, and a server that ended',
    1,
    [BUG, { ...UNPROVED, exitCode: 4, failure: 'it ended' }],
    {},
  ],
])('a test with %s ends with %i', (_, exitCode, runs, facts) => {
  expect(answerOf(testOf([SAFE, ...runs], facts)).exitCode).toBe(exitCode);
});

it('does not pass a command that has made no run', () => {
  expect(answerOf(runOf([])).exitCode).toBe(64);
});

describe('the parts of a test', () => {
  const runs = [
    { scenario: 'kill-holder', lock: LOCK, shard: 1 },
    { scenario: 'pause-holder', lock: LOCK, shard: 2 },
  ];
  const part = (index: number, own: RunResult[], facts: Partial<TestFacts> = {}) => ({
    ...testOf(own, { required: ['holder-dies'], ...facts }),
    file: `${index}.json`,
    shard: { index, total: 2, options: {}, runs },
  });
  const paused = passed('pause-holder');

  it('leave a required situation to the part that tests it', () => {
    expect(answerOf(part(2, [paused])).exitCode).toBe(0);
  });

  it.each([
    [part(2, [paused]), 0],
    [part(2, [paused, { ...BUG, scenario: 'sweep/acquiring-1-close-after' }]), 1],
    [part(2, [], { unfinished: ['pause-holder'], isOutOfTime: true }), 3],
    [part(2, [paused], { sweep: NOT_BEGUN }), 3],
  ])('merge into one answer (%#)', (second, exitCode) => {
    const merged = mergeParts([part(1, [SAFE]), second]);
    expect([merged.troubles, answerOf(merged).exitCode]).toEqual([[], exitCode]);
  });

  it('keep the largest count of left-out queries', () => {
    const parts = [3, 1].map((leftOut, index) =>
      part(index + 1, [], { sweep: { ...SWEEP, leftOut } }),
    );
    expect(mergeParts(parts).test?.sweep.leftOut).toBe(3);
  });
});

it.each([
  [LIMIT, 'limit', 'a limit'],
  [PRECAUTION, 'precaution', 'a missing precaution'],
  [BUG, 'bug', 'a bug'],
  [{ ...BUG, ...TOLERATED }, 'bug', 'a bug'],
])('gives a run the same cause in test, run and check (%#)', (one, cause, words) => {
  const answers = [testOf([one]), runOf([one])].map(answerOf);
  expect(answers.map(({ problems }) => problems[0]?.cause)).toEqual([cause, cause]);
  expect(verdictInWords(one)).toEqual({ word: 'NOT SAFE', remark: expect.stringContaining(words) });
});

const summaryOf = (runs: readonly RunResult[]): string[] =>
  answerOf(runOf(runs)).problems.map(
    ({ state, id, runs }) => `${state} ${id} in ${runs.map(({ scenario }) => scenario)}`,
  );

it('has one problem for each cause, with the worst first', () => {
  const outage = passed('node-crash-majority', { verdict: 'unavailable', expected: 'unavailable' });
  const runs = [SAFE, outage, accepted(PRECAUTION), LIMIT, unproved('clock-jump'), SLOW, STALL];
  expect(summaryOf([...runs, BUG, { ...BUG, scenario: 'late-extend' }])).toEqual([
    'fails liveness in aftermath',
    'fails mutual-exclusion:split-brain in late-release,late-extend',
    'fails limit:holder-paused in pause-holder',
    'fails too-slow:slow-request in latency',
    'open unanswered:clock-jump in clock-jump',
    'accepted no-renewal in long-work',
  ]);
});

it('lists a run with two bugs under both', () => {
  const renewal = { ...FOREIGN_DELETE, name: 'release:foreign-renewal' } as const;
  expect(
    summaryOf([
      breachedRun('late-extend', FOREIGN_DELETE, renewal),
      breachedRun('late-release', FOREIGN_DELETE),
    ]),
  ).toEqual([
    'fails release:foreign-delete in late-extend,late-release',
    'fails release:foreign-renewal in late-extend',
  ]);
});

it('does not pass a run whose expected violation did not appear', () => {
  const run = unproved('failover', { verdict: 'holds', expected: 'violated' });
  const [problem] = answerOf(runOf([run])).problems;
  expect([problem?.state, problem?.effects[0]]).toEqual([
    'open',
    'The expected failure did not occur: violated.',
  ]);
});
