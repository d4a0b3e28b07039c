/** A stored result, for the tests of the pages. */
import type { Result } from './results.ts';

export const resultOf = (
  subject: string,
  causes: readonly string[],
  more: Partial<Result> = {},
): Result => ({
  subject,
  options: ['--for', '5m'],
  inputs: '',
  build: 'abc',
  date: '2026-01-01',
  cores: 2,
  parallel: 1,
  took: 1000,
  exitCode: 0,
  finds: causes.map((cause) => ({ cause, scenario: 'baseline' })),
  ...more,
});
