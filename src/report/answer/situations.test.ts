import { describe, expect, it } from 'vitest';
import type { CheckName } from '../../model/failures.ts';
import type { QuestionId } from '../../model/question.ts';
import type { DataFaultFacts } from '../../model/stored/data-facts.ts';
import type { FaultTiming, RunResult } from '../../model/verdict.ts';
import { CANCEL_RACE, racedRun } from '../breach.fixture.ts';
import { failed, LOCK, passed, runOf, testOf, unproved } from '../custom-lock.fixture.ts';
import type { CommandRuns, SkippedRun } from '../report.ts';
import { check } from '../result.fixture.ts';
import { answerOf } from './answer.ts';
import { resultInWords } from './problem.ts';
import { NO_FAULT } from './scenario-problems.ts';

const skip = (scenario: string, more: Partial<SkippedRun> = {}): SkippedRun => ({
  scenario,
  lock: LOCK,
  reason: `${scenario} needs renewal`,
  ...more,
});

const rowOf = (results: CommandRuns, name: string) => {
  const { questions, rows } = answerOf(results).situations;
  return [...questions, ...rows].find((row) => row.name === name);
};

const wordsOf = (results: CommandRuns, name: string): string | undefined => {
  const row = rowOf(results, name);
  return row && (row.label ? resultInWords(row) : `${row.result}: ${row.text}`);
};

const STALL = 'the test did not wait again for the stall of the bug residue:no-expiry';
const LOST = { checks: [{ ...check('coverage', 'fail', '', ''), values: { lostUnmet: 1 } }] };
const SURVIVES = 'survives: no work runs twice at once';
const NOT_RUN = 'untested: this command left it out';

it.each<[string, QuestionId, readonly RunResult[], (readonly SkippedRun[])?]>([
  [SURVIVES, 'clock-jump', [passed('clock-jump'), passed('clock-skew')]],
  [NOT_RUN, 'clock-jump', [passed('clock-jump')]],
  [
    'untested: clock-skew needs renewal',
    'clock-jump',
    [passed('clock-jump')],
    [skip('clock-skew')],
  ],
  [
    'untested: clock-jump needs renewal',
    'clock-jump',
    [passed('clock-skew', { topology: 'other' })],
    [skip('clock-jump', { asked: { question: 'clock-jump' } })],
  ],
  [
    'untested: holders overlapped in an earlier try',
    'server-restart',
    [
      passed('crash-restart', {
        tries: [{ seed: '1', verdict: 'inconclusive', folder: '', overlapped: true }],
      }),
    ],
  ],
  [
    'untested: the holder left before another instance asked for the lock',
    'server-restart',
    [
      passed('crash-restart', {
        checks: [{ ...check('coverage', 'pass', '', ''), values: { leftFirst: 1 } }],
      }),
    ],
  ],
  [
    'troubled: no answer',
    'server-restart',
    [passed('aof-restart'), unproved('crash-restart')],
    [skip('aof-slow-disk')],
  ],
  [
    'troubled: no answer',
    'server-restart',
    [passed('aof-restart'), unproved('crash-restart', LOST)],
  ],
  [NOT_RUN, 'server-restart', [passed('aof-restart')]],
  [
    `untested: ${STALL}`,
    'holder-dies',
    [passed('kill-holder'), passed('holder-power-loss')],
    [skip('crash-while-acquiring', { reason: STALL, hasStalled: true })],
  ],
  [SURVIVES, 'failover', [passed('mine', { asked: { question: 'failover' } })]],
  [
    'limit: work can run twice at once',
    'server-restart',
    [passed('aof-restart'), failed('crash-restart', { mistakes: [] })],
    [skip('aof-slow-disk')],
  ],
  [
    'bug: work can run twice at once',
    'holder-paused',
    [
      failed('pause-holder', { mistakes: [], asExpected: true, exitCode: 0, accepted: 'fenced' }),
      failed('late-release', { mistakes: ['mutual-exclusion:chained'] }),
    ],
  ],
  [
    'cause unknown: work can run twice at once',
    'holder-cut-off',
    [failed('lost-connection', { causeUnknown: true })],
  ],
  [
    'untested: cut-off-holder needs renewal',
    'holder-cut-off',
    [passed('cut-off-briefly')],
    [skip('lost-connection'), skip('cut-off-holder'), skip('refused-holder')],
  ],
  [
    'untested: needs a program',
    'deploy',
    [passed('deploy-timeout')],
    [skip('deploy', { inShort: 'needs a program' })],
  ],
  [
    'untested: mine needs renewal',
    'failover',
    [passed('baseline')],
    [skip('mine', { asked: { question: 'failover' } })],
  ],
  [NOT_RUN, 'clock-jump', [passed('baseline')]],
  ['untested: needs --on sentinel', 'failover', [passed('baseline')]],
  ['untested: needs --on etcd', 'failover', [passed('baseline', { topology: 'etcd-single' })]],
  [
    'untested: no built-in scenario tests this on Kubernetes, but a scenario file of yours can',
    'failover',
    [passed('baseline', { topology: 'kubernetes' })],
  ],
])('%s (%s, case %#)', (words, question, runs, skipped = []) => {
  expect(wordsOf(runOf(runs, { skipped }), question)).toBe(words);
});

