import { expect, it } from 'vitest';
import { jobsOf, withDefaults } from './run-flags.ts';

it.each([
  [{}, 7, 8],
  [{}, 30, 12],
  [{ jobs: 2 }, 7, 2],
  [{ infra: 'external' }, 7, 1],
] as const)('with %j and %i runs that wait for a long lease, makes %i at once', (flags, waiting, jobs) => {
  expect(jobsOf(withDefaults(flags))('docker', waiting)).toBe(jobs);
});
