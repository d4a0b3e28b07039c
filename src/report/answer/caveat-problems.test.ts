import { expect, it } from 'vitest';
import { WAITING_JOB } from '../../model/job-trials.ts';
import type { Finding, RunResult } from '../../model/verdict.ts';
import { LIMIT, LOCK, passed, testOf, unproved } from '../custom-lock.fixture.ts';
import type { SkippedRun } from '../report.ts';
import { check } from '../result.fixture.ts';
import { answerOf } from './answer.ts';
import { resultInWords } from './problem.ts';

const checksWith = (caveat: Partial<Finding>) => [
  check('delivery', 'info', '', '', [
    { check: 'delivery', text: '', contenders: [], lines: [], counts: false, ...caveat },
  ]),
];

const LOSS = checksWith({ text: 'Job 7 was lost.', caveat: 'limit', harm: 'lost' });

const run = (scenario: string, more: Partial<RunResult> = {}): RunResult =>
  passed(scenario, { topology: 'managed', asked: { question: 'failover' }, ...more });

/** The row of a situation, and the exit code. */
const answerAfter = (
  trials: readonly RunResult[],
  skipped: readonly SkippedRun[] = [],
  situation = 'failover',
) => {
  const { situations, exitCode } = answerOf(testOf([run('failover'), ...trials], {}, { skipped }));
  const row = situations.questions.find(({ name }) => name === situation);
  return [row && resultInWords(row), exitCode];
};

it('fails for a job that a failover has lost', () => {
  expect(answerAfter([run(WAITING_JOB, { checks: LOSS })])).toEqual([
    'limit: a confirmed job is lost',
    1,
  ]);
});

it('fails for a job that a restart has lost', () => {
  const restart = run('crash-restart', { checks: LOSS, asked: { question: 'server-restart' } });
  expect(answerAfter([restart], [], 'server-restart')).toEqual([
    'limit: a confirmed job is lost',
    1,
  ]);
});

it('fails for an overdue job, and says which', () => {
  const text = 'Job 7 did not run again.';
  const checks = checksWith({ text, caveat: 'job overdue', harm: 'not-done' });
  const killed = passed('kill-holder', { checks });
  expect(answerAfter([killed], [], 'holder-dies')).toEqual([
    'cause unknown: a job is lost, or late',
    1,
  ]);
  expect(answerOf(testOf([killed])).problems[0]?.effects).toContain(text);
});

it('says why no job was lost', () => {
  const checks = [check('delivery', 'pass', '', 'no job is confirmed')];
  expect(answerAfter([run(WAITING_JOB, { checks })])).toEqual([
    expect.stringMatching(/^survives: .*no job is confirmed$/),
    0,
  ]);
});

it('leaves the question open if the trial could keep no job waiting, and says so', () => {
  const doubts = ['No job could be kept waiting.'];
  const open = unproved(WAITING_JOB, { asked: { question: 'failover' }, doubts });
  expect(answerAfter([open])).toEqual(['no answer', 3]);
  expect(answerOf(testOf([open])).problems[0]?.effects).toContain(doubts[0]);
});

it('gives no check mark if that trial was skipped', () => {
  const reason = 'no job could be kept waiting';
  const skip = {
    scenario: WAITING_JOB,
    lock: LOCK,
    reason,
    asked: { question: 'failover' },
  } as const;
  expect(answerAfter([], [skip])).toEqual([
    expect.stringMatching(/^it is not known .*waiting$/),
    0,
  ]);
});

it('names the situation in which a job has run twice, and shortens its UUID', () => {
  const text = 'Job 8e2dbc08-4c50-4748-b5b3-1eef8c66434e ran twice.';
  const checks = checksWith({ text, caveat: 'job repeated', harm: 'repeated' });
  const [problem] = answerOf(testOf([passed('kill-holder', { checks })])).problems;
  expect([problem?.title, problem?.effects[0]]).toEqual([
    'A job takes effect twice if the holder dies',
    'Job 8e2dbc08… ran twice.',
  ]);
});

it('reports a job that is lost beside an overlap', () => {
  const paused = { ...LIMIT, checks: [...LIMIT.checks, ...LOSS] };
  expect(answerOf(testOf([paused])).problems.map(({ harm }) => harm)).toEqual(['lost', 'overlap']);
});
