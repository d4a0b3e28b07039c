import { describe, expect, it } from 'vitest';
import { withAccepted } from '../../judge/decision/baseline-changes.ts';
import type { RecoveryFacts } from '../../model/stored/recovery-facts.ts';
import type { TestFacts } from '../../model/stored/test-facts.ts';
import type { RunResult } from '../../model/verdict.ts';
import { changed, runWith, testWith } from '../failover.fixture.ts';
import { answerOf } from './answer.ts';

const RUNS = {
  recovered: await runWith('new', 'OK'),
  unprepared: await runWith('old', 'READONLY'),
  stuck: await runWith('new', 'NOSCRIPT'),
  'cut short': await runWith('new', 'NOSCRIPT', true),
};

const answerTo = (run: RunResult, facts: Partial<TestFacts> = {}) =>
  answerOf(testWith([run], facts));

/** The same results must give one exit code by default, with `--only`, and with `--require`. */
const exitCodesOf = (run: RunResult, facts: Partial<TestFacts> = {}) => [
  ...new Set(
    [{}, { only: ['recovery'] }, { required: ['recovery'] }].map(
      (named) => answerTo(run, { ...facts, ...named }).exitCode,
    ),
  ),
];

const killedWith = (facts: Partial<RecoveryFacts>): Partial<TestFacts> => ({
  recovery: { planned: ['killed'], untried: [], ...facts },
});

it.each([
  ['recovered', 0],
  ['unprepared', 2],
  ['stuck', 2],
  ['cut short', 3],
] as const)('%s exits with %i', (name, exitCode) => {
  expect(exitCodesOf(RUNS[name])).toEqual([exitCode]);
});

it('describes the instance that stays stuck, although its peer came back', () => {
  const [first, second] = RUNS.unprepared.recovery?.instances ?? [];
  if (!first || !second) throw new Error('the run needs two instances');
  const instances = [
    { ...first, afterMillis: 81_000 },
    { ...second, stoppedWork: 'all requests fail' },
  ];
  const { problems } = answerTo(changed(RUNS.unprepared, { instances }));
  expect(problems[0]?.effects[0]).toBe('All requests fail.');
});

it('says only after a demotion which providers close the old connection', () => {
  const effectsOf = (failover: 'demoted' | 'planned') =>
    answerTo(changed(RUNS.unprepared, { failover })).problems[0]?.effects.join();
  expect(effectsOf('demoted')).toContain('ElastiCache (by default)');
  expect(effectsOf('planned')).not.toContain('ElastiCache');
});

it('lets --ignore pass the bug', () => {
  expect(exitCodesOf(RUNS.stuck, { ignored: ['liveness:hung-instance'] })).toEqual([0]);
});

it('lists each failover without a run, and gives no pass while a planned one is missing', () => {
  const facts = killedWith({
    planned: ['killed', 'frozen'],
    untried: [{ failover: 'demoted', why: 'it cannot happen here', reason: 'impossible' }],
  });
  expect(exitCodesOf(RUNS.recovered, facts)).toEqual([3]);
  const { problems, gaps } = answerTo(RUNS.recovered, facts);
  expect(problems[0]?.effects).toContain('Not finished: frozen on Redis.');
  expect(gaps.map(({ text }) => text)).toContain('demoted on Redis (it cannot happen here)');
});

it.each([
  [{ folder: 'lap' }, 3, 'the count was off (see lap).'],
  [{ isOnlySlow: true }, 0, 'the count was off.'],
] as const)('names trouble that only a chain had (%j)', (more, exitCode, effect) => {
  const troubleInChains = [{ failover: 'killed', text: 'the count was off', ...more }] as const;
  expect(answerTo(RUNS.recovered, killedWith({ troubleInChains }))).toMatchObject({
    exitCode,
    problems: [{ effects: [effect] }],
  });
});

it.each([
  [{ why: 'the time ran out', isOutOfTime: true }, 'cut-short'],
  [{ why: 'it held in a second run' }, 'seen-once'],
] as const)('leaves a false invariant open if %j', (reason, harm) => {
  const run = changed(RUNS.recovered, {
    falseInvariant: { invariant: 'all billed', output: 'false', requests: 9, isUnconfirmed: true },
  });
  const facts = killedWith({ unconfirmed: [{ failover: 'killed', ...reason }] });
  expect(answerTo(run, facts)).toMatchObject({
    exitCode: 3,
    problems: [
      { harm, effects: ['all billed gives false.', `That is not confirmed: ${reason.why}.`] },
    ],
  });
});

describe('the headline', () => {
  const passes = (['killed', 'slow-election', 'frozen', 'planned', 'twice'] as const).map(
    (failover) => changed(RUNS.recovered, { failover }),
  );
  const demoted = changed(RUNS.unprepared, { failover: 'demoted' });
  const counted = (...measures: [string, number][]) =>
    changed(RUNS.recovered, {
      work: {
        ...{ kind: 'counted', sent: 9, confirmed: 9 },
        measures: measures.map(([name, stored]) => ({ name, stored })),
      },
    });
  const unfinished = { recovery: { planned: ['demoted', 'frozen'], untried: [] } } as const;

  it.each([
    ['No bugs found. Each instance works again after 5 failovers', passes, {}],
    [
      'Your service is still stuck after 40 s in 1 of 6 failovers. 1 missing precaution fails the test',
      [...passes, demoted],
      {},
    ],
    [
      'Your service is still stuck after 40 s in 1 of 2 failovers. 2 problems fail the test',
      [demoted, counted(['orders', 7])],
      {},
    ],
    [
      'Confirmed work is lost when Redis fails. 1 problem fails the test',
      [counted(['orders', 7])],
      {},
    ],
    [
      'Your service is still stuck after 40 s in 1 of 2 failovers. 1 missing precaution fails the test. The time ran out',
      [demoted],
      unfinished,
    ],
    [
      'Your service is still stuck after 40 s in 2 of 2 failovers. 1 bug and 1 missing precaution fail the test',
      [RUNS.stuck, demoted],
      {},
    ],
    [
      'No full answer: work may be repeated (rows of attempts) when Redis fails',
      [counted(['rows of attempts', 12], ['rows of orders', 9])],
      {},
    ],
    ['No full answer: the test could not judge killed on Redis', [RUNS['cut short']], {}],
  ])('is: %s', (headline, runs, facts) => {
    expect(answerOf(testWith(runs, { only: ['recovery'], ...facts })).headline).toBe(headline);
  });
});

it('does not accept lost payments together with lost views', () => {
  const losing = (name: string) => {
    const work = {
      kind: 'counted',
      sent: 9,
      confirmed: 9,
      measures: [{ name, stored: 7 }],
    } as const;
    return testWith([changed(RUNS.recovered, { work })], {});
  };
  const { problems } = answerOf(losing('views'));
  const entries = withAccepted([], problems, { date: '2027-01-01', reason: 'known' });
  const exitCodeOf = (name: string) =>
    answerOf({ ...losing(name), baseline: { file: 'accepted.yaml', entries } }).exitCode;
  expect(['views', 'payments'].map(exitCodeOf)).toEqual([0, 1]);
});
