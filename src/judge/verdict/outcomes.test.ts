import { expect, it } from 'vitest';
import { bytesOf, HistoryBuilder } from '../../history/history-builder.fixture.ts';
import type { CheckName } from '../../model/failures.ts';
import { parseExpect } from '../../model/parse-expect.ts';
import type { CheckResult } from '../../model/verdict.ts';
import { checkHistory } from '../check-history.ts';
import { failsWithoutFault, outcomesOf } from './outcomes.ts';

const NODES = { nodes: ['redis-1'] };

const hold = () => new HistoryBuilder().acquireAndEnter('c1', NODES).refused('c3');
const overlap = (story: HistoryBuilder) =>
  story.acquireAndEnter('c2', NODES).exitAndRelease('c1').exitAndRelease('c2');
const restart = (story: HistoryBuilder) =>
  story
    .fault('kill', 'inject')
    .fault('kill', 'proved')
    .fault('kill', 'heal')
    .fault('kill', 'healed')
    .wait(100);

const namedIn = async (story: HistoryBuilder) => {
  const run = await checkHistory(bytesOf(story.finish()), parseExpect('holds'));
  return [outcomesOf(run), failsWithoutFault(run)];
};

it('names the violation that a fault has caused', async () => {
  expect(await namedIn(overlap(restart(hold())))).toEqual([
    ['violated:mutual-exclusion:split-brain'],
    false,
  ]);
});

it('leaves out a violation that came before the fault', async () => {
  expect(await namedIn(restart(overlap(hold())))).toEqual([[], true]);
});

it('names a missed threshold beside a violation', () => {
  const checks = (['thresholds', 'release'] as CheckName[]).map(
    (name): CheckResult => ({
      name,
      verdict: 'fail',
      measured: { what: '', value: '' },
      values: {},
      findings: [],
    }),
  );
  expect(outcomesOf({ verdict: 'violated', checks })).toEqual(['violated:release', 'unavailable']);
});
