// @module-tag nightly
// @sample names the idempotency key
// @sample counts the parcels
/** What a failover loses or repeats, from the command line, on the routes of checkout.mjs. */
import { expect, it } from 'vitest';
import { redlockChaos } from '../../../src/cli/command.fixture.ts';
import { miscountOf } from '../../../src/model/work-count.ts';
import type { JsonDocument } from '../../../src/report/formats/json.ts';
import { checkoutOptions } from './checkout.fixture.ts';

const LIMIT = { timeout: 300_000 };
const FAILOVER = ['--only', 'failover'];
const REQUIRED = [...FAILOVER, '--require', 'failover'];
const UNFINISHED = { state: 'fails', harm: 'not-done' };

const answerOf = async (...options: readonly string[]) => {
  const { stdout, stderr, code } = await redlockChaos(
    ...['test', '--json', '--retries', '0', '--infra', 'local', ...options],
  );
  if (stdout === '') throw new Error(stderr);
  const { test, runs, answer }: JsonDocument = JSON.parse(stdout);
  const findings = (test?.data?.occurrences ?? []).filter(({ fault }) => fault === 'lost-write');
  const problems = answer.problems.filter(({ state }) => state !== 'note');
  return { code, findings, problems, runs, trials: test?.data?.faults['lost-write'] };
};

it('names the idempotency key among the keys that a failover forgets', LIMIT, async () => {
  const { code, findings } = await answerOf(
    ...FAILOVER,
    ...checkoutOptions('/payments', 'managed'),
  );
  expect(findings).toMatchObject([{ level: 'bug', breach: { name: 'data:lost-write' } }]);
  const marked = findings[0]?.breach.proof.filter(({ decides }) => decides);
  expect(marked).toMatchObject([{ text: expect.stringContaining('paid') }]);
  expect(code).toBe(1);
});

const withKey = (key: string, route: string): string[] => [
  ...[...FAILOVER, '--header', `Idempotency-Key: ${key}`],
  ...checkoutOptions(route, 'managed'),
];

it('retries with the same {job}, and blames only the payment', LIMIT, async () => {
  const { code, findings } = await answerOf(...withKey('{job}', '/transfers'));
  const repeated = findings[0]?.breach.proof.filter(({ outcome }) => outcome?.includes('again'));
  expect(repeated).toMatchObject([{ text: expect.stringContaining('INTO payments') }]);
  expect(code).toBe(1);
});

it('finds a forgotten counter with a new request, although the key is fixed', LIMIT, async () => {
  const { code, findings } = await answerOf(...withKey('ticket-1', '/tickets'));
  expect(findings).toMatchObject([
    { breach: { title: expect.stringContaining('given out twice') } },
  ]);
  expect(code).toBe(1);
});

it('finds that WAIT for one of two replicas gives out a number twice', LIMIT, async () => {
  const options = checkoutOptions('/orders', 'sentinel', 'wait-1');
  const { code, findings, trials } = await answerOf(...FAILOVER, ...options);
  expect(findings, JSON.stringify({ code, trials })).toMatchObject([
    { breach: { title: expect.stringContaining('given out twice') } },
  ]);
  expect(code).toBe(1);
});

it('calls a lost job a limit, which fails the test', LIMIT, async () => {
  const options = ['--job-deadline', '3s', ...checkoutOptions('/invoices', 'cluster')];
  const { code, problems, trials } = await answerOf(...FAILOVER, ...options);
  expect(problems).toMatchObject([{ state: 'fails', harm: 'lost', cause: 'limit' }]);
  expect(trials).toMatchObject({ trials: 1, lost: 1 });
  expect(code).toBe(1);
});

it('calls the job of a stored row unfinished, and not lost', LIMIT, async () => {
  const options = ['--job-deadline', '3s', ...checkoutOptions('/parcels', 'managed')];
  const { code, problems, trials } = await answerOf(...FAILOVER, ...options);
  expect(problems).toMatchObject([UNFINISHED]);
  expect(trials).toEqual({
    ...{ trials: 1, held: 1, warned: 1, late: { trials: 1, after: 3_000 } },
    untried: expect.stringContaining('lagging-standby'),
    witnesses: ['followed-up'],
  });
  expect(code).toBe(1);
});

