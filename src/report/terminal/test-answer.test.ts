import { describe, expect, it } from 'vitest';
import type { RecoveryResult } from '../../model/recovery.ts';
import type { TestFacts } from '../../model/test-facts.ts';
import type { RunResult } from '../../model/verdict.ts';
import { runWith, testWith } from '../failover.fixture.ts';
import { renderConclusion } from './conclusion.ts';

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

describe('the first and the last words', () => {
  const unfinished = { recovery: { planned: ['demoted', 'frozen'], untried: [] } } as const;
  const lacksPrecaution = 'lacks a precaution, and stays stuck if the primary is demoted.';

  it.each([
    ['No bugs found. Each instance works again after 5 kinds of failover.', PASSES, {}],
    [`No bugs found, but an instance ${lacksPrecaution}`, [...PASSES, DEMOTED], {}],
    [
      'No bugs found, but less work is stored than was confirmed if the primary is killed.',
      [LOSS],
      {},
    ],
    [
      `No full answer. No bugs found so far, but an instance ${lacksPrecaution}`,
      [DEMOTED],
      unfinished,
    ],
    [
      `Your service can stop working: it has 1 bug. An instance stays stuck if the primary is killed. An instance ${lacksPrecaution}`,
      [stuck, DEMOTED],
      {},
    ],
  ])('are: %s', (headline, runs, facts) => {
    const text = inOneLine(printed(runs, facts));
    expect([text.slice(0, headline.length), text.slice(-headline.length)]).toEqual([
      headline,
      headline,
    ]);
  });

  it('name an instance for which the test could not wait', () => {
    expect(inOneLine(printed([cutShort]))).toMatch(
      /^No full answer.* was not seen to recover if the primary is killed\.$/,
    );
  });
});

describe('beside an instance that stays stuck', () => {
  const runs = [...PASSES, DEMOTED];

  it.each([80, 100])('the answer fits in 40 lines of %i columns', (width) => {
    const lines = printed(runs, {}, { width }).split('\n');
    expect(lines.length).toBeLessThanOrEqual(40);
    expect(lines.filter((line) => line.length > width)).toEqual([]);
  });

  it('the passes share a row, and only the stuck instance is drawn', () => {
    const text = inOneLine(printed(runs));
    expect(text).toMatch(
      /✓ the primary is killed, the election is slow, .* survives: works again within/,
    );
    expect([text.match(/✓/g)?.length, text.match(/ shown\)/g)?.length]).toEqual([1, 1]);
  });

  it('a second one is drawn only if there is room', () => {
    const drawingsOf = (stuckIn: readonly RecoveryResult['failover'][]) =>
      printed(stuckIn.map((failover) => changed(unprepared, { failover }))).match(/ shown\)/g);
    expect(drawingsOf(['demoted', 'frozen'])).toHaveLength(2);
    expect(drawingsOf(['killed', 'slow-election', 'demoted', 'frozen', 'planned'])).toHaveLength(1);
  });

  it('a pass with a remark keeps its row, as does one of an earlier release', () => {
    const [first, second, ...others] = PASSES as [RunResult, RunResult, ...RunResult[]];
    const { remarks: _, ...earlier } = second.recovery as RecoveryResult;
    const crash = changed(first, { text: 'c1 crashed', remarks: ['c1 crashed'] });
    const text = inOneLine(printed([crash, { ...second, recovery: earlier }, ...others, DEMOTED]));
    expect(text).toContain(
      '✓ the primary is killed survives: c1 crashed ✓ the election is slow survives',
    );
    expect(text.match(/✓/g)).toHaveLength(3);
  });

  it('--verbose has a row and a drawing for each failover, and the notes', () => {
    const text = printed(runs, {}, { verbose: true });
    expect(text.match(/ shown\)/g)).toHaveLength(6);
    expect(text.match(/survives: works again after/g)).toHaveLength(5);
    expect(text).toContain('add --require recovery');
  });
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
