// @module-tag nightly
// @sample finds a blind retry
/** The failovers that are aimed at one write, at a leader, or at a retry that fails at first. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { redlockChaos } from '../../../src/cli/command.fixture.ts';
import { shellWords } from '../../../src/model/shell-words.ts';
import type { JsonDocument } from '../../../src/report/formats/json.ts';

const LIMIT = { timeout: 300_000 };
const DATABASE = ['--on', 'postgresql'];
const BOTH = ['--on', 'managed', '--data', 'postgresql'];
const MENDED = ['--env', 'REMEDY=unique'];

const answerOf = async (file: string, role: string, ...options: readonly string[]) => {
  const program = join(import.meta.dirname, file);
  const { stdout, stderr, code } = await redlockChaos(
    ...['test', '--json', '--retries', '0', '--infra', 'local', '--only', 'failover'],
    ...['--job-deadline', '5s', '--setup', shellWords(['node', program, 'migrate'])],
    ...[...options, '--', 'node', program, role],
  );
  if (stdout === '') throw new Error(stderr);
  const { test }: JsonDocument = JSON.parse(stdout);
  const { occurrences = [], faults } = test?.data ?? {};
  const bugs = occurrences.filter(({ level }) => level === 'bug').map(({ breach }) => breach.name);
  return { code, bugs, faults };
};

const desk = (route: string, ...options: readonly string[]) =>
  answerOf(
    'desk.mjs',
    route === '/calls' ? 'leader' : 'web',
    '--request',
    `POST ${route}`,
    ...options,
  );

it('finds a blind retry', LIMIT, async () => {
  expect(await desk('/retried', ...DATABASE)).toMatchObject({ code: 1, bugs: ['data:lost-reply'] });
});

it('passes a retry that a unique index stops', LIMIT, async () => {
  expect(await desk('/retried', ...DATABASE, ...MENDED)).toMatchObject({
    code: 0,
    faults: { 'interrupted-write': { trials: 2, held: 2 } },
  });
});

it('interrupts a command that is not awaited, and takes it for no lock', LIMIT, async () => {
  expect(await desk('/hinted', ...BOTH)).toMatchObject({
    code: 0,
    faults: { 'interrupted-write': { trials: 4, held: 4 }, failover: { trials: 0 } },
  });
});

it('passes a relay that logs its second attempt', LIMIT, async () => {
  expect(await answerOf('desk.mjs', 'relay', '--request', 'POST /calls', ...BOTH)).toMatchObject({
    code: 0,
    faults: { 'interrupted-write': { warned: 2 } },
  });
});

it('finds a confirmed request that lacks one of its two rows', LIMIT, async () => {
  expect(await desk('/receipts', ...DATABASE)).toMatchObject({
    code: 1,
    bugs: ['data:dropped-work'],
  });
});

it('finds a lock that gets its expiry in a second command', LIMIT, async () => {
  expect(await desk('/locked', ...BOTH)).toMatchObject({ code: 2, bugs: ['data:blocked-lock'] });
});

it('finds two leaders that bill the same call, and one that bills it twice', LIMIT, async () => {
  const { code, bugs } = await desk('/calls', ...DATABASE);
  expect([code, bugs.toSorted()]).toEqual([1, ['data:lost-reply', 'data:stale-holder']]);
});

it('passes two leaders that a unique index stops, and says why that counts', LIMIT, async () => {
  expect(await desk('/calls', ...DATABASE, ...MENDED)).toMatchObject({
    code: 0,
    faults: { failover: { held: 1, witnesses: ['new-leader'] } },
  });
});

it.each([
  ['bills a call twice', [], { code: 1, bugs: ['data:stale-holder'] }],
  ['is safe', MENDED, { code: 0, faults: { failover: { held: 1, witnesses: ['new-leader'] } } }],
])('takes its lock from a scheduled task that %s', LIMIT, async (_, remedy, answer) => {
  const options = ['--request', 'POST /calls', ...BOTH, ...remedy];
  expect(await answerOf('desk.mjs', 'schedule', ...options)).toMatchObject(answer);
});

it('takes an advisory lock from a task that works on other connections', LIMIT, async () => {
  const { bugs } = await answerOf('desk.mjs', 'rounds', '--request', 'POST /calls', ...DATABASE);
  expect(bugs).toContain('data:stale-holder');
});

it('takes away a lock that keeps only a retry out', LIMIT, async () => {
  expect(await desk('/claims', ...BOTH, '--header', 'Idempotency-Key: {job}')).toMatchObject({
    code: 1,
    bugs: ['data:stale-holder'],
  });
});

it('finds a counter that goes back, although a missing one is seeded', LIMIT, async () => {
  expect(await answerOf('lockers.mjs', 'web', ...BOTH, '--request', 'POST /lockers')).toMatchObject(
    {
      code: 1,
      bugs: ['data:lost-write'],
    },
  );
});

it('passes a counter that is seeded after each reconnection', LIMIT, async () => {
  const seeded = ['--request', 'POST /lockers', '--env', 'REMEDY=seed'];
  expect(await answerOf('lockers.mjs', 'web', ...BOTH, ...seeded)).toMatchObject({
    code: 0,
    faults: { 'lost-write': { witnesses: ['repaired'] } },
  });
});

it('finds a second refund although the first retries fail after their claim', LIMIT, async () => {
  const refund = ['--request', 'POST /refunds', '--header', 'Idempotency-Key: {job}'];
  expect(await answerOf('lockers.mjs', 'web', ...BOTH, ...refund)).toMatchObject({
    code: 1,
    bugs: ['data:lost-write'],
  });
});
