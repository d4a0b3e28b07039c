import { once } from 'node:events';
import { expect, it } from 'vitest';
import type { RunResult } from '../model/verdict.ts';
import type { PlannedTrial } from '../workloads/lock/sweep/plan-trials.ts';
import { EarlyRun } from './early-run.ts';

const TRIAL: PlannedTrial = {
  name: 'waiting-16000',
  trial: { phase: 'waiting', lasts: 16_000 },
  ttl: 32_000,
};
const RESULT = { folder: 'early' } as RunResult;
const place = Promise.resolve({ [Symbol.dispose]: () => {} });

it('gives its result once, and only for the same trial', async () => {
  await using early = new EarlyRun(
    TRIAL,
    () => place,
    async () => RESULT,
  );
  await place;
  expect(early.resultOf({ ...TRIAL, ttl: 1_000 })).toBeUndefined();
  expect(await early.resultOf({ ...TRIAL })).toBe(RESULT);
  expect(early.resultOf(TRIAL)).toBeUndefined();
});

it('does not run if its trial is due before it has a place', async () => {
  let runs = 0;
  await using early = new EarlyRun(
    TRIAL,
    () => place,
    async () => void ++runs,
  );
  expect(early.resultOf(TRIAL)).toBeUndefined();
  await place;
  expect(runs).toBe(0);
});

it('ends a run that the plan does not need', async () => {
  let hasEnded = false;
  const early = new EarlyRun(
    TRIAL,
    () => place,
    async (signal) => {
      await once(signal, 'abort');
      hasEnded = true;
      return undefined;
    },
  );
  await place;
  await early[Symbol.asyncDispose]();
  expect(hasEnded).toBe(true);
});
