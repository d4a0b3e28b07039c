import { expect, it } from 'vitest';
import type { TestFacts } from '../../model/test-facts.ts';
import { OUT_OF_TIME } from '../../model/work-count.ts';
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

it.for([
  [['recovery'], OUT_OF_TIME, [3]],
  [undefined, OUT_OF_TIME, []],
  [['recovery'], 'as many requests make it false without a fault too', []],
] as const)('objects to a false invariant under --only %s if %s', ([only, why, exitCodes]) => {
  const recovery = { planned: [], untried: [], unconfirmed: [{ failover: 'killed', why }] };
  const results = { facts: { only, required: [], recovery }, runs: [], answers: [], isPart: true };
  const objections = objectionsOf(results as unknown as TestResults, undefined);
  expect(objections.map(({ exitCode }) => exitCode)).toEqual(exitCodes);
});
