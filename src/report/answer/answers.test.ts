import { describe, expect, it } from 'vitest';
import type { CheckName } from '../../model/failures.ts';
import type { QuestionId } from '../../model/question.ts';
import { SUBJECT_WORDS } from '../../model/subject.ts';
import type { FaultTiming, RunResult } from '../../model/verdict.ts';
import type { SkippedRun } from '../report.ts';
import { check, result } from '../result.fixture.ts';
import { partsInWords } from './answer-parts.ts';
import { answersOf } from './answers.ts';
import { effectOfPass } from './effects.ts';
import { scoredRun } from './scored-run.ts';

const LOCK = 'python worker.py';
const passed = (scenario: string, more: Partial<RunResult> = {}): RunResult =>
  result({
    lock: LOCK,
    scenario,
    topology: 'single',
    verdict: 'holds',
    expected: 'holds',
    checks: [],
    ...more,
  });
const failed = (scenario: string, more: Partial<RunResult>): RunResult =>
  passed(scenario, {
    verdict: 'violated',
    asExpected: false,
    exitCode: 1,
    checks: [check('mutual-exclusion', 'fail', '', '')],
    ...more,
  });
const unproved = (scenario: string, more: Partial<RunResult> = {}): RunResult =>
  passed(scenario, { verdict: 'inconclusive', asExpected: false, exitCode: 3, ...more });
const skip = (scenario: string, more: Partial<SkippedRun> = {}): SkippedRun => ({
  scenario,
  lock: LOCK,
  reason: `${scenario} needs renewal`,
  ...more,
});
const STALL = 'the test did not wait again for the stall of the bug residue:no-expiry';
const LOST = { checks: [{ ...check('coverage', 'fail', '', ''), values: { lostUnmet: 1 } }] };

it.each<[string, QuestionId, readonly RunResult[], (readonly SkippedRun[])?]>([
  ['survives: clock-jump, clock-skew', 'clock-jump', [passed('clock-jump'), passed('clock-skew')]],
  [
    'not tested: clock-skew was not selected. Passed: clock-jump',
    'clock-jump',
    [passed('clock-jump')],
  ],
  [
    'not tested: clock-skew needs renewal. Passed: clock-jump',
    'clock-jump',
    [passed('clock-jump')],
    [skip('clock-skew')],
  ],
  [
    'not tested: clock-jump needs renewal. Passed, but too mild to tell: clock-skew',
    'clock-jump',
    [passed('clock-skew', { topology: 'other' })],
    [skip('clock-jump')],
  ],
  [
    'not tested: crash-restart passed, but holders overlapped in an earlier try',
    'server-restart',
    [
      passed('crash-restart', {
        tries: [{ seed: '1', verdict: 'inconclusive', folder: '', overlapped: true }],
      }),
    ],
  ],
  [
    'not tested: crash-restart passed, but the holder left before another instance asked for the lock',
    'server-restart',
    [
      passed('crash-restart', {
        checks: [{ ...check('coverage', 'pass', '', ''), values: { leftFirst: 1 } }],
      }),
    ],
  ],
  [
    'not tested: crash-restart proved nothing. Passed: aof-restart. Skipped: aof-slow-disk',
    'server-restart',
    [passed('aof-restart'), unproved('crash-restart')],
    [skip('aof-slow-disk')],
  ],
  [
    'not tested: crash-restart was not selected. Passed: aof-restart',
    'server-restart',
    [passed('aof-restart')],
  ],
  [
    `not tested: crash-while-acquiring: ${STALL}`,
    'holder-dies',
    [passed('kill-holder'), passed('holder-power-loss')],
    [skip('crash-while-acquiring', { reason: STALL })],
  ],
  ['survives: mine', 'failover', [passed('mine', { asked: { question: 'failover' } })]],
  [
    'limit: work can run twice at once in crash-restart. Passed: aof-restart. Skipped: aof-slow-disk',
    'server-restart',
    [passed('aof-restart'), failed('crash-restart', { mistakes: [] })],
    [skip('aof-slow-disk')],
  ],
  [
    'bug: work can run twice at once in late-release; limit, accepted: work can run twice at once in pause-holder (fenced)',
    'holder-paused',
    [
      failed('pause-holder', { mistakes: [], asExpected: true, exitCode: 0, accepted: 'fenced' }),
      failed('late-release', { mistakes: ['mutual-exclusion:chained'] }),
    ],
  ],
  [
    'cause unknown: work can run twice at once in lost-connection',
    'holder-cut-off',
    [failed('lost-connection', { causeUnknown: true })],
  ],
  [
    'not tested: cut-off-holder needs renewal. Renew it. Passed, but too mild to tell: cut-off-briefly. Skipped: lost-connection, refused-holder',
    'holder-cut-off',
    [passed('cut-off-briefly')],
    [
      skip('lost-connection'),
      skip('cut-off-holder', { hint: 'Renew it.' }),
      skip('refused-holder'),
    ],
  ],
  [
    'not tested: mine needs renewal',
    'failover',
    [passed('baseline')],
    [skip('mine', { asked: { question: 'failover' } })],
  ],
  ['not tested: clock-jump proved nothing', 'clock-jump', [unproved('clock-jump')]],
  [
    'not tested: crash-restart proved nothing. Passed: aof-restart',
    'server-restart',
    [passed('aof-restart'), unproved('crash-restart', LOST)],
  ],
  ['not tested: clock-jump was not selected', 'clock-jump', [passed('baseline')]],
  ['not tested: needs --on sentinel', 'failover', [passed('baseline')]],
  [
    'not tested: needs the scenario failover with --on etcd',
    'failover',
    [passed('baseline', { topology: 'etcd-single' })],
  ],
  [
    'not tested: no built-in scenario tests this on Kubernetes, but a scenario file of yours can',
    'failover',
    [passed('baseline', { topology: 'kubernetes' })],
  ],
])('%s', (words, question, runs, skipped = []) => {
  const answer = answersOf({
    runs: runs.map(scoredRun),
    skipped,
    isIncomplete: false,
  }).answers.find(({ id }) => id === question);
  expect(`${answer?.label}: ${partsInWords(answer?.parts ?? [])}`).toBe(words);
});

