/** The answer of `test` speaks of what was tested, in every format that people read. */

import { describe, expect, it } from 'vitest';
import { DATA_FAULT_NAMES, NO_LOCK_SEEN } from '../model/data.ts';
import type { DataFacts } from '../model/stored/data-facts.ts';
import type { TestFacts } from '../model/stored/test-facts.ts';
import type { Subject } from '../model/subject.ts';
import { ALL_SCENARIOS, NO_SERIAL_FACTS } from '../model/test-facts.ts';
import type { RunResult } from '../model/verdict.ts';
import { answerOf } from './answer/answer.ts';
import { inOneLine, printed as printedResults, testOf } from './custom-lock.fixture.ts';
import { renderGithub } from './formats/github.ts';
import { renderMarkdown } from './formats/markdown.ts';
import { mergeParts } from './outcome/merge-parts.ts';
import type { Reported } from './report.ts';
import { check, result } from './result.fixture.ts';

const passed = (scenario: string, subject: Subject, more: Partial<RunResult> = {}): RunResult =>
  result({
    scenario,
    subject,
    lock: 'node app.js',
    topology: 'single',
    verdict: 'holds',
    expected: 'holds',
    checks: [],
    outcome: [],
    ...more,
  });

const printed = (test: Reported): string => inOneLine(printedResults(test));

const everythingRead = (test: Reported): string =>
  [printed(test), renderMarkdown(test), renderGithub(test)]
    .join('\n')
    .replaceAll('redlock-chaos', '');

/** The names of scenarios and situations, such as `holder-dies`, are keys and stay as they are. */
const WORDS_OF_LOCKS = /(?<![-\w])(?:locks?|holders?|leases?)(?![-\w])/i;

const ROW_OF_LOCK = /the lock\W+not tested: the test (?:saw no lock|ended early)/g;

