import { existsSync, readFileSync } from 'node:fs';
import { afterEach, expect, it, vi } from 'vitest';
import { DEFAULT_BASELINE } from '../../model/problem.ts';
import type { RunResult } from '../../model/verdict.ts';
import { answerOf } from '../../report/answer/answer.ts';
import { breachedRun, FOREIGN_DELETE } from '../../report/breach.fixture.ts';
import { runWith, testWith } from '../../report/failover.fixture.ts';
import type { CommandRuns } from '../../report/report.ts';
import { openBaseline } from '../baseline/use-baseline.ts';
import { createProgram } from '../program.ts';
import { writeLastAnswer } from '../stored-runs/last-answer.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';

useWorkingFolder();
afterEach(() => vi.restoreAllMocks());

const stuck = await runWith('old', 'READONLY');
const stuckIn = (failover: string) =>
  ({ ...stuck, recovery: { ...stuck.recovery, failover } }) as RunResult;
const bug = { ...breachedRun('late-release', FOREIGN_DELETE), lock: stuck.lock };

const accept = async (...words: string[]): Promise<string> => {
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  await createProgram([]).parseAsync(['accept', ...words], { from: 'user' });
  return String(write.mock.calls.at(-1)?.[0]);
};

const nextAnswer = (results: CommandRuns) => answerOf({ ...results, baseline: openBaseline({}) });

it('lets a later test pass without an option, until a further failover shows the problem', async () => {
  const results = testWith([stuckIn('demoted')], { required: ['recovery'] });
  writeLastAnswer(results, expect.unreachable);
  expect(nextAnswer(results).exitCode).toBe(2);
  expect(await accept('1', '--reason', 'we restart it')).toContain('The same results now pass.');
  expect(nextAnswer(results)).toMatchObject({
    exitCode: 0,
    problems: [{ state: 'accepted', reason: 'we restart it' }],
  });
  expect(nextAnswer(testWith([stuckIn('demoted'), stuckIn('planned')])).exitCode).toBe(2);
});

it('keeps the numbers of the answer while its problems are accepted one by one', async () => {
  const results = testWith([stuckIn('demoted'), bug]);
  writeLastAnswer(results, expect.unreachable);
  expect(await accept('1', '--reason', 'first')).toContain('still not pass, because of 2.');
  expect(await accept('2', '--reason', 'second')).toContain('now pass');
  const written = readFileSync(DEFAULT_BASELINE, 'utf8');
  await accept('all', '--reason', 'again');
  expect(readFileSync(DEFAULT_BASELINE, 'utf8')).toBe(written);
  expect(nextAnswer(results).problems.map(({ reason }) => reason)).toEqual(['first', 'second']);
});

it.each([
  [['2', '--reason', 'later'], 'accept 2: a test that has ended early cannot be accepted'],
  [['1', '3', '--reason', 'later'], 'accept 3: the last answer has 2 problems'],
  [['1'], 'accept needs a reason'],
])('refuses %j, and writes nothing', async (words, message) => {
  const results = testWith([stuck], { isOutOfTime: true, unfinished: ['deploy'] });
  writeLastAnswer(results, expect.unreachable);
  await expect(accept(...words)).rejects.toMatchObject({ message, exitCode: 64 });
  expect(existsSync(DEFAULT_BASELINE)).toBe(false);
});

it('leaves a lack of time open when it accepts all', async () => {
  const results = testWith([stuck], { isOutOfTime: true, unfinished: ['deploy'] });
  writeLastAnswer(results, expect.unreachable);
  await accept('all', '--reason', 'known');
  expect(nextAnswer(results).exitCode).toBe(3);
});
