import { expect, it } from 'vitest';
import { failureClassOf } from '../../judge/verdict/failure-class.ts';
import { EXIT } from '../../model/errors.ts';
import type { RunResult } from '../../model/verdict.ts';
import { result } from '../../report/result.fixture.ts';
import { excusedUnlessProvedBug } from './only-proved-bugs.ts';

const judged = (more: Partial<RunResult>): RunResult =>
  excusedUnlessProvedBug(
    result({
      lock: 'worker',
      expected: 'holds',
      asExpected: false,
      exitCode: 1,
      mistakes: ['mutual-exclusion:split-brain'],
      ...more,
    }),
  );

it('lets a bug fail the command', () => {
  expect(judged({}).exitCode).toBe(EXIT.violated);
});

it('tolerates a missing precaution, and keeps its class', () => {
  const run = judged({ verdict: 'unavailable', exitCode: 2, precaution: 'no-release-on-failure' });
  expect([run.exitCode, failureClassOf(run)]).toEqual([EXIT.asExpected, 'precaution']);
});

it.each<Partial<RunResult>>([{ causeUnknown: true }, { verdict: 'inconclusive', exitCode: 3 }])(
  'skips a run with %j',
  (more) => {
    expect(judged({ ...more, doubts: ['Nobody asked.'] })).toMatchObject({
      exitCode: EXIT.usage,
      failure: expect.stringContaining('Nobody asked.'),
    });
  },
);
