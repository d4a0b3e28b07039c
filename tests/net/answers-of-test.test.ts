/** What `test` makes of recorded failures: whether they fail it, and which situation they answer. */
import { expect, it } from 'vitest';
import { result } from '../../src/report/result.fixture.ts';
import { answersOf } from '../../src/report/scorecard/answers.ts';
import { scoredRun, statusInTest } from '../../src/report/scorecard/scored-run.ts';
import { judgedOutcome } from '../../src/run/conductor/outcome.ts';
import { judgeHistory } from './histories.ts';

const runOf = async (history: string) =>
  scoredRun(
    result({
      ...judgedOutcome(await judgeHistory(history)),
      scenario: 'baseline',
      lock: 'python worker.py',
    }),
    0,
  );

it.each([
  ['mended/leader-never-steps-down', 'failed'],
  ['mended/leader-steps-down', 'passed'],
  ['mended/mysql-restart-ends-locks', 'passed'],
  ['mended/overlap-on-one-clock', 'passed'],
  ['mended/application-stays-blocked', 'failed'],
])('%s has %s', async (history, status) => {
  expect(statusInTest(await runOf(history), { ignored: [] })).toBe(status);
});

it('blames the death of the leader if a listening candidate fails the roll call of a faultless run', async () => {
  const runs = [await runOf('mended/waiter-gets-no-notification')];
  const { answers, withoutFault } = answersOf({ runs, skipped: [], isIncomplete: false });
  expect(withoutFault).toBeUndefined();
  expect(answers.find(({ id }) => id === 'holder-dies')?.label).toBe('bug');
});