it('takes no dead waiter for a dead holder, and gives its failure a row of its own', () => {
  const results = runOf([failed('waiter-dies', { mistakes: ['release'] })]);
  const { questions } = answerOf(results).situations;
  expect(new Set(questions.map(({ result }) => result))).toEqual(new Set(['untested']));
  expect(rowOf(results, 'other')).toMatchObject({ label: 'bug', runs: results.runs });
  expect(rowOf(runOf([passed('waiter-dies')]), 'other')).toBeUndefined();
});

it("does not blame a question for an application's overlap before the fault", () => {
  const overlap = {
    check: 'mutual-exclusion',
    text: '',
    counts: true,
    withoutFault: true,
    contenders: [],
    lines: [],
  } as const;
  const checks = [check('mutual-exclusion', 'fail', '', '', [overlap])];
  const results = runOf([
    failed('work-fails', { witness: 'work', mistakes: ['mutual-exclusion:split-brain'], checks }),
  ]);
  expect(wordsOf(results, 'work-fails')).toBe('untested: the lock failed before the fault');
  expect(rowOf(results, NO_FAULT)).toMatchObject({ label: 'bug', runs: results.runs });
});

describe('a failure is blamed only on a fault that came first', () => {
  const failedWith = (scenario: string, name: CheckName, timing?: FaultTiming) => {
    const finding = { check: name, text: '', counts: true, contenders: [], lines: [] };
    const checks = [check(name, 'fail', '', '', [{ ...finding, ...(timing && { timing }) }])];
    return failed(scenario, { mistakes: [name], checks });
  };
  const rowsOf = (...runs: RunResult[]) => {
    const results = runOf(runs);
    const outcomeOf = (name: string) => rowOf(results, name)?.label ?? rowOf(results, name)?.result;
    return {
      withoutFault: rowOf(results, NO_FAULT)?.runs.map(({ scenario }) => scenario),
      others: outcomeOf('other'),
      dies: outcomeOf('holder-dies'),
      paused: outcomeOf('holder-paused'),
    };
  };

  it.each(['once-per', 'ledger', 'liveness'] as const)(
    'lists %s once, and leaves open the questions in which it recurs',
    (name) => {
      expect(
        rowsOf(
          failedWith('baseline', name, 'before-faults'),
          failedWith('kill-holder', name, 'before-faults'),
          failedWith('pause-holder', name),
        ),
      ).toEqual({
        withoutFault: ['baseline', 'kill-holder'],
        dies: 'untested',
        paused: 'untested',
      });
    },
  );

  it.each([
    ['pass', 'survives'],
    ['inconclusive', 'untested'],
  ] as const)('beside a bug that needs no fault, coverage %s gives %s', (coverage, paused) => {
    const run = failedWith('pause-holder', 'residue');
    const checks = [
      ...run.checks,
      check('mutual-exclusion', 'pass', '', ''),
      check('liveness', 'pass', '', ''),
      check('coverage', coverage, '', ''),
    ];
    expect(
      rowsOf(failedWith('baseline', 'residue', 'before-faults'), { ...run, checks }),
    ).toMatchObject({ withoutFault: ['baseline'], paused });
  });

  it('still blames a fault for another bug', () => {
    expect(
      rowsOf(
        failedWith('kill-holder', 'once-per', 'before-faults'),
        failedWith('pause-holder', 'ledger'),
      ),
    ).toMatchObject({ dies: 'untested', paused: 'bug' });
  });

  it('blames a fault that was over only if no other run explains the bug', () => {
    const late = failedWith('kill-holder', 'once-per', 'after-faults');
    expect(rowsOf(late)).toEqual({ dies: 'bug', paused: 'untested' });
    expect(rowsOf(late, failedWith('pause-holder', 'once-per'))).toEqual({
      dies: 'untested',
      paused: 'bug',
    });
  });
});

