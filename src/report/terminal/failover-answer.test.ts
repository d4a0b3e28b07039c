import { describe, expect, it } from 'vitest';
import type { ClientNeed } from '../../model/clients/client-needs.ts';
import type { RecoveryResult } from '../../model/recovery.ts';
import type { RecoveryAdvice } from '../../model/recovery-advice.ts';
import type { TestFacts } from '../../model/test-facts.ts';
import type { RunResult } from '../../model/verdict.ts';
import { runWith, testWith } from '../failover.fixture.ts';
import { failoverInProgress } from '../problems/failover-table.ts';
import type { Problem } from '../problems/problem.ts';
import { problemsOf } from '../problems/problems.ts';
import { scorecardOf } from '../scorecard/scorecard.ts';
import { styleOf } from '../text/style.ts';
import { renderConclusion } from './conclusion.ts';
import { renderWholeProblem } from './draw-problems.ts';

const [recovered, unprepared, stuck, cutShort] = await Promise.all([
  runWith('new', 'OK'),
  runWith('old', 'READONLY'),
  runWith('new', 'NOSCRIPT'),
  runWith('new', 'NOSCRIPT', true),
]);

const changed = (run: RunResult, changes: Partial<RecoveryResult>): RunResult => ({
  ...run,
  recovery: { ...(run.recovery as RecoveryResult), ...changes },
});

const PASSES = (['killed', 'slow-election', 'frozen', 'planned', 'twice'] as const).map(
  (failover) => changed(recovered, { failover }),
);
const DEMOTED = changed(unprepared, { failover: 'demoted' });
const LOSS = changed(recovered, {
  work: { kind: 'counted', sent: 9, confirmed: 9, measures: [{ name: 'orders', stored: 7 }] },
});

const LOG_OF_ATTEMPTS = changed(recovered, {
  work: {
    ...{ kind: 'counted', sent: 9, confirmed: 9 },
    measures: [
      { name: 'rows of attempts', stored: 12 },
      { name: 'rows of orders', stored: 9 },
    ],
  },
});

const ONLY = { only: ['recovery'] } as const;

const printed = (
  runs: readonly RunResult[],
  facts: Partial<TestFacts> = {},
  { verbose = false, width = 110 } = {},
): string =>
  renderConclusion(
    testWith(runs, { ...ONLY, ...facts }),
    { verbose },
    { width, color: false, unicode: true },
  ).trim();

const inOneLine = (text: string): string => text.replace(/\s+/g, ' ');

const headlineOf = (answer: string): string => inOneLine(answer.split('\n\n')[0] ?? '');

describe('the first line', () => {
  const unfinished = { recovery: { planned: ['demoted', 'frozen'], untried: [] } } as const;

  it.each([
    ['No bugs found. Each instance works again after 5 failovers.', PASSES, {}],
    ['Your service is still stuck after 40 s in 1 of 6 failovers.', [...PASSES, DEMOTED], {}],
    [
      'Confirmed work is lost in 1 of 2 failovers. Your service is still stuck after 40 s in 1 of 2 failovers.',
      [DEMOTED, LOSS],
      {},
    ],
    [
      'No full answer. Your service is still stuck after 40 s in 1 of 2 failovers.',
      [DEMOTED],
      unfinished,
    ],
    [
      'Your service can stop working: it has 1 bug. It is still stuck after 40 s in 2 of 2 failovers.',
      [stuck, DEMOTED],
      {},
    ],
    ['Work is repeated (rows of attempts) in 1 of 1 failover.', [LOG_OF_ATTEMPTS], {}],
    ['No full answer. Your service was not seen to recover in 1 of 1 failover.', [cutShort], {}],
  ])('is: %s', (headline, runs, facts) => {
    expect(headlineOf(printed(runs, facts))).toBe(headline);
  });
});

const adviceOn = (name: string, need: ClientNeed, instances = ['c1']): RecoveryAdvice => ({
  need,
  instances,
  client: { name, evidence: 'it says so' },
  remedy: { kind: 'settings', version: '1', language: 'js', lines: [`settingsOf('${name}');`] },
});

const ofData = (run: RunResult, changes: Partial<RecoveryResult> = {}): RunResult => ({
  ...changed(run, { server: 'data', product: 'postgresql', ...changes }),
  dataServer: 'PostgreSQL',
});

const TWO_SERVERS = [
  recovered,
  changed(DEMOTED, { clientAdvice: [adviceOn('ioredis', 'leave-read-only')] }),
  changed(DEMOTED, {
    failover: 'frozen',
    clientAdvice: [adviceOn('ioredis', 'time-out'), adviceOn('BullMQ', 'time-out', ['c2'])],
  }),
  ofData(recovered),
  ofData(DEMOTED, { clientAdvice: [adviceOn('pgx', 'leave-read-only')] }),
];

