// @module-tag long
// @module-tag nightly
// @sample finds the same bugs in "quota"
/** The search that skips queries finds the same as one that holds a request at each of them. */
import { afterAll, expect, it } from 'vitest';
import { leftBehind } from '../../../src/cli/command.fixture.ts';
import { type Form, testOf } from './hotel.fixture.ts';
import { RACES, raced, raceOf } from './library.fixture.ts';

afterAll(async () => expect(await leftBehind()).toEqual([]));

const EVERY_QUERY = { REDLOCK_CHAOS_HOLD: 'every-query' };

const RACY_FORMS: readonly Form[] = [
  'lost-update',
  'different-keys',
  'shared-connection',
  'check-in-statement',
  'early-job',
  'id-blocks',
];

const bugsOf = async (words: readonly string[], variables = {}) => {
  const { code, findings, said } = await raced(words, variables);
  expect(code, said).toBe(1);
  return findings.map(({ title, marks, advice }) => ({ title, marks, advice }));
};

it.concurrent.each([
  ...Object.entries(RACES),
  ...RACY_FORMS.map((form): [string, string[]] => [form, testOf(form, { more: ['--races-only'] })]),
])('finds the same bugs in "%s"', async (_, words) => {
  expect(await bugsOf(words)).toEqual(await bugsOf(words, EVERY_QUERY));
});

// If the job's statement falls into a request by chance, the test rightly names no cause.
it.concurrent('finds a race beside a job that sends the same statement', async () => {
  const words = testOf('insert-beside-job', { more: ['--races-only'] });
  expect(await bugsOf(words)).toHaveLength(1);
  expect(await bugsOf(words, EVERY_QUERY)).toHaveLength(1);
});

it.concurrent('needs fewer races to pass a correct request', async () => {
  const short = await raced(raceOf(['/wait']));
  const whole = await raced(raceOf(['/wait']), EVERY_QUERY);
  expect([short.code, whole.code], short.said).toEqual([0, 0]);
  expect(short.races).toBeLessThan(whole.races);
});
