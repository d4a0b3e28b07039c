import { expect, it } from 'vitest';
import type { TestFacts } from '../../model/test-facts.ts';
import { objectionsOf } from './test-objections.ts';
import type { TestResults } from './test-results.ts';

const objectionsWithoutRuns = (isPart: boolean) => {
  const facts: Partial<TestFacts> = { only: ['server-restart'], required: [] };
  return objectionsOf(
    { facts, runs: [], answers: [], isPart } as unknown as TestResults,
    undefined,
  );
};

it('does not pass a test for whose chosen situation no scenario has run', () => {
  expect(objectionsWithoutRuns(false)).toMatchObject([
    { exitCode: 3, text: expect.stringContaining('server-restart') },
  ]);
});

it('leaves that situation to the other parts of --shard', () => {
  expect(objectionsWithoutRuns(true)).toEqual([]);
});
