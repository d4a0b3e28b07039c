import { expect, it } from 'vitest';
import type { QuestionId } from '../../model/question.ts';
import type { DataFacts } from '../../model/stored/data-facts.ts';
import { SUBJECT_WORDS } from '../../model/subject.ts';
import type { RunResult } from '../../model/verdict.ts';
import { answerOf } from '../answer/answer.ts';
import { breachedRun, FOREIGN_DELETE, failedRun } from '../breach.fixture.ts';
import { testOf } from '../custom-lock.fixture.ts';
import { check } from '../result.fixture.ts';
import { liveSituationsOf } from './live-situations.ts';
import type { PartName, TestPart, TestWork } from './test-progress.ts';

const answerAfter = (runs: readonly RunResult[], data?: DataFacts) =>
  answerOf(testOf(runs, { sweep: { requests: 0, trials: 0, tried: 0 }, ...(data && { data }) }));
const work = (state: TestWork['state'], situation?: QuestionId, worker?: string): TestWork => ({
  usual: 1_000,
  state,
  situations: situation ? [situation] : [],
  worker,
});
const part = (name: PartName, ...pieces: TestWork[]): TestPart => ({
  name,
  work: pieces,
  isPlanned: true,
});
const passed = (overrides: Partial<RunResult>): RunResult =>
  failedRun({ verdict: 'holds', asExpected: true, exitCode: 0, checks: [], ...overrides });
const IN_TURN = passed({
  scenario: 'calls-in-turn',
  checks: [check('data', 'pass', 'checks', '2 of 2')],
});

it('lists only the planned situations, in the words of the subject, before any run has ended', () => {
  const parts = [part('scenarios', work('running', 'holder-dies'), work('waiting', 'failover'))];
  const { situations } = SUBJECT_WORDS.worker;
  expect(liveSituationsOf(parts, answerAfter([]), 'worker')).toEqual([
    { name: situations['holder-dies'], state: 'running', done: 0, total: 1 },
    { name: situations.failover, state: 'waiting', done: 0, total: 1 },
  ]);
});

it('holds a pass back until all work of its situation is done, but shows a bug at once', () => {
  const answer = answerAfter([
    passed({ scenario: 'kill-holder', asked: { question: 'holder-dies' } }),
    { ...breachedRun('late-release', FOREIGN_DELETE), asked: { question: 'slow-request' } },
  ]);
  const marksWith = (state: TestWork['state']) => {
    const pieces = (['holder-dies', 'slow-request'] as const).flatMap((id) => [
      work('done', id),
      work(state, id),
    ]);
    const rows = liveSituationsOf([part('scenarios', ...pieces)], answer, 'lock');
    return rows.map(({ result }) => result?.mark);
  };
  expect(marksWith('running')).toEqual([undefined, 'fails']);
  expect(marksWith('done')).toEqual(['pass', 'fails']);
});

it('says that more will follow while the faults are not planned', () => {
  const data = { requests: 3, faults: { race: { trials: 1, held: 1 } } };
  const parts = [part('races', work('done')), { ...part('faults'), isPlanned: false }];
  expect(liveSituationsOf(parts, answerAfter([IN_TURN], data), 'service')).toMatchObject([
    { name: SUBJECT_WORDS.service.race, result: { mark: 'pass' } },
    { name: 'further groups', state: 'waiting' },
  ]);
});

it('gives each role of an application its own row', () => {
  const kill = (held: number) => ({ kill: { trials: 1, held } });
  const data: DataFacts = {
    requests: 3,
    faults: { kill: { trials: 2, held: 1 } },
    roles: [
      { name: 'web', faults: kill(1) },
      { name: 'worker', isWorker: true, faults: kill(0) },
    ],
  };
  const faults = part(
    'faults',
    work('done', 'holder-dies'),
    work('running', 'holder-dies', 'worker'),
  );
  expect(liveSituationsOf([faults], answerAfter([IN_TURN], data), 'service')).toMatchObject([
    { name: expect.stringContaining('web'), state: 'done', result: { mark: 'pass' } },
    { name: expect.stringContaining('worker'), state: 'running' },
  ]);
});
