import { describe, expect, it } from 'vitest';
import type { ClientNeed } from '../../model/clients/client-needs.ts';
import type { RecoveryAdvice } from '../../model/stored/recovery-advice.ts';
import type { RecoveryResult } from '../../model/stored/recovery-result.ts';
import type { TestFacts } from '../../model/stored/test-facts.ts';
import type { RunResult } from '../../model/verdict.ts';
import { answerOf } from '../answer/answer.ts';
import { inOneLine, passed, printed as printedResults, testOf } from '../custom-lock.fixture.ts';
import { changed, runWith, testWith } from '../failover.fixture.ts';
import { renderWholeProblem } from './conclusion.ts';

const [recovered, unprepared, stuck] = await Promise.all([
  runWith('new', 'OK'),
  runWith('old', 'READONLY'),
  runWith('new', 'NOSCRIPT'),
]);

const DEMOTED = changed(unprepared, { failover: 'demoted' });

const ONLY = { only: ['recovery'] } as const;

const printed = (
  runs: readonly RunResult[],
  facts: Partial<TestFacts> = {},
  { verbose = false, width = 110 } = {},
): string => printedResults(testWith(runs, { ...ONLY, ...facts }), { verbose, width }).trim();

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
    " works again after                          Redis           PostgreSQL
     killed          the primary is killed      ✓ 0.1 s         ✓ 0.1 s
     demoted         the primary is demoted     ✗ stuck #1      ✗ stuck #3
     frozen          the primary freezes        ✗ stuck #1 #2   –
     twice           a second failover follows  ? no result #4  –
     confirmed work  – not counted
     the lock        – not tested: left out by \`only\` in your command or
                       configuration

     ✗ 1  node app.js keeps its connection to the former Redis primary (ioredis)
          All requests to POST /orders fail with 500.
     ✗ 2  node app.js keeps its connection to the former Redis primary (BullMQ)
          All requests to POST /orders fail with 500.
     ✗ 3  node app.js keeps its connection to the former PostgreSQL primary (pgx)
          All requests to POST /orders fail with 500.
          After a demotion, Cloud SQL closes such a connection, but Aurora can leave
          you with one.
     ? 4  The time ran out
          To finish the test, run it again with a longer --for.
          Not finished: twice on Redis."
  `);
});

it("shows one problem with only its own client's settings, its proof and its check", () => {
  const [text = ''] = answerOf(testWith(TWO_SERVERS, ONLY)).problems.map((problem) =>
    renderWholeProblem(problem, { width: 80, color: false, unicode: true }),
  );
  expect(text.match(/settingsOf.*/g)).toEqual(["settingsOf('ioredis');"]);
  expect(text).toMatch(/The proof[\s\S]*READONLY[\s\S]*run --replay \.redlock-chaos\/run/);
});

describe('with more problems than fit', () => {
  const kinds = ['killed', 'slow-election', 'demoted', 'frozen', 'planned', 'twice'] as const;
  const many = kinds.flatMap((failover) => [
    changed(DEMOTED, { failover, clientAdvice: [adviceOn(failover, 'time-out')] }),
    ofData(recovered, {
      failover,
      remarks: [{ kind: failover, text: `remark about ${failover}` }],
    }),
  ]);
  const numbersIn = (answer: string) => answer.match(/^ [!✗i] \d+/gm)?.length;

  it('keeps 80 columns and each title, and repeats its headline at the end', () => {
    const answer = printed(many, {}, { width: 80 });
    expect(answer.split('\n').filter((line) => line.length > 80)).toEqual([]);
    expect(kinds.filter((kind) => !answer.includes(`(${kind})`))).toEqual([]);
    expect(answer).toContain('2 further notes: 11 to 12');
    expect(answer.split('\n\n').at(-1)?.trim()).toBe(answer.split('\n\n')[0]);
  });

  it('leaves nothing out of --verbose', () => {
    const answer = printed(many, {}, { verbose: true });
    expect([numbersIn(answer), answer.match(/ shown\)/g)?.length]).toEqual([12, 12]);
  });
});

it('proves only the first three bugs', () => {
  const answer = printed(['a', 'b', 'c', 'd'].map((server) => changed(stuck, { server })));
  expect([answer.match(/^ ✗ \d/gm)?.length, answer.match(/becomes the primary/g)?.length]).toEqual([
    4, 3,
  ]);
});

it('gives a pass with a crash its check mark and a note', () => {
  const crash = changed(recovered, {
    remarks: [{ kind: 'crash', text: 'c1 crashed, and needed a restart' }],
  });
  expect(inOneLine(printed([crash]))).toMatch(/^No bugs found\..*✓ 0\.1 s #1 .* i 1 c1 crashed/);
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
  const answer = printedResults(results);
  expect(inOneLine(answer)).toMatch(/demoted .* ✗ stuck #1.*✗ 1 node app\.js keeps.*report 1/);
});

it('leaves a kind that these servers cannot have to --verbose', () => {
  const untried = [
    { failover: 'sentinels-restart', why: 'no sentinels', reason: 'impossible' },
    { failover: 'silent', why: 'that takes long', reason: 'unsupported' },
  ] as const;
  const facts = { recovery: { planned: ['killed'], untried } } as const;
  const reasonsIn = (verbose: boolean) =>
    inOneLine(printed([recovered], facts, { verbose })).match(/no sentinels|that takes long/g);
  expect(reasonsIn(false)).toEqual(['that takes long']);
  expect(reasonsIn(true)).toEqual(['no sentinels', 'that takes long']);
});

it('names each version that its runs report, and none for the runs of older releases', () => {
  const runs = [
    passed('kill-holder', { serverVersions: ['Redis 8.8.0'] }),
    passed('failover', { serverVersions: ['Redis 8.8.0', 'PostgreSQL 18.6'] }),
  ];
  expect(printedResults(testOf(runs))).toContain('Tested on PostgreSQL 18.6 and Redis 8.8.0.');
  expect(printedResults(testOf([passed('kill-holder')]))).not.toContain('Tested on');
});
