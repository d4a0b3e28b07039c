import { expect, it } from 'vitest';
import { passed, SAFE, SWEEP, testOf } from '../custom-lock.fixture.ts';
import { check } from '../result.fixture.ts';
import { answerOf } from './answer.ts';

const gapsAfter = (...test: Parameters<typeof testOf>): string =>
  answerOf(testOf(...test))
    .gaps.map(({ text }) => text)
    .join('\n');

it('does not call slow queries untested without naming the trials that were made', () => {
  const sweep = { requests: 0, trials: 0, tried: 0, skipped: 'no links' };
  expect(gapsAfter([SAFE])).toContain('slow or lost in other ways than the 60 that were tried');
  expect(gapsAfter([SAFE], { sweep })).not.toContain('in other ways');
});

it('says how many queries the sweep has left out', () => {
  expect(gapsAfter([SAFE], { sweep: { ...SWEEP, leftOut: 3 } })).toContain(
    'delays and errors in 3 further queries (the command `hunt` tries more)',
  );
});

it('says that it cannot see jobs that never began, unless it has submitted them', () => {
  const gapsWith = (submitted: number) => {
    const checks = [{ ...check('delivery', 'pass', '', ''), values: { jobs: 9, submitted } }];
    return gapsAfter([passed('deploy', { checks })]);
  };
  expect(gapsWith(0)).toContain('{job}');
  expect(gapsWith(9)).not.toContain('{job}');
});

it('says of an application, and only of that, that its data was not checked', () => {
  expect(gapsAfter([passed('baseline', { witness: 'work' })])).toMatch(/^your data \(/m);
  expect(gapsAfter([passed('baseline')])).not.toContain('your data');
});

it('says where only the lock has survived, and the data was not checked', () => {
  const gap = 'your data when a deploy stops';
  const data = { requests: 0, faults: {} };
  const checks = [check('data', 'pass', '', '')];
  expect(gapsAfter([passed('deploy')], { data })).toContain(gap);
  expect(gapsAfter([passed('deploy', { checks })], { data })).not.toContain(gap);
});
