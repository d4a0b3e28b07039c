import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { sideBySide } from './side-by-side.ts';

/** Starts the jobs on a machine whose load the test decides. */
const start = (jobs: string[], isReady: (job: string) => boolean = () => true) => {
  const finish = new Map<string, () => void>();
  let answer = (_: boolean): void => {};
  const isIdle = () =>
    new Promise<boolean>((resolve) => {
      answer = resolve;
    });
  const all = sideBySide(
    jobs,
    { least: 2, most: 4, isIdle, isReady },
    (job) => new Promise((resolve) => finish.set(job, resolve)),
  );
  const startedAfter = async (load: 'idle' | 'busy', ...finished: string[]): Promise<string> => {
    for (const job of finished) finish.get(job)?.();
    await setImmediate();
    answer(load === 'idle');
    await setImmediate();
    return [...finish.keys()].join('');
  };
  return { all, startedAfter };
};

it('adds one job each time that the machine is idle, up to the limit', async () => {
  const { startedAfter } = start([...'abcde']);
  expect(await startedAfter('busy')).toBe('ab');
  expect(await startedAfter('idle')).toBe('abc');
  expect(await startedAfter('idle')).toBe('abcd');
  expect(await startedAfter('idle')).toBe('abcd');
});

it('goes back to the least number of jobs on a busy machine', async () => {
  const { startedAfter } = start([...'abcde']);
  await startedAfter('idle');
  expect(await startedAfter('busy', 'a')).toBe('abc');
  expect(await startedAfter('busy', 'b')).toBe('abcd');
});

it('lets ready jobs pass one that is not, and ends with the last job', async () => {
  const ready = ['b'];
  const { all, startedAfter } = start([...'ab'], (job) => ready.includes(job));
  expect(await startedAfter('idle')).toBe('b');
  ready.push('a');
  expect(await startedAfter('busy', 'b')).toBe('ba');
  expect(await Promise.race([all, setImmediate('running')])).toBe('running');
  await startedAfter('busy', 'a');
  await all;
});