it('sees that a job is not done, although that job changes no data', LIMIT, async () => {
  const options = ['--job-deadline', '3s', ...checkoutOptions('/welcomes', 'managed')];
  const { code, findings, problems, trials } = await answerOf(...FAILOVER, ...options);
  expect(problems).toMatchObject([UNFINISHED]);
  expect(findings).toMatchObject([{ notes: [expect.stringContaining('No worker has taken')] }]);
  expect(trials).toMatchObject({ late: { trials: 1, after: 3_000 } });
  expect(code).toBe(1);
});

it.for([
  ['/welcomes', 'enqueue-again'],
  ['/invoices', 'database'],
  ['/payments', 'wait-1'],
  ['/quotes', 'none'],
] as const)('passes %s with the remedy %s', LIMIT, async ([route, remedy]) => {
  const options = checkoutOptions(route, 'managed', remedy);
  const { code, findings, trials } = await answerOf(...REQUIRED, ...options);
  expect({ code, findings, trials }).toMatchObject({
    code: 0,
    findings: [],
    trials: { trials: 1, held: 1 },
  });
});

it('only warns of a forgotten throttle, although a session is forgotten too', LIMIT, async () => {
  const { code, findings } = await answerOf(
    ...REQUIRED,
    ...checkoutOptions('/reminders', 'managed'),
  );
  expect(findings).toMatchObject([
    { level: 'warning', notes: [expect.stringContaining('throttle')] },
  ]);
  expect(code).toBe(0);
});

it('names the forgotten keys of a pass, and the counters among them', LIMIT, async () => {
  const options = ['--ignore', 'column:orders.number', ...checkoutOptions('/orders', 'managed')];
  const { code, trials } = await answerOf(...REQUIRED, ...options);
  expect(trials?.forgottenKeys).toEqual({
    families: ['{shop}:order-number', '{shop}:rate:*', '{shop}:session:*'],
    counters: ['{shop}:order-number', '{shop}:rate:*'],
  });
  expect(code).toBe(0);
});

const KILLED = ['--only', 'recovery/killed', '--job-deadline', '2s'];

it('counts the parcels that were confirmed and never labelled', LIMIT, async () => {
  const options = checkoutOptions('/parcels', 'managed');
  const { code, problems, runs } = await answerOf(...KILLED, ...options);
  const work = runs[0]?.recovery?.work;
  expect(work).toMatchObject({
    measures: [{ name: 'parcels.labelled' }, { name: 'rows of parcels' }],
  });
  expect(problems).toMatchObject([{ ...UNFINISHED, id: 'missing-work:redis' }]);
  expect([miscountOf(work), code]).toEqual(['not-done', 1]);
});

it.for([
  ['/parcels', ['--count', 'parcels'], 'data:miscount'],
  ['/events', [], 'data:dropped-work'],
] as const)('fails %s with %j for the bug %s', LIMIT, async ([route, options, bug]) => {
  const { code, runs } = await answerOf(
    ...KILLED,
    ...options,
    ...checkoutOptions(route, 'managed'),
  );
  const findings = runs[0]?.checks.flatMap((check) => check.findings);
  expect([findings?.map(({ breach }) => breach?.name), code]).toEqual([[bug], 1]);
});

it.for([
  ['SELECT bool_and(labelled) IS NOT FALSE FROM parcels', { state: 'fails', harm: 'wrong-data' }],
  // The stream makes this one false without any fault.
  ['SELECT count(*) < 30 FROM parcels', { state: 'open', harm: 'seen-once' }],
] as const)('judges the invariant %s after a failover', LIMIT, async ([invariant, problem]) => {
  const options = ['--verify-sql', invariant, ...checkoutOptions('/parcels', 'managed')];
  const { code, problems, runs } = await answerOf(...KILLED, ...options);
  expect(runs[0]?.recovery?.falseInvariant).toMatchObject({ invariant });
  expect(problems.toSorted((one, other) => one.id.localeCompare(other.id))).toMatchObject([
    { ...problem, id: 'invariant:redis' },
    { ...UNFINISHED, id: 'missing-work:redis' },
  ]);
  expect(code).toBe(1);
});
