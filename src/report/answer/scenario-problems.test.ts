import { expect, it } from 'vitest';
import type { RunResult } from '../../model/verdict.ts';
import { BUG, failed, LIMIT, PRECAUTION, runOf, unproved } from '../custom-lock.fixture.ts';
import { check } from '../result.fixture.ts';
import { answerOf } from './answer.ts';
import { problemInWords } from './problem-in-words.ts';

const textOn = (run: RunResult): string =>
  answerOf(runOf([run]))
    .problems.flatMap(problemInWords)
    .join('\n');

const FINDING = { text: '', contenders: [], lines: [1, 2], counts: true } as const;
const OVERRUN = check('mutual-exclusion', 'fail', '', '', [
  { ...FINDING, check: 'mutual-exclusion', class: 'overrun' },
]);

it('offers fencing tokens against two holders, and not where nobody gets the lock', () => {
  expect(textOn(LIMIT)).toMatch(/not your fault.*fencing token.*consensus system/s);
  expect(textOn({ ...LIMIT, verdict: 'unavailable', exitCode: 2, checks: [] })).not.toContain(
    'fencing token',
  );
});

it.each([
  ['to a lock on etcd', { topology: 'etcd' }],
  ['against an overrun', { checks: [OVERRUN] }],
])('recommends no consensus system %s', (_, more) => {
  expect(textOn({ ...LIMIT, ...more })).toContain('use a fencing token that the resource checks.');
});

it('explains a bug by its own finding, and not by an overlap that every lock has', () => {
  const text = "c1 deleted c2's key.";
  const theft = check('release', 'fail', '', '', [{ ...FINDING, check: 'release', text }]);
  const run = { ...BUG, mistakes: ['release'], checks: [OVERRUN, theft] };
  expect(answerOf(runOf([run])).problems[0]?.effects[0]).toBe(text);
});

it('says that a limit shows only in some runs, unless the lock has a bug of its own there', () => {
  const textOf = (run: RunResult) =>
    answerOf(runOf([run], { occasional: [run.scenario] }))
      .problems.flatMap(problemInWords)
      .join();
  expect(textOf(LIMIT)).toContain('only in some runs');
  expect(textOf(BUG)).not.toContain('only in some runs');
});

it('gives a late grant the same harm, whether or not a second holder has entered', () => {
  const lateGrant = check('grant', 'fail', '', '', [{ ...FINDING, check: 'grant' }]);
  const run = { ...PRECAUTION, precaution: 'no-validity-check' } as const;
  const harmsOf = (more: Partial<RunResult>) =>
    answerOf(runOf([{ ...run, ...more }])).problems.map(({ inShort }) => inShort);
  const harms = ['work can run twice at once'];
  expect(harmsOf({ mistakes: ['grant'], checks: [lateGrant] })).toEqual(harms);
  expect(harmsOf({ checks: [OVERRUN, lateGrant] })).toEqual(harms);
});

it('lists a key that a planned failover has lost under the limit, once a run has proved that', () => {
  const coverage = { ...check('coverage', 'inconclusive', '', ''), values: { lostUnmet: 1 } };
  const lost = unproved('planned-failover', {
    checks: [coverage],
    asked: { question: 'failover' },
  });
  const proof = failed('failover', { mistakes: [], asked: { question: 'failover' } });
  const idsIn = (runs: RunResult[], occasional = ['planned-failover']) =>
    answerOf(runOf(runs, { occasional })).problems.map(({ id }) => id);
  expect(idsIn([lost, proof])).toEqual(['limit:failover']);
  expect(idsIn([lost, LIMIT])).toContain('unanswered:planned-failover');
  expect(idsIn([lost, proof], [])).toContain('unanswered:planned-failover');
});
