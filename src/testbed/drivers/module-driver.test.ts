import { expect, it } from 'vitest';
import { ModuleDriver } from './module-driver.ts';

const extendWith = (answer: unknown) =>
  new ModuleDriver({ acquire: () => 'token', release: () => {}, extend: () => answer }, 'orders')
    .asker(1)
    .extend?.();

it.each([false, 0])('an extension that returns %s is refused', async (answer) => {
  await expect(extendWith(answer)).rejects.toThrow(`extend returned ${answer}`);
});

it.each([true, 1, undefined])('an extension that returns %s has succeeded', async (answer) => {
  await expect(extendWith(answer)).resolves.toBeUndefined();
});

it('gives each asker its own grant of the one lock object', async () => {
  const released: unknown[] = [];
  let grants = 0;
  const driver = new ModuleDriver(
    { acquire: () => ++grants, release: (grant) => released.push(grant) },
    'orders',
  );
  await driver.asker(1).acquire();
  await driver.asker(2).acquire();
  await driver.asker(1).release();
  expect(released).toEqual([1]);
});

it('passes no signal to a function that declares none', async () => {
  const driver = new ModuleDriver(
    { acquire: (_, ttl: unknown = 500) => ttl === 500, release: () => {} },
    'orders',
  );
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

it('takes a module for a read-write lock only if it looks at `shared`', async () => {
  const modes: boolean[] = [];
  const readWrite = new ModuleDriver(
    { acquire: (_, { shared }) => modes.push(shared), release: () => {} },
    'orders',
    {},
    { shared: true },
  );
  const mutex = new ModuleDriver(
    { acquire: (_, signal) => !signal.aborted, release: () => {} },
    'orders',
    {},
    { shared: true },
  );
  expect([await readWrite.asker(1).acquire(), await mutex.asker(1).acquire(), modes]).toEqual([
    { shared: true },
    {},
    [true],
  ]);
  expect([readWrite.traits.contract, mutex.traits.contract]).toEqual([
    { readWrite: true },
    undefined,
  ]);
});

it('takes a reentrant lock twice, and releases the inner hold before the work', async () => {
  let depth = 0;
  const released: unknown[] = [];
  const lock = { acquire: () => ++depth, release: (grant: unknown) => released.push(grant) };
  const asker = new ModuleDriver(lock, 'orders', {}, { innerRelease: 'before-enter' }).asker(1);
  await asker.acquire();
  expect(released).toEqual([2]);
  await asker.release();
  expect(released).toEqual([2, 1]);
});

it('gives up the outer hold of a lock that is not reentrant', async () => {
  let isHeld = false;
  const acquire = (): boolean => {
    if (isHeld) return false;
    isHeld = true;
    return true;
  };
  const release = (): void => {
    isHeld = false;
  };
  const outcome = await new ModuleDriver(
    { acquire, release },
    'orders',
    {},
    { innerRelease: 'before-enter' },
  )
    .asker(1)
    .acquire();
  expect([outcome, isHeld]).toEqual([
    { refused: expect.stringContaining('refused its own holder') },
    false,
  ]);
});
