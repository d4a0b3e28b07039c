import { expect, it } from 'vitest';
import type { BaselineEntry } from '../../model/problem.ts';
import type { RunResult } from '../../model/verdict.ts';
import { LIMIT, LOCK, passed, runOf, testOf, unproved } from '../custom-lock.fixture.ts';
import { answerOf } from './answer.ts';

const baselineWith = (entry: Omit<BaselineEntry, 'reason' | 'date'>) => ({
  baseline: { file: 'known.yaml', entries: [{ ...entry, reason: '', date: '' }] },
});

it('names a finding that no longer occurs, but only if all its pairs were searched', () => {
  const baseline = baselineWith({ problem: 'race-0000', in: ['b with a', 'a with itself'] });
  const problemsAfter = (...race: string[]) => {
    const data = { requests: 2, faults: {}, searched: { race, fault: [] } };
    return answerOf(testOf([passed('calls-in-turn')], { data }, baseline)).problems;
  };
  expect(problemsAfter('a with b')).toEqual([]);
  expect(problemsAfter('a with b', 'a with itself')).toMatchObject([
    { state: 'note', effects: [expect.stringMatching(/^Remove the entry for race-0000/)] },
  ]);
});

const PASS = passed('pause-holder');

it.each<[string, boolean, RunResult[]]>([
  ['its scenario passes', true, [PASS]],
  ['its failure remains', false, [LIMIT]],
  ['nothing was run', false, []],
  ['another lock passes', false, [{ ...PASS, lock: 'python other.py' }]],
  ['one of its runs proves nothing', false, [PASS, unproved('pause-holder')]],
])('if %s, an entry is obsolete: %s', (_, isObsolete, runs) => {
  const entries = [
    {
      lock: LOCK,
      in: ['pause-holder'],
      outcomes: ['violated:mutual-exclusion', 'violated:ledger'],
    },
    { lock: LOCK, in: ['holder-paused'], problem: 'limit:holder-paused' },
  ];
  expect(entries.map((it) => answerOf(runOf(runs, baselineWith(it))).obsolete.length > 0)).toEqual([
    isObsolete,
    isObsolete,
  ]);
});

it.each(['release:foreign-delete', 'no-validity-check'])(
  'names the entry for %s only after a whole test, which is sure to provoke it',
  (problem) => {
    const baseline = baselineWith({ lock: LOCK, in: ['holder-paused'], problem });
    const commands = [
      testOf([PASS], {}, baseline),
      testOf([PASS], { only: ['holder-paused'] }, baseline),
      testOf([PASS], { sweep: { requests: 4, trials: 60, tried: 59 } }, baseline),
      runOf([PASS], baseline),
    ];
    expect(commands.map((command) => answerOf(command).obsolete.length)).toEqual([1, 0, 0, 0]);
  },
);

it('names the entry for a scenario that tests no situation, once that passes', () => {
  const baseline = baselineWith({ lock: LOCK, in: ['mine'], problem: 'limit:mine' });
  expect(answerOf(runOf([passed('mine')], baseline)).obsolete).toHaveLength(1);
});

it('keeps the entry for a situation if only the scenario of its name has passed', () => {
  const baseline = baselineWith({ lock: LOCK, in: ['clock-jump'], problem: 'limit:clock-jump' });
  expect(answerOf(runOf([passed('clock-jump')], baseline)).obsolete).toEqual([]);
});

it('says that the machine was slow, but not if a run was repeated for another reason', () => {
  const first = { seed: '1', verdict: 'inconclusive', folder: '' } as const;
  const problemsAfter = (more: { stretch?: number }) =>
    answerOf(runOf([{ ...PASS, tries: [first, { ...first, verdict: 'holds', ...more }] }]))
      .problems;
  expect(problemsAfter({})).toEqual([]);
  expect(problemsAfter({ stretch: 2 })).toMatchObject([
    { state: 'note', title: 'This machine was slow' },
  ]);
});
