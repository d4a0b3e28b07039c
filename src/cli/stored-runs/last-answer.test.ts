import { expect, it } from 'vitest';
import { runWith, testWith } from '../../report/failover.fixture.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { forgetLastAnswer, lastAnswer, problemsNamed, writeLastAnswer } from './last-answer.ts';

useWorkingFolder();

const results = testWith([await runWith('old', 'READONLY')], { only: ['recovery'] });

it('keeps the numbers of a test after a replay, and without its run folders', async () => {
  writeLastAnswer(results, expect.unreachable);
  const replay = { runs: [await runWith('new', 'OK')], skipped: [], isReplay: true } as const;
  writeLastAnswer(replay, expect.unreachable);
  const { problems } = await lastAnswer(expect.unreachable);
  expect(problemsNamed(['1'], problems, 'report')).toMatchObject([
    { sightings: [{ where: 'recovery/killed' }] },
  ]);
  expect(() => problemsNamed(['2'], problems, 'report')).toThrow('the last answer has 1 problem');
});

it('has no numbers once the next command has started', async () => {
  writeLastAnswer(results, expect.unreachable);
  forgetLastAnswer();
  await expect(lastAnswer(expect.unreachable)).rejects.toMatchObject({ exitCode: 64 });
});
