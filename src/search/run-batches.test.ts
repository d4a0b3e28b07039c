import { EventEmitter, once } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { BypassError } from '../model/errors.ts';
import type { PlannedTrial } from './planned-trial.ts';
import { runBatches } from './run-batches.ts';
import { TrialQueue } from './trial-queue.ts';

const sweepWith = async (error: Error) => {
  const trials = ['first', 'broken', 'last'].map((name) => ({ name }) as PlannedTrial);
  const tried: string[] = [];
  const exitCodes = new Set<number>();
  await runBatches(new TrialQueue(trials, { timeOf: () => 1, startTime: 1 }), {
    admit: async () => ({ [Symbol.dispose]() {} }),
    signal: new AbortController().signal,
    onInternalError: ({ exitCode }) => exitCodes.add(exitCode),
    async run({ planned, taken }) {
      if (planned.some(({ name }) => name === 'broken')) throw error;
      tried.push(...taken.map(({ name }) => name));
      return 'done';
    },
  });
  return { tried: tried.sort(), exitCodes: [...exitCodes] };
};

it('loses only the trial that meets an internal error', async () => {
  expect(await sweepWith(new TypeError('no function'))).toEqual({
    tried: ['first', 'last'],
    exitCodes: [4],
  });
});

it('ends at an error that spoils every run', async () => {
  await expect(sweepWith(new BypassError('past its link'))).rejects.toThrow(BypassError);
});

it('goes on with the other trials while a find is being confirmed', async () => {
  const trials = ['finds', 'other'].map((name) => ({ name }) as PlannedTrial);
  const runs = new EventEmitter();
  const ended = [] as string[];
  await runBatches(new TrialQueue(trials, { timeOf: () => 1, startTime: 1_000 }), {
    admit: async () => ({ [Symbol.dispose]() {} }),
    signal: new AbortController().signal,
    onInternalError() {},
    async run(batch) {
      const name = batch.taken[0]?.name ?? '';
      await setImmediate();
      batch.close();
      if (name === 'finds') await once(runs, 'other');
      ended.push(name);
      runs.emit(name);
      return 'done';
    },
  });
  expect(ended).toEqual(['other', 'finds']);
});
