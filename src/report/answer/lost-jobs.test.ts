import { expect, it } from 'vitest';
import { WAITING_JOB } from '../../model/job-trials.ts';
import type { TestFacts } from '../../model/test-facts.ts';
import type { Finding, RunResult } from '../../model/verdict.ts';
import type { SkippedRun } from '../report.ts';
import { check, result } from '../result.fixture.ts';
import { answersOf } from './answers.ts';
import { scoredRunsOf } from './scored-run.ts';
import { exitCodeOfTest } from './test-exit-code.ts';
import { objectionsOf } from './test-objections.ts';
import type { TestResults } from './test-results.ts';

const LOSS: Finding = {
  check: 'delivery',
  text: 'Job 7 was lost.',
  contenders: [],
  lines: [],
  counts: false,
  caveat: 'limit',
  losesWork: true,
};

const run = (scenario: string, more: Partial<RunResult> = {}): RunResult =>
  result({
    lock: 'node worker.js',
    scenario,
    topology: 'managed',
    asked: { question: 'failover' },
    verdict: 'holds',
    expected: 'holds',
    checks: [],
    ...more,
  });

/** The row of a situation, and the exit codes without and with `--require` for it. */
const answerAfter = (
  trials: readonly RunResult[],
  skipped: readonly SkippedRun[] = [],
  situation = 'failover',
) => {
  const outcomes = [[], [situation]].map((required) => {
    const facts = { only: [situation], required, ignored: [] } as unknown as TestFacts;
    const runs = scoredRunsOf({ runs: [run('failover'), ...trials], test: facts });
    const { answers } = answersOf({ runs, skipped, isIncomplete: false });
    const results = { facts, runs, answers } as unknown as TestResults;
    const row = answers.find(({ id }) => id === situation);
    return { row, exitCode: exitCodeOfTest(results, objectionsOf(results, undefined)) };
  });
  const { label, effect } = outcomes[0]?.row ?? {};
  return [`${label}: ${effect}`, ...outcomes.map(({ exitCode }) => exitCode)];
};

it('fails only --require for a lost job', () => {
  const checks = [{ ...check('delivery', 'info', '', ''), findings: [LOSS] }];
  expect(answerAfter([run(WAITING_JOB, { checks })])).toEqual([
    'limit: a confirmed job is lost',
    0,
    1,
  ]);
});

it('fails --require server-restart if the restart loses a job', () => {
  const checks = [{ ...check('delivery', 'info', '', ''), findings: [LOSS] }];
  const restart = run('crash-restart', { checks, asked: { question: 'server-restart' } });
  expect(answerAfter([restart], [], 'server-restart')).toEqual([
    'limit: a confirmed job is lost',
    0,
    1,
  ]);
});

it('says why no job was lost', () => {
  const checks = [check('delivery', 'pass', '', 'no job is confirmed')];
  expect(answerAfter([run(WAITING_JOB, { checks })])).toEqual([
    expect.stringMatching(/^survives: .*no job is confirmed$/),
    0,
    0,
  ]);
});

it('gives no check mark if no job was waiting, and fails only --require', () => {
  const checks = [check('delivery', 'inconclusive', '', 'no job could be kept waiting')];
  const open = run(WAITING_JOB, {
    checks,
    verdict: 'inconclusive',
    asExpected: false,
    exitCode: 3,
  });
  const skip = { scenario: WAITING_JOB, lock: '', reason: 'no job could be kept waiting' };
  const expected = [expect.stringMatching(/^not tested: .*kept waiting$/), 0, 3];
  expect(answerAfter([open])).toEqual(expected);
  expect(answerAfter([], [skip])).toEqual(expected);
});
