import { expect, it } from 'vitest';
import { runWith, testWith } from '../../report/failover.fixture.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { problemOfLastTest, writeLastTest } from './last-answer.ts';

useWorkingFolder();

const results = testWith([await runWith('old', 'READONLY')], { only: ['recovery'] });
const ofReplay = async () => ({ runs: results.runs, skipped: [] });

it('keeps the numbers of a test after a replay, and without its run folders', async () => {
  writeLastTest(results, expect.unreachable);
  writeLastTest(await ofReplay(), expect.unreachable);
  expect(await problemOfLastTest(1, ofReplay)).toMatchObject({ failovers: ['killed'] });
  await expect(problemOfLastTest(2, ofReplay)).rejects.toThrow('the last test has 1 problem');
});

it('numbers the problems of a test that an earlier release has stored', async () => {
  expect(await problemOfLastTest(1, async () => results)).toMatchObject({ level: 'warning' });
  await expect(problemOfLastTest(1, ofReplay)).rejects.toMatchObject({ exitCode: 64 });
});
