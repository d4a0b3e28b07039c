import { expect, it } from 'vitest';
import { observeTest } from './observation.ts';

const PROGRESS = "Bug after 8.4 s: It deletes another holder's key (release:foreign-delete).\n";
const BUGS = [
  { name: 'release:foreign-delete', scenarios: ['late-release'] },
  { name: 'liveness', causeUnknown: true, scenarios: ['latency'] },
];
const REPORT = {
  failure: 'interrupted',
  runs: [{}],
  groups: { bugs: BUGS, precautions: [] },
  test: { sweep: { requests: 2, trials: 9, tried: 1 } },
};

it('times a bug by its announcement, and takes no unexplained failure for a cause', () => {
  expect(observeTest(REPORT, PROGRESS, true).finds).toEqual([
    { cause: 'release:foreign-delete', scenario: 'late-release', after: 8400 },
    { cause: 'cause unknown', scenario: 'latency' },
  ]);
});

it('refuses a test that failed or ran nothing, since it would pass as a clean control', () => {
  expect(() => observeTest(REPORT, '', false)).toThrow('interrupted');
  expect(() => observeTest({ ...REPORT, failure: undefined, runs: [] }, '', false)).toThrow(
    'no run',
  );
});