it.each([
  ['pass', `${SURVIVES}, and --delivery is met`],
  ['info', SURVIVES],
] as const)(
  'mentions --delivery in a pass only if the jobs were held to it: %s',
  (verdict, words) => {
    const run = passed('pause-holder', { checks: [check('delivery', verdict, '', '')] });
    expect(wordsOf(runOf([run]), 'holder-paused')).toBe(words);
  },
);

it('knows a semaphore by its count of users', () => {
  const checks = [
    check('mutual-exclusion', 'fail', '', ''),
    { ...check('ledger', 'fail', '', ''), values: { mostUsers: 4 } },
  ];
  const results = testOf([failed('pause-holder', { mistakes: [], checks })]);
  expect(wordsOf(results, 'holder-paused')).toBe('limit: too many workers run at once');
});

it('gives a bug of the data only to the role whose trials have shown it', () => {
  const proof = { ...racedRun(CANCEL_RACE), scenario: 'data/kill' };
  const broken = {
    kill: { trials: 1, held: 0, isBroken: true, provedBy: [proof.scenario] },
  } as const;
  const roles = [
    { name: 'web', faults: { kill: { trials: 1, held: 1 } } },
    { name: 'worker', isWorker: true, faults: broken },
  ] as const;
  const data = { requests: 2, faults: broken, roles };
  const { rows } = answerOf(testOf([proof], { data })).situations;
  expect(rows.filter(({ name }) => name === 'holder-dies')).toMatchObject([
    { role: 'web', label: 'the data survives' },
    { role: 'worker', label: 'bug' },
  ]);
});

describe('with an invariant', () => {
  const overlap = check('mutual-exclusion', 'fail', '', '');
  const paused = failed('pause-holder', { mistakes: [], checks: [overlap] });
  const testWith = (pause: DataFaultFacts, runs = [paused]) =>
    testOf([passed('calls-in-turn'), ...runs], {
      required: ['holder-paused'],
      data: { requests: 6, faults: { pause } },
    });

  it('takes an overlap that the data survives for a pass, and asks for no fence', () => {
    const results = testWith({ trials: 5, held: 5 });
    expect(rowOf(results, 'holder-paused')?.label).toBe('the data survives');
    expect(answerOf(results)).toMatchObject({
      exitCode: 0,
      problems: [{ state: 'note', advice: [] }],
    });
  });

  it('has no answer while a trial has none', () => {
    expect(answerOf(testWith({ trials: 5, held: 4 }, [])).exitCode).toBe(3);
  });

  it('blames the race if a pause was harmless only at the queries without it', () => {
    const faults = {
      race: { trials: 6, held: 1, isBroken: true },
      pause: { trials: 1, held: 1 },
    } as const;
    const data = { requests: 6, faults, withoutLock: 'a race' };
    expect(wordsOf(testOf([passed('calls-in-turn')], { data }), 'holder-paused')).toMatch(
      /^untested: .*a race/,
    );
  });

  it('excuses no broken rule of the lock', () => {
    const checks = [overlap, check('release', 'fail', '', '')];
    const theft = { ...paused, mistakes: ['release'], checks };
    expect(answerOf(testWith({ trials: 5, held: 5 }, [theft])).exitCode).toBe(1);
  });
});
