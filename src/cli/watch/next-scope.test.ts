import { expect, it } from 'vitest';
import { nextScope } from './next-scope.ts';

const PASSED = { passed: true };
const FAILED = { passed: false };

it.each([
  [
    'after a round without failures, a change is waited for',
    'all',
    0,
    [PASSED, PASSED],
    'all',
    false,
  ],
  ['what failed goes first', 'all', 1, [PASSED, FAILED], 'failed', false],
  ['if all failed, there is no rest', 'all', 1, [FAILED, FAILED], 'all', false],
  ['what fails again goes first again', 'failed', 3, [FAILED], 'failed', false],
  ['the rest follows once it passes', 'failed', 0, [PASSED], 'all', true],
  ['a lock that cannot be started made no runs', 'failed', 4, [], 'all', false],
  ['nothing was left that had failed', 'failed', 64, [], 'all', true],
  ['a mistake in the command is waited for', 'all', 64, [], 'all', false],
] as const)('%s', (_, scope, exitCode, runs, next, atOnce) => {
  expect(nextScope({ scope, exitCode, runs })).toEqual({ scope: next, atOnce });
});
