import { describe, expect, it } from 'vitest';
import type { ClientNeed } from '../../model/clients/client-needs.ts';
import { failoverCaseOf, failoverNameOf } from '../../model/failovers.ts';
import { STANDBY_ON_REQUEST } from '../../model/lost-writes.ts';
import type { Occurrence } from '../../model/stored/occurrence.ts';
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
    " works again after                          Redis             PostgreSQL
     killed          the primary is killed      ✓ 0.1 s           ✓ 0.1 s
     demoted         the primary is demoted     ✗ stuck #1        ✗ stuck #3
     frozen          the primary freezes        ✗ stuck #1 #2     –
     twice           a second failover follows  ? not started #4  –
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
    const answer = printedResults(testWith(many), { width: 80 }).trim();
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

describe('the answer about twelve failovers of a service', () => {
  const remark = (kind: string) => ({ remarks: [{ kind, text: `a remark about a ${kind}` }] });
  const cells = [
    changed(recovered, remark('crash')),
    changed(recovered, { failover: 'slow-election', ...remark('blockade') }),
    changed(DEMOTED, { clientAdvice: [adviceOn('ioredis', 'leave-read-only')] }),
    changed(DEMOTED, { failover: 'frozen', clientAdvice: [adviceOn('ioredis', 'time-out')] }),
    changed(recovered, { failover: 'planned', ...remark('refusal') }),
    changed(recovered, { failover: 'twice' }),
    changed(recovered, { failover: 'long-outage' }),
    ofData(recovered),
    ofData(recovered, { failover: 'slow-election' }),
    ofData(DEMOTED, { clientAdvice: [adviceOn('pgx', 'leave-read-only')] }),
    ofData(recovered, { failover: 'frozen' }),
    ofData(recovered, { failover: 'long-outage' }),
  ].map((run) => ({ ...run, serverVersions: ['Redis 8.8.0', 'PostgreSQL 18.6'] }));
  const planned = cells.map(({ recovery }) => failoverNameOf(recovery as RecoveryResult));

  const raceOf = (level: 'bug' | 'warning', id: string, title: string): Occurrence => ({
    id,
    level,
    pair: 'POST /orders with itself',
    folder: id,
    columns: [],
    notes: [],
    breach: {
      name: 'data:race',
      label: { id, title },
      title: `POST /orders: ${title}`,
      advice: 'Lock the row before you read it.',
      proof: Array.from({ length: 10 }, (_, at) => ({
        at: at,
        line: at,
        actor: 'c1',
        text: `SELECT ${at}`,
      })),
    },
  });
  const WARNING = raceOf('warning', 'race-82f2', 'The replies differ');
  const BUG = raceOf('bug', 'race-7f3a', 'An update of stock.units is lost');

  const testOn = (runs: readonly RunResult[], occurrences: Occurrence[], facts = {}) =>
    testWith(runs, {
      only: ['failover', 'recovery'],
      recovery: { planned, untried: [] },
      data: {
        requests: 9,
        showsNoLock: true,
        withoutLock: 'the test saw no lock in the service',
        occurrences,
        faults: {
          'lost-write': { trials: 0, held: 0, skipped: 'no write', untried: STANDBY_ON_REQUEST },
        },
        serial: {
          columns: ['orders.token'],
          keys: ['cache:*'],
          tablesOfJobs: [],
          servers: [],
          unjudged: [],
        },
      },
      ...facts,
    });
  const onScreen = (results: ReturnType<typeof testOn>, verbose = false): string =>
    printedResults(results, { width: 100, verbose }).trim();

  it('has at most 35 lines for three problems and four notes', () => {
    const results = testOn(cells, [WARNING, BUG]);
    const { problems, exitCode } = answerOf(results);
    const answer = onScreen(results);
    expect(problems.map(({ state }) => state).join()).toBe('fails,fails,fails,note,note,note,note');
    expect(exitCode).toBe(1);
    expect(answer.split('\n').length).toBeLessThanOrEqual(35);
    expect(answer).toMatchInlineSnapshot(`
      "Your data can go wrong: an update of stock.units is lost. 1 bug and 2 missing precautions fail the
       test.

       works again after                          Redis       PostgreSQL
       killed          the primary is killed      ✓ 0.1 s #5  ✓ 0.1 s
       slow-election   the election is slow       ✓ 0.1 s #6  ✓ 0.1 s
       demoted         the primary is demoted     ✗ stuck #2  ✗ stuck #3
       frozen          the primary freezes        ✗ stuck #2  ✓ 0.1 s
       planned         the failover is planned    ✓ 0.1 s #7  –
       twice           a second failover follows  ✓ 0.1 s     –
       long-outage     the outage is long         ✓ 0.1 s     ✓ 0.1 s
       confirmed work  – not counted
       the lock        – not tested: the test saw no lock

       ✗ 1  An update of stock.units is lost (bug, race-7f3a)
            Requests: POST /orders with itself.
       ✗ 2  node app.js keeps its connection to the former Redis primary (ioredis)
            All requests to POST /orders fail with 500.
       ✗ 3  node app.js keeps its connection to the former PostgreSQL primary (pgx)
            All requests to POST /orders fail with 500.
            After a demotion, Cloud SQL closes such a connection, but Aurora can leave you with one.

       Tested on PostgreSQL 18.6 and Redis 8.8.0.
       Not tested: some of what a failover can do to your data; a standby that forgets confirmed writes.
       4 notes, and all that was not tested: npx redlock-chaos report --verbose
       The proof and the fix: npx redlock-chaos report 1
       To accept what you can live with: npx redlock-chaos accept 2 3 --answer a1b2c3 --reason '…'"
    `);
  });

  it('keeps in --verbose what it leaves out', () => {
    const whole = inOneLine(onScreen(testOn(cells, [WARNING, BUG]), true));
    const details = [
      'race-82f2',
      'about a crash',
      'orders.token',
      'cache:*',
      'SELECT 9',
      'lagging-standby',
    ];
    expect(details.filter((detail) => !whole.includes(detail))).toEqual([]);
    expect(whole).not.toContain('what happens if the servers fail over');
  });

  it('names no warning about a race in the headline of a pass', () => {
    const passes = planned.map((name) => changed(recovered, failoverCaseOf(name)));
    expect(onScreen(testOn(passes, [WARNING]))).toMatch(/^No bugs found\.(?!.*replies differ)/s);
  });

  it('keeps the cell of a failover that it has given up, and counts it', () => {
    const untried = [{ failover: planned.at(-1), why: 'no time', reason: 'out-of-time' }];
    const facts = { isOutOfTime: true, recovery: { planned: planned.slice(0, -1), untried } };
    const answer = onScreen(testOn(cells.slice(0, -2), [], facts));
    expect(answer).toContain('in 3 of 12 failovers');
    expect(answer.match(/\? out of time #3/g)).toHaveLength(2);
  });
});

it.each([
  ['too slow before the fault', 'its work did not keep coming in the 60 s before the fault'],
  ['no work seen', 'c1 sent nothing to Redis within 60 s'],
  ['too little evidence', 'a reason of a later release'],
])('says "%s" in a cell, although the time has run out later', (words, text) => {
  const run = changed(recovered, { outcome: 'open', instances: [], text });
  expect(printed([run], { isOutOfTime: true })).toContain(`? ${words} #1`);
  expect(inOneLine(printed([run], { isOutOfTime: true }, { verbose: true }))).toContain(text);
});

it('says that the time ran out while an instance was not back', async () => {
  const run = await runWith('old', 'READONLY', true);
  expect(printed([run], { isOutOfTime: true })).toContain('? out of time #1');
  expect(printed([run])).toContain('? ended early #1');
});

it('marks no cell as failed that has no result, although it shares in a problem', () => {
  const clientAdvice = [adviceOn('ioredis', 'leave-read-only')];
  const work = { kind: 'uncounted', why: 'the test ended', reason: 'out-of-time' } as const;
  const slow = changed(recovered, { failover: 'frozen', isSlow: true, clientAdvice, work });
  const answer = printed([changed(DEMOTED, { clientAdvice }), slow], { isOutOfTime: true });
  expect(answer).toMatch(/freezes +\? out of time #1 #2/);
});

it('proves only the first three bugs', () => {
  const runs = ['a', 'b', 'c', 'd'].map((server) => changed(stuck, { server }));
  const answer = printedResults(testWith(runs));
  expect([answer.match(/^ ✗ \d/gm)?.length, answer.match(/becomes the primary/g)?.length]).toEqual([
    4, 3,
  ]);
});

it('gives a pass with a crash its check mark and a note', () => {
  const crash = changed(recovered, {
    remarks: [{ kind: 'crash', text: 'c1 crashed, and needed a restart' }],
  });
  expect(inOneLine(printed([crash]))).toMatch(
    /^No bugs found\..*✓ 0\.1 s #1 .* 1 note, .*report --verbose/,
  );
  expect(printed([crash], {}, { verbose: true })).toContain('c1 crashed');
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
    inOneLine(printed([recovered], facts, { verbose })).match(
      /(?:sentinels-restart|silent) on Redis(?: \(.*?\))?/g,
    );
  expect(reasonsIn(false)).toEqual(['silent on Redis']);
  expect(reasonsIn(true)).toEqual([
    'sentinels-restart on Redis (no sentinels)',
    'silent on Redis (that takes long)',
  ]);
});

it('names each version that its runs report, and none for the runs of older releases', () => {
  const runs = [
    passed('kill-holder', { serverVersions: ['Redis 8.8.0'] }),
    passed('failover', { serverVersions: ['Redis 8.8.0', 'PostgreSQL 18.6'] }),
  ];
  expect(printedResults(testOf(runs))).toContain('Tested on PostgreSQL 18.6 and Redis 8.8.0.');
  expect(printedResults(testOf([passed('kill-holder')]))).not.toContain('Tested on');
});
