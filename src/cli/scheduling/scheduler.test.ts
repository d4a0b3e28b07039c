import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import type { MachineLoad } from './machine-load.ts';
import { Scheduler, type Task } from './scheduler.ts';

/**
 * Tasks that run until the test ends them. Each action resolves to the names of the tasks that are
 * running after it.
 */
const schedule = (least: number, most: number, tasks: Readonly<Record<string, Partial<Task>>>) => {
  const running = new Map<string, { end(error?: Error): void; goOnAlone(): Promise<void> }>();
  let answer = (_: MachineLoad): void => {};
  const measure = (signal: AbortSignal): Promise<MachineLoad> =>
    new Promise((resolve, reject) => {
      answer = resolve;
      signal.addEventListener('abort', reject);
    });
  const workOf = (name: string) => (goOnAlone: () => Promise<void>) =>
    new Promise<void>((resolve, reject) => {
      running.set(name, { goOnAlone, end: (error) => (error ? reject(error) : resolve()) });
    }).finally(() => running.delete(name));
  const scheduler = new Scheduler(
    { least, most, whileIdle: most === least ? most : most + 1 },
    measure,
  );
  const all = Object.entries(tasks).map(([name, task]) => ({
    alone: false,
    usual: 0,
    work: workOf(name),
    ...task,
  }));
  const failure = new AbortController();
  const outcome = scheduler.runAll(all, failure).catch((error: unknown) => error);
  const after = async (action = (): void => {}): Promise<string> => {
    await setImmediate();
    action();
    await setImmediate();
    return [...running.keys()].join('');
  };
  return {
    scheduler,
    failure,
    outcome,
    after,
    goOnAlone: (name: string) => running.get(name)?.goOnAlone(),
    answering: (load: MachineLoad) => after(() => answer(load)),
    ending: (name: string, error?: Error) => after(() => running.get(name)?.end(error)),
  };
};

const FIVE = { a: {}, b: {}, c: {}, d: {}, e: {} };

it('starts one more task each time the machine has room, up to the limit', async () => {
  const { answering } = schedule(2, 4, FIVE);
  expect(await answering('busy')).toBe('ab');
  expect(await answering('responsive')).toBe('abc');
  expect(await answering('busy')).toBe('abc');
  expect(await answering('responsive')).toBe('abcd');
  expect(await answering('responsive')).toBe('abcd');
  expect(await answering('idle')).toBe('abcde');
});

it('lets an admitted run go first, and leaves a place to the waiting tasks', async () => {
  const { scheduler, after, ending } = schedule(2, 2, FIVE);
  const admitted = scheduler.admit();
  expect(await ending('a')).toBe('b');
  const place = await admitted;
  const second = scheduler.admit();
  expect([await ending('b'), await after(() => place[Symbol.dispose]())]).toEqual(['c', 'c']);
  (await second)[Symbol.dispose]();
  expect(await after()).toBe('cd');
});

it('lets admitted runs take half of the places', async () => {
  const { scheduler, ending } = schedule(
    8,
    8,
    Object.fromEntries([...'abcdefghij'].map((name) => [name, {}])),
  );
  const running = [];
  for (const name of 'abcdef') {
    void scheduler.admit();
    running.push(await ending(name));
  }
  expect(running).toEqual(['bcdefgh', 'cdefgh', 'defgh', 'efgh', 'fghi', 'ghij']);
});

it('keeps only the least number of tasks running on a busy machine', async () => {
  const { answering, ending } = schedule(2, 4, FIVE);
  expect(await answering('responsive')).toBe('abc');
  expect(await ending('a')).toBe('bc');
  expect(await ending('b')).toBe('cd');
});

it('starts the longest tasks first, and then one by one the tasks that run alone', async () => {
  const { after, ending } = schedule(2, 2, {
    x: { alone: true },
    y: { alone: true },
    a: { usual: 1 },
    b: { usual: 2 },
    c: { usual: 9 },
  });
  expect([
    await after(),
    await ending('c'),
    await ending('b'),
    await ending('a'),
    await ending('x'),
  ]).toEqual(['cb', 'ba', 'a', 'x', 'y']);
});

it('keeps the order with one job', async () => {
  const { after, ending } = schedule(1, 1, {
    x: { alone: true },
    a: { usual: 1 },
    b: { usual: 2 },
  });
  expect([await after(), await ending('x'), await ending('a')]).toEqual(['x', 'a', 'b']);
});

it('lets a task go on alone when the others have ended', async () => {
  const { after, ending, goOnAlone } = schedule(2, 2, { a: {}, b: {}, c: {} });
  let isAlone = false;
  await after();
  void goOnAlone('a')?.then(() => {
    isAlone = true;
  });
  expect([await after(), isAlone]).toEqual(['abc', false]);
  expect([await ending('b'), isAlone]).toEqual(['ac', false]);
  expect([await ending('c'), isAlone]).toEqual(['a', true]);
});

it('starts no task after a failure, and throws when the running ones have ended', async () => {
  const { ending, outcome, failure } = schedule(2, 2, FIVE);
  const error = new Error('a');
  expect(await ending('a', error)).toBe('b');
  expect(failure.signal.reason).toBe(error);
  expect(await Promise.race([outcome, setImmediate('waiting')])).toBe('waiting');
  expect(await ending('b')).toBe('');
  expect(await outcome).toBe(error);
});

it('keeps serving others when a list of tasks has been given up', async () => {
  const { scheduler, ending } = schedule(1, 1, FIVE);
  await ending('a', new Error('the forecast was wrong'));
  let hasRun = false;
  const work = async (): Promise<void> => {
    hasRun = true;
  };
  await scheduler.runAll([{ alone: false, usual: 0, work }], new AbortController());
  expect(hasRun).toBe(true);
});

it('does not let two sweeps keep the tasks waiting', async () => {
  const { scheduler, ending, after } = schedule(1, 1, FIVE);
  const first = scheduler.admit();
  await ending('a');
  const place = await first;
  const second = scheduler.admit();
  const third = scheduler.admit();
  expect(await after(() => place[Symbol.dispose]())).toBe('b');
  await ending('b');
  const nextPlace = await Promise.race([second, third]);
  void scheduler.admit();
  expect(await after(() => nextPlace[Symbol.dispose]())).toBe('c');
});

it('starts waiting tasks when its limits are raised', async () => {
  const { scheduler, after } = schedule(1, 1, FIVE);
  expect(await after(() => scheduler.setLimits({ least: 3, most: 3, whileIdle: 3 }))).toBe('abc');
});
