import { availableParallelism } from 'node:os';
import { expect, it } from 'vitest';
import { concurrencyOf, withDefaults } from './run-flags.ts';

it.each([
  [{}, 7, 8],
  [{}, 30, 12],
  [{ jobs: 2 }, 7, 2],
  [{ infra: 'external' }, 7, 1],
] as const)(
  'with %j and %i runs that wait for a long lease, makes %i at once',
  (flags, waiting, jobs) => {
    expect(concurrencyOf(withDefaults(flags))('docker', waiting)).toMatchObject({
      least: jobs,
      usual: jobs,
      most: jobs,
    });
  },
);

it('leaves it to the load how many local runs go on at once, unless --jobs says it', () => {
  const processors = availableParallelism();
  expect(concurrencyOf(withDefaults({}))('local')).toMatchObject({
    least: Math.min(2 * processors, 12),
    most: Math.min(6 * processors, 12),
  });
  expect(concurrencyOf(withDefaults({ jobs: 20 }))('local')).toEqual({
    least: 20,
    usual: 20,
    most: 20,
    whileIdle: 20,
  });
});