it('takes no dead waiter for a dead holder, and still shows its run', () => {
  const { answers, others } = answersOf({
    runs: [passed('waiter-dies')].map(scoredRun),
    skipped: [],
    isIncomplete: false,
  });
  expect(new Set(answers.map(({ outcome }) => outcome))).toEqual(new Set(['not-tested']));
  expect(partsInWords(others?.parts ?? [])).toBe('waiter-dies');
});

it('says that a job is overdue, in place of "survives"', () => {
  const overdue = {
    check: 'delivery',
    text: 'Job 7 did not run again.',
    why: 'nothing was promised',
    caveat: 'job overdue',
    counts: false,
    contenders: [],
    lines: [],
  } as const;
  const runs = [
    passed('kill-holder', { checks: [check('delivery', 'info', '', '', [overdue])] }),
  ].map(scoredRun);
  const answer = answersOf({ runs, skipped: [], isIncomplete: false }).answers.find(
    ({ id }) => id === 'holder-dies',
  );
  expect(answer).toMatchObject({ outcome: 'limit', label: 'job overdue', hasOnlyCaveats: true });
  expect(partsInWords(answer?.parts ?? [])).toContain(overdue.text);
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
  const runs = [
    failed('work-fails', { witness: 'work', mistakes: ['mutual-exclusion:split-brain'], checks }),
  ].map(scoredRun);
  const { answers, withoutFault } = answersOf({ runs, skipped: [], isIncomplete: false });
  expect(answers.find(({ id }) => id === 'work-fails')).toMatchObject({
    outcome: 'not-tested',
    effect: 'the lock failed before the fault',
  });
  expect(withoutFault).toMatchObject({ outcome: 'bug', runs });
});

describe('a failure is blamed only on a fault that came first', () => {
  const failedWith = (scenario: string, name: CheckName, timing?: FaultTiming) => {
    const finding = { check: name, text: '', counts: true, contenders: [], lines: [] };
    const checks = [check(name, 'fail', '', '', [{ ...finding, ...(timing && { timing }) }])];
    return failed(scenario, { mistakes: [name], checks });
  };
  const rowsOf = (...results: RunResult[]) => {
    const rows = answersOf({ runs: results.map(scoredRun), skipped: [], isIncomplete: false });
    const outcomeOf = (id: string) => rows.answers.find((row) => row.id === id)?.outcome;
    return {
      withoutFault: rows.withoutFault?.runs.map(({ result }) => result.scenario),
      others: rows.others?.outcome,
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
        dies: 'not-tested',
        paused: 'not-tested',
      });
    },
  );

  it('still blames a fault for another bug', () => {
    expect(
      rowsOf(
        failedWith('kill-holder', 'once-per', 'before-faults'),
        failedWith('pause-holder', 'ledger'),
      ),
    ).toMatchObject({ dies: 'not-tested', paused: 'bug' });
  });

  it('blames a fault that was over only if no other run explains the bug', () => {
    const late = failedWith('kill-holder', 'once-per', 'after-faults');
    expect(rowsOf(late)).toEqual({ dies: 'bug', paused: 'not-tested' });
    expect(rowsOf(late, failedWith('pause-holder', 'once-per'))).toEqual({
      dies: 'not-tested',
      paused: 'bug',
    });
  });
});

it.each([
  ['pass', 'no work runs twice at once, and --delivery is met'],
  ['info', 'no work runs twice at once'],
] as const)(
  'mentions --delivery in a pass only if the jobs were held to it: %s',
  (verdict, effect) => {
    const run = scoredRun(
      passed('pause-holder', { checks: [check('delivery', verdict, '', '')] }),
      0,
    );
    expect(effectOfPass([run], SUBJECT_WORDS.lock, 'holder-paused')).toBe(effect);
  },
);
