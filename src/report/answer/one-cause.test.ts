import { describe, expect, it } from 'vitest';
import { withAccepted } from '../../judge/decision/baseline-changes.ts';
import type { BreachName } from '../../model/failures.ts';
import type { BaselineEntry } from '../../model/problem.ts';
import { repeatedStallInWords } from '../../model/repeated-stall.ts';
import type { Onset, RunResult } from '../../model/verdict.ts';
import { failed, LOCK, passed, testOf, unproved } from '../custom-lock.fixture.ts';
import type { Reported } from '../report.ts';
import { check } from '../result.fixture.ts';
import { answerOf } from './answer.ts';

const LEFT = 'residue:abandoned-entry';
const HUNG = 'liveness:hung-instance';

const checksWith = (name: BreachName, onset?: Onset) => {
  const ofCheck = name === LEFT ? 'residue' : 'liveness';
  const finding = {
    check: ofCheck,
    text: '',
    contenders: ['c1'],
    lines: [1],
    counts: true,
  } as const;
  const breach = { name, advice: '', proof: [] };
  return [check(ofCheck, 'fail', '', '', [{ ...finding, breach, ...(onset && { onset }) }])];
};

const blocked = (scenario: string, name: BreachName, onset?: Onset): RunResult =>
  failed(scenario, {
    ...{ verdict: 'unavailable', exitCode: 2, mistakes: [name] },
    checks: checksWith(name, onset),
  });

const answerTo = (
  runs: readonly RunResult[],
  entries: BaselineEntry[] = [],
  more?: Partial<Reported>,
) => answerOf(testOf(runs, {}, { baseline: { file: 'baseline.yaml', entries }, ...more }));

const idsIn = (runs: readonly RunResult[]) => answerTo(runs).problems.map(({ id }) => id);

const accepting = (runs: readonly RunResult[]): BaselineEntry[] =>
  withAccepted([], answerTo(runs).problems, { date: '2027-01-01', reason: 'known' });

const leftover = blocked('crash-restart', LEFT, 'silent-after-loss');

describe('an instance that hangs', () => {
  const hang = blocked('lost-connection', HUNG, 'silent-after-loss');

  it('belongs to a bug with the same onset', () => {
    expect(answerTo([hang, leftover]).problems).toMatchObject([{ id: LEFT, harm: 'outage' }]);
  });

  it.each([undefined, 'silent-after-work'] as const)('stands alone with the onset %s', (onset) => {
    expect(idsIn([blocked('lost-connection', HUNG, onset), leftover])).toEqual([HUNG, LEFT]);
  });

  it('stays accepted by the entries that each had alone', () => {
    const entries = [...accepting([hang]), ...accepting([leftover])];
    expect(answerTo([hang, leftover], entries).exitCode).toBe(0);
  });

  it('stays ignored by its own name, which does not hide its cause', () => {
    const exitCodeWith = (entries: BaselineEntry[]) =>
      answerOf(testOf([hang, leftover], { ignored: [HUNG] }, { baseline: { file: '', entries } }))
        .exitCode;
    expect([exitCodeWith(accepting([leftover])), exitCodeWith([])]).toEqual([0, 2]);
  });

  it('stays accepted in a test that does not show its cause', () => {
    expect(answerTo([hang], accepting([hang, leftover])).exitCode).toBe(0);
  });
});

describe('a scenario that a bug prevents', () => {
  const prevented = unproved('kill-holder', { checks: checksWith(LEFT), preventedBy: LEFT });

  it('is listed under that bug, and gets no check mark', () => {
    const { problems, situations } = answerTo([leftover, prevented]);
    expect(problems.map(({ id, effects }) => [id, effects.at(-1)])).toEqual([
      [LEFT, 'It has kept kill-holder from going on.'],
    ]);
    const row = situations.rows.find(({ name }) => name === 'holder-dies');
    expect(row).toMatchObject({ result: 'troubled', problems: [LEFT] });
  });

  it('is accepted with that bug', () => {
    expect(answerTo([leftover, prevented], accepting([leftover])).exitCode).toBe(0);
  });

  it('stays an open question if its own run does not show the bug', () => {
    expect(idsIn([leftover, unproved('kill-holder')])).toEqual([LEFT, 'unanswered:kill-holder']);
  });

  it('is listed there too if the test has not waited for the same stall again', () => {
    const skipped = [
      { lock: LOCK, scenario: 'partition', reason: repeatedStallInWords(LEFT) },
      { lock: LOCK, scenario: 'latency', reason: 'it needs a lease' },
    ];
    const [problem] = answerTo([leftover], [], { skipped }).problems;
    expect(problem?.effects.at(-1)).toBe('It has kept partition from going on.');
  });
});

it('makes one problem of an error that ends several runs', () => {
  const crashed = (scenario: string, failure: string) =>
    passed(scenario, { verdict: 'unknown', asExpected: false, exitCode: 4, failure });
  const runs = [
    crashed('baseline', 'instance c1: it ended with code 1'),
    crashed('latency', 'instance c2: it ended with code 1'),
    crashed('deploy', 'redis-1 did not start'),
  ];
  expect(idsIn(runs)).toEqual(['error:baseline', 'error:deploy']);
});
