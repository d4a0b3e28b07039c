/** What `test` makes of recorded failures: whether they fail it, and which situation they answer. */
import { expect, it } from 'vitest';
import { withAccepted } from '../../src/judge/decision/baseline-changes.ts';
import type { BaselineEntry } from '../../src/model/problem.ts';
import type { QuestionId } from '../../src/model/question.ts';
import { answerOf } from '../../src/report/answer/answer.ts';
import { testOf } from '../../src/report/custom-lock.fixture.ts';
import { result } from '../../src/report/result.fixture.ts';
import { judgedOutcome } from '../../src/run/conductor/outcome.ts';
import { judgeHistory } from './histories.ts';

const answerTo = async (...histories: string[]) => {
  const runs = histories.map(async (history) => {
    const judged = judgedOutcome(await judgeHistory(history));
    return result({ ...judged, scenario: 'baseline', lock: 'python worker.py' });
  });
  return answerOf(testOf(await Promise.all(runs)));
};

it.each([
  ['mended/leader-never-steps-down', ['fails bug']],
  ['mended/leader-steps-down', ['fails limit']],
  ['mended/renewal-right-after-grant', ['fails bug', 'fails limit']],
  ['mended/mysql-restart-ends-locks', ['fails limit']],
  ['mended/overlap-on-one-clock', ['fails cause-unknown']],
  ['mended/application-stays-blocked', ['fails cause-unknown']],
])('%s has the problems %j', async (history, expected) => {
  const { problems } = await answerTo(history);
  expect(problems.map(({ state, cause }) => `${state} ${cause}`)).toEqual(expected);
});

it('blames the death of the leader if a listening candidate fails the roll call of a faultless run', async () => {
  const { rows } = (await answerTo('mended/waiter-gets-no-notification')).situations;
  expect(rows.filter(({ result }) => result === 'troubled')).toMatchObject([
    { name: 'holder-dies', label: 'bug' },
  ]);
});

it('blames the death of the leader for a standby that gives up in a run without faults', async () => {
  const { problems, situations, exitCode } = await answerTo('mended/standby-gives-up');
  expect({ ids: problems.map(({ id }) => id), exitCode }).toEqual({
    ids: ['no-lasting-standby'],
    exitCode: 2,
  });
  expect(situations.rows.filter(({ result }) => result === 'troubled')).toMatchObject([
    { name: 'holder-dies', label: 'missing precaution' },
  ]);
});

it('lists a hang and a standstill under the abandoned entry that has the same onset', async () => {
  const { problems } = await answerTo(
    'mended/hang-after-reported-loss',
    'mended/standstill-after-reported-loss',
    'mended/entry-abandoned-after-reported-loss',
  );
  expect(problems).toMatchObject([{ id: 'residue:abandoned-entry', runs: { length: 3 } }]);
});

it.each([
  ['a bug', 'mended/release-of-another-key', 'accepted'],
  ['a limit', 'mended/mysql-restart-ends-locks', 'fails'],
])('%s that was accepted in one scenario, and shows in another', async (_, history, state) => {
  const judged = judgedOutcome(await judgeHistory(history));
  const nightIn = (question: QuestionId, entries: readonly BaselineEntry[]) => {
    const runs = [
      result({ ...judged, scenario: question, asked: { question }, lock: 'python worker.py' }),
    ];
    return answerOf(testOf(runs, {}, { baseline: { file: 'baseline.yaml', entries } })).problems;
  };
  const entries = withAccepted([], nightIn('holder-dies', []), { date: '2027-01-09', reason: '' });
  expect(nightIn('holder-dies', entries)[0]?.state).toBe('accepted');
  expect(nightIn('slow-request', entries)[0]?.state).toBe(state);
});