describe('a service without a lock', () => {
  const firstRun = (more: Partial<RunResult> = {}): RunResult =>
    passed('calls-in-turn', 'service', { checks: [check('data', 'pass', '', '')], ...more });
  const held = { trials: 3, held: 3 };
  const skipped = { trials: 0, held: 0, skipped: 'no server made a request wait' };
  const greenTest = (data: Partial<DataFacts> = {}, run = firstRun()): Reported =>
    testOf([run], {
      sweep: { requests: 0, trials: 0, tried: 0, skipped: NO_LOCK_SEEN },
      data: {
        requests: 4,
        faults: {
          ...{ race: held, pause: held, kill: held, 'lost-reply': held, delay: held, cut: held },
          ...{ restart: skipped, 'clock-jump': skipped, failover: skipped },
        },
        serial: NO_SERIAL_FACTS,
        withoutLock: NO_LOCK_SEEN,
        showsNoLock: true,
        ...data,
      },
    });
  const lateTest = testOf([firstRun()], {
    isOutOfTime: true,
    timeLimit: 240_000,
    timeSpent: { start: 40_000, learning: 20_000, races: 180_000 },
    timeNeeded: { millis: 3_000_000, isAtLeast: true },
    unfinished: [ALL_SCENARIOS],
    sweep: { requests: 0, trials: 0, tried: 0 },
    data: {
      requests: 4,
      faults: Object.fromEntries(DATA_FAULT_NAMES.map((fault) => [fault, { trials: 9, held: 0 }])),
    },
  });

  it.each([
    ['passes', greenTest()],
    ['runs out of time', lateTest],
  ])('reads of a lock only in its own row when it %s', (_, test) => {
    const withoutRow = everythingRead(test).replaceAll(ROW_OF_LOCK, '');
    expect(withoutRow).not.toMatch(WORDS_OF_LOCKS);
  });

  it('has rows only for what was tested, and a list of what was not', () => {
    const text = printed(greenTest());
    expect(text.match(/✓/g)).toHaveLength(6);
    expect(text).toMatch(
      /Not tested \(.* what every such test leaves out\) – what happens if a deploy/,
    );
    expect(text).not.toMatch(/a clock jumps|a server restarts/);
    expect(text).toContain('Your data survives the 6 tested scenario groups.');
  });

  it('reads that the time ran out, with what is left and the time to give', () => {
    const text = inOneLine(printedResults(lateTest, { verbose: true }));
    expect(text).toMatch(/^No full answer: the time ran out \(--for 4m\)\./);
    expect(text).toContain('Not finished: 9 races; 99 trials of the data; all faults.');
    expect(text).toContain(
      'At this pace the test needs at least 50 min, since it has not planned all faults yet. Run it again with --for 60m or more.',
    );
    expect(text).toContain(
      'start and setup (40 s), learning the requests (20 s) and races (3 min)',
    );
  });

  it('gets no advice from a guess if the report has no measured pace', () => {
    const { timeSpent: _, timeNeeded: __, ...earlier } = lateTest.test as TestFacts;
    expect(printed({ ...lateTest, test: earlier })).toContain(
      'The time ran out (--for 4m) To finish the test, run it again with a longer --for.',
    );
  });

  it('finds its unfinished races among the unfinished work, also after a race has failed', () => {
    const { data, ...facts } = lateTest.test as TestFacts & { data: DataFacts };
    const race = { trials: 90, held: 10, isBroken: true, left: 70 } as const;
    const pairs = { requests: 2, raced: 1, skipped: 0, unfinished: ['a with itself', 'a with b'] };
    const test = { ...facts, data: { ...data, pairs, faults: { ...data.faults, race } } };
    const [unfinished, leftOut] = printed({ ...lateTest, test }).split('Not tested');
    expect(unfinished).toContain('Not finished: 70 races of a with itself and a with b;');
    expect(leftOut).not.toContain('a with b');
  });

  it('reports the times of the slowest shard, in whichever order the shards are merged', () => {
    const facts = lateTest.test as TestFacts;
    const quicker = {
      ...facts,
      timeLimit: 60_000,
      timeSpent: { start: 30_000, learning: 10_000, races: 20_000 },
      timeNeeded: { millis: 90_000 },
    };
    const { timeSpent: _, timeNeeded: __, timeLimit: ___, ...finished } = facts;
    const parts = [quicker, facts, { ...finished, isOutOfTime: false }].map((test, index) => ({
      ...lateTest,
      test,
      file: 'part.json',
      shard: { index: index + 1, total: 3, options: {}, runs: [] },
    }));
    const { timeLimit, timeSpent, timeNeeded } = facts;
    for (const order of [parts, parts.toReversed()]) {
      expect(mergeParts(order).test).toMatchObject({ timeLimit, timeSpent, timeNeeded });
    }
  });

  it('is asked for an invariant only if it has none', () => {
    const gapsOf = (test: Reported) => JSON.stringify(answerOf(test).gaps);
    expect(gapsOf(greenTest())).toContain('--verify-sql');
    expect(gapsOf(greenTest({ hasInvariant: true }))).not.toContain('--verify-sql');
  });

  it.each([
    [{ dataServer: 'PostgreSQL' }, 'on PostgreSQL and Redis:'],
    [
      { topology: 'other', composeServers: ['MySQL', 'rabbit'] },
      'on MySQL and rabbit from your compose file:',
    ],
  ])('reads the names of all its servers (%#)', (servers, words) => {
    expect(printed(greenTest({}, firstRun(servers)))).toContain(
      `Your service (node app.js) ${words}`,
    );
  });
});

describe.each<[Subject, string, string]>([
  ['worker', 'Two workers run the same job at once', 'The workers stop taking jobs'],
  ['scheduler', 'Two instances run the same job at once', 'It stops running its jobs'],
  ['leader', 'Two instances are the leader at once', 'It stops electing a leader'],
  ['application', 'It lets two instances do the same work at once', 'It stops working'],
])('the subject %s', (subject, overlapTitle, standstillTitle) => {
  const failed = (scenario: string, more: Partial<RunResult>): RunResult =>
    passed(scenario, subject, { verdict: 'violated', asExpected: false, exitCode: 1, ...more });
  const overlap = { checks: [check('mutual-exclusion', 'fail', '', '')] };
  const limit = failed('crash-restart', { ...overlap, mistakes: [] });
  const bugs = [
    failed('pause-holder', { ...overlap, mistakes: ['mutual-exclusion:overrun'] }),
    failed('kill-holder', { verdict: 'unavailable', exitCode: 2, mistakes: ['liveness'] }),
  ];

  it('has its bugs named in its own words', () => {
    expect(printed(testOf(bugs))).toMatch(
      new RegExp(`✗ 1 ${standstillTitle}.*✗ 2 ${overlapTitle}`),
    );
  });

  it.each([
    ['bugs', [...bugs, limit]],
    ['a limit', [passed('deploy', subject), limit]],
    ['a pass', [passed('deploy', subject), passed('long-work', subject)]],
  ])('reads of no lock after %s', (_, runs) => {
    expect(everythingRead(testOf(runs))).not.toMatch(WORDS_OF_LOCKS);
  });
});
