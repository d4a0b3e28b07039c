import { describe, expect, it } from 'vitest';
import { QUESTION_IDS } from '../../model/question.ts';
import type { RunResult } from '../../model/verdict.ts';
import {
  accepted,
  BUG,
  LIMIT,
  PRECAUTION,
  passed,
  runOf,
  SAFE,
  SLOW,
  STALL,
  testOf,
  UNEXPLAINED,
  UNPROVED,
  unproved,
} from '../custom-lock.fixture.ts';
import { check, result } from '../result.fixture.ts';
import { answerOf } from './answer.ts';

const LOST = unproved('crash-restart', {
  checks: [{ ...check('coverage', 'fail', '', ''), values: { lostUnmet: 1 } }],
});
const NO_MAJORITY = passed('node-crash-majority', {
  verdict: 'unavailable',
  expected: 'unavailable',
  mistakes: [],
});
const SURVIVALS = QUESTION_IDS.map((question) => passed(`my-${question}`, { asked: { question } }));
const BUILT_IN_PASS = result({ lock: 'redlock', verdict: 'holds' });
const NOT_SAFE = 'Your lock is not safe: it lets two instances do the same work at once';

const headline = (...command: Parameters<typeof runOf>): string =>
  answerOf(runOf(...command)).headline;

it.each<[string, RunResult[]]>([
  ['No bugs found', [passed('baseline'), NO_MAJORITY]],
  ['No bugs found. Your lock survives the 10 tested scenario groups', SURVIVALS.slice(1)],
  ['No bugs found. Your lock survives all 11 tested scenario groups', SURVIVALS],
  ['Nothing new has gone wrong. You have accepted 2 problems', [accepted(BUG), accepted(LIMIT)]],
  [`${NOT_SAFE}. 1 bug fails the test`, [BUG, SAFE]],
  [`${NOT_SAFE}. 2 problems fail the test`, [BUG, UNEXPLAINED]],
  [
    `${NOT_SAFE}. 1 bug and 1 limit fail the test`,
    [LIMIT, BUG, { ...BUG, scenario: 'late-extend' }],
  ],
  [
    'Your lock can stop working: it stops granting the lock. 1 bug fails the test',
    [STALL, UNPROVED],
  ],
  ['Work can run twice at once if the holder is paused. 1 limit fails the test', [LIMIT, SAFE]],
  [
    'Work can run twice at once if the holder is cut off. 1 problem fails the test',
    [UNEXPLAINED, SAFE],
  ],
  [
    'Work can run twice at once if the work outlasts the lease. 1 missing precaution fails the test',
    [PRECAUTION, { ...PRECAUTION, scenario: 'latency' }],
  ],
  ['No full answer: a run proved nothing', [LOST, SAFE]],
  [
    'No full answer: a run proved nothing',
    [{ ...LIMIT, exitCode: 3, expected: 'violated:fencing' }],
  ],
  [
    'No full answer: a run ended with an error',
    [{ ...STALL, exitCode: 4, failure: 'redis-1 ended' }, SAFE],
  ],
  ['2 of 2 runs came out as expected (1 known unsafe)', [result(), BUILT_IN_PASS]],
  ['1 of 2 runs failed', [result({ asExpected: false, exitCode: 1 }), BUILT_IN_PASS]],
  ['No run was made', []],
])('%s (%#)', (words, runs) => {
  expect(headline(runs)).toBe(words);
});

it('gives no pass when runs are missing', () => {
  expect(headline([SAFE], { failure: 'interrupted' })).toBe(
    'No full answer: not all runs could be made',
  );
});

it.each([
  ['No bugs found in these runs', passed('baseline')],
  [`${NOT_SAFE}. 1 bug fails the test`, BUG],
])('does not clear the lock after --last-failed: %s', (words, run) => {
  expect(headline([run], { isRepeat: true })).toBe(
    `${words}. Only earlier failures were repeated: run everything for the full answer`,
  );
});

it('denies no failure, whatever other runs there are', () => {
  const failures = [
    ...[BUG, STALL, UNEXPLAINED, LOST, accepted(BUG)],
    { ...accepted(BUG), exitCode: 4, failure: 'redis-1 ended' },
    { ...BUG, expected: 'violated', asExpected: true, exitCode: 0 },
  ];
  for (const failure of failures) {
    for (const other of [SAFE, LIMIT, SLOW, accepted(LIMIT), UNPROVED, NO_MAJORITY]) {
      expect(headline([other, failure])).not.toMatch(/No bug|survives/);
    }
  }
});

describe('a test with an invariant', () => {
  const checks = [check('data', 'pass', '', '')];
  const held = { trials: 5, held: 5 };
  const ofTrials = { requests: 6, faults: { race: held, pause: held } };
  const afterRuns = { requests: 0, faults: {} };

  it.each([
    ['Your data survives the 2 tested scenario groups', ofTrials, []],
    ['Your data survives 2 scenario groups, and your lock 1 more', ofTrials, [passed('deploy')]],
    ['Your lock survives the 1 tested scenario group', afterRuns, [passed('deploy')]],
  ])('counts the rows of its table: %s', (words, data, runs) => {
    const results = testOf([passed('calls-in-turn', { checks }), ...runs], { data });
    expect(answerOf(results).headline).toBe(`No bugs found. ${words}`);
  });
});

it('begins with the worst harm, and only lists the nodes that a Redlock lacked', () => {
  const onOneNode = { ...LIMIT, redlockNodes: 1 };
  const { headline, gaps } = answerOf(testOf([onOneNode, SAFE]));
  expect(headline).toMatch(/^Work can run twice/);
  expect(gaps[0]?.text).toMatch(/^Redlock on three or more independent nodes \(it had one here/);
  const withEnough = answerOf(testOf([onOneNode, { ...SAFE, redlockNodes: 3 }]));
  expect(JSON.stringify(withEnough.gaps)).not.toContain('Redlock');
});
