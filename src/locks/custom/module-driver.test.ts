import { expect, it } from 'vitest';
import { ModuleDriver } from './module-driver.ts';

const extendWith = (answer: unknown) =>
  new ModuleDriver({ acquire: () => 'token', release: () => {}, extend: () => answer }, 'orders').asker(1).extend?.();

it.each([false, 0])('an extension that returns %s is refused', async (answer) => {
  await expect(extendWith(answer)).rejects.toThrow(`extend returned ${answer}`);
});

it.each([true, 1, undefined])('an extension that returns %s has succeeded', async (answer) => {
  await expect(extendWith(answer)).resolves.toBeUndefined();
});

it('gives each asker its own grant of the one lock object', async () => {
  const released: unknown[] = [];
  let grants = 0;
  const driver = new ModuleDriver({ acquire: () => ++grants, release: (grant) => released.push(grant) }, 'orders');
  await driver.asker(1).acquire();
  await driver.asker(2).acquire();
  await driver.asker(1).release();
  expect(released).toEqual([1]);
});

it('passes no signal to a function that declares none', async () => {
  const driver = new ModuleDriver({ acquire: (_, ttl: unknown = 500) => ttl === 500, release: () => {} }, 'orders');
  expect(await driver.asker(1).acquire(AbortSignal.abort())).toEqual({});
  expect(driver.traits.cancels).toBeUndefined();
});

it('repeats a release that was cancelled', async () => {
  const calls: boolean[] = [];
  const release = (_: unknown, signal: AbortSignal): void => {
    calls.push(signal.aborted);
    signal.throwIfAborted();
  };
  const driver = new ModuleDriver({ acquire: () => 'token', release }, 'orders');
  await driver.asker(1).release(AbortSignal.abort());
  expect([calls, driver.traits.cancels]).toEqual([[true, false], true]);
});