it('has a row for each kind, a column for each server, and a number for each cause', () => {
  const planned = ['killed', 'demoted', 'frozen', 'killed-data', 'demoted-data', 'twice'] as const;
  const answer = printed(TWO_SERVERS, { recovery: { planned, untried: [] } }, { width: 80 });
  expect(answer.split('\n\n').slice(1, 3).join('\n\n')).toMatchInlineSnapshot(`
    " works again after                          Redis          PostgreSQL
     killed          the primary is killed      ✓ 0.1 s        ✓ 0.1 s
     demoted         the primary is demoted     ! stuck #1     ! stuck #3
     frozen          the primary freezes        ! stuck #1 #2  –
     twice           a second failover follows  ? no result    –
     confirmed work  – not counted
     the lock        – not tested: --only leaves that out

     ! 1  node app.js keeps its connection to the former Redis primary (ioredis)
          All requests to POST /orders fail with 500.
     ! 2  node app.js keeps its connection to the former Redis primary (BullMQ)
          All requests to POST /orders fail with 500.
     ! 3  node app.js keeps its connection to the former PostgreSQL primary (pgx)
          All requests to POST /orders fail with 500."
  `);
});

it("shows one problem with only its own client's settings, its proof and its check", () => {
  const results = testWith(TWO_SERVERS, ONLY);
  const [first] = problemsOf(scorecardOf(results), results.test);
  const style = styleOf({ width: 80, color: false, unicode: true });
  const text = renderWholeProblem(first as Problem, style);
  expect(text.match(/settingsOf.*/g)).toEqual(["settingsOf('ioredis');"]);
  expect(text).toMatch(/The proof[\s\S]*READONLY[\s\S]*run --replay \.redlock-chaos\/run/);
});

describe('with more problems than fit', () => {
  const kinds = ['killed', 'slow-election', 'demoted', 'frozen', 'planned', 'twice'] as const;
  const many = kinds.flatMap((failover) => [
    changed(DEMOTED, { failover, clientAdvice: [adviceOn(failover, 'time-out')] }),
    ofData(recovered, { failover, remarks: [`remark about ${failover}`] }),
  ]);
  const numbersIn = (answer: string) => answer.match(/^ [!✗i] \d+/gm)?.length;

  it('keeps 30 lines of 80 columns, and each title', () => {
    const answer = printed(many, {}, { width: 80 });
    expect(answer.split('\n').length).toBeLessThanOrEqual(30);
    expect(answer.split('\n').filter((line) => line.length > 80)).toEqual([]);
    expect(kinds.filter((kind) => !answer.includes(`(${kind})`))).toEqual([]);
    expect(answer).toContain('6 further notes: 7 to 12');
  });

  it('leaves nothing out of --verbose', () => {
    const answer = printed(many, {}, { verbose: true });
    expect([numbersIn(answer.split('\n\n')[1] ?? '\n'), answer.match(/ shown\)/g)?.length]).toEqual(
      [12, 12],
    );
  });
});

it('proves only the first bug', () => {
  const answer = printed([stuck, ofData(stuck)]);
  expect([answer.match(/^ ✗ \d/gm)?.length, answer.match(/becomes the primary/g)?.length]).toEqual([
    2, 1,
  ]);
});

it('gives a pass with a crash its check mark and a note', () => {
  const crash = changed(recovered, { remarks: ['c1 crashed, and needed a restart'] });
  expect(inOneLine(printed([crash]))).toMatch(/^No bugs found\..*✓ 0\.1 s #1 .* i 1 c1 crashed/);
});

it('names what has stopped in the run of an earlier release', () => {
  const { waitedMillis: _, ...recovery } = DEMOTED.recovery as RecoveryResult;
  const instances = [{ name: 'worker-1', crashes: 0, stoppedParts: ['BRPOP jobs'] }];
  expect(inOneLine(printed([{ ...DEMOTED, recovery: { ...recovery, instances } }]))).toMatch(
    /^Your service stays stuck.*! 1 worker keeps its connection.* BRPOP jobs has stopped/,
  );
});

it('puts the columns below each other if they do not fit', () => {
  const runs = ['cache', 'sessions', 'job-queue', 'rate-limits', 'search-index'].map((server) =>
    changed(DEMOTED, { server }),
  );
  const lines = printed(runs, {}, { width: 60 }).split('\n');
  expect(lines.filter((line) => line.length > 60)).toEqual([]);
  expect(
    lines
      .filter((line) => line.startsWith(' demoted'))
      .join()
      .match(/stuck/g),
  ).toHaveLength(5);
});

it('has the same table and problems in the answer of a whole test', () => {
  const results = testWith([recovered, DEMOTED]);
  const answer = renderConclusion(results, {}, { width: 100, color: false, unicode: true });
  expect(inOneLine(answer)).toMatch(/demoted .* ! stuck #1.*! 1 node app\.js keeps.*report 1/);
});

it('names a failover in the progress as the table does', () => {
  const lines = [recovered, ofData(DEMOTED)].map((run, index) =>
    failoverInProgress(run, { done: index + 1, total: 12 }),
  );
  expect(lines).toEqual([
    'Failover 1 of 12, killed on Redis: works again after 0.1 s',
    'Failover 2 of 12, demoted on PostgreSQL: stuck',
  ]);
});

it('leaves a kind that these servers cannot have to --verbose', () => {
  const untried = [
    { failover: 'sentinels-restart', why: 'no sentinels', cannotOccur: true },
    { failover: 'silent', why: 'that takes long' },
  ] as const;
  const facts = { recovery: { planned: ['killed'], untried } } as const;
  const reasonsIn = (verbose: boolean) =>
    inOneLine(printed([recovered], facts, { verbose })).match(/no sentinels|that takes long/g);
  expect(reasonsIn(false)).toEqual(['that takes long']);
  expect(reasonsIn(true)).toEqual(['no sentinels', 'that takes long']);
});
