import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { sideBySide } from './side-by-side.ts';

it('fills the capacity in order, and lets ready jobs pass one that is not', async () => {
  const finish = new Map<string, () => void>();
  let isBuilt = false;
  let built = (): void => {};
  const allReady = new Promise<void>((resolve) => {
    built = resolve;
  });
  const weightOf = (job: string): number => (job === 'heavy' ? 2 : 1);
  const schedule = {
    capacity: 3,
    weightOf,
    isReady: (job: string) => job !== 'late' || isBuilt,
    allReady,
  };
  const all = sideBySide(
    ['late', 'heavy', 'a', 'b'],
    schedule,
    (job) => new Promise((resolve) => finish.set(job, resolve)),
  );
  const startedAfter = async (event?: () => void): Promise<string[]> => {
    event?.();
    await setImmediate();
    return [...finish.keys()];
  };
  expect(await startedAfter()).toEqual(['heavy', 'a']);
  expect(await startedAfter(finish.get('heavy'))).toEqual(['heavy', 'a', 'b']);
  isBuilt = true;
  expect(await startedAfter(built)).toEqual(['heavy', 'a', 'b', 'late']);
  for (const resolve of finish.values()) resolve();
  await all;
});
