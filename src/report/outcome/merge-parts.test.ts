import { describe, expect, it } from 'vitest';
import type { Shard } from '../../model/shard.ts';
import { result } from '../result.fixture.ts';
import { mergeParts, type ShardReport } from './merge-parts.ts';

const PLAN: Shard['runs'] = [
  { scenario: 'failover', lock: 'sentinel', shard: 1 },
  { scenario: 'failover', lock: 'redlock', shard: 2 },
  { scenario: 'baseline', lock: 'single', shard: 3 },
  { scenario: 'baseline', lock: 'redlock', shard: 1 },
  { scenario: 'baseline', lock: 'etcd', shard: 2 },
];

const part = (
  index: number,
  more: Partial<ShardReport> = {},
  options: Shard['options'] = { seed: '7' },
): ShardReport => ({
  version: '1.0.0',
  file: `part-${index}.json`,
  // In the order in which they were done.
  runs: PLAN.filter(({ shard }) => shard === index)
    .map(({ scenario, lock }) => result({ scenario, lock }))
    .toReversed(),
  skipped: [{ scenario: 'latency', lock: 'zookeeper', reason: 'it is not here' }],
  shard: { index, total: 3, options, runs: PLAN },
  ...more,
});

const titles = ({ runs }: ReturnType<typeof mergeParts>): string[] =>
  runs.map(({ scenario, lock }) => `${scenario} ${lock}`);

it('parts in any order are the whole, in the order of the command', () => {
  const merged = mergeParts([part(3), part(1), part(2)]);
  expect(titles(merged)).toEqual(PLAN.map(({ scenario, lock }) => `${scenario} ${lock}`));
  expect(merged).toMatchObject({ troubles: [], skipped: [{ lock: 'zookeeper' }] });
});

it('the same run asked for twice is there twice', () => {
  const runs = [1, 2].map((shard) => ({ scenario: 'failover', lock: 'redlock', shard }));
  const shard = (index: number): Shard => ({ index, total: 2, options: {}, runs });
  const each = [1, 2].map((index) =>
    part(index, { runs: [result({ lock: 'redlock', seed: `${index}` })], shard: shard(index) }),
  );
  expect(mergeParts(each)).toMatchObject({ runs: [{ seed: '1' }, { seed: '2' }], troubles: [] });
});

describe('what is wrong is named', () => {
  const bad = result({ scenario: 'failover', lock: 'redlock', asExpected: false, exitCode: 1 });
  it.each([
    [
      'a part that is missing',
      [part(1), part(3)],
      ['Part 2 of 3 is missing, and with it failover on redlock; baseline on etcd.'],
      3,
    ],
    [
      'one that is there twice',
      [part(1), part(2), part(3), part(2, { file: 'old.json', runs: [bad] })],
      [
        'old.json: part 2 is there twice, also as part-2.json. It is skipped, with 1 violation in it.',
      ],
      5,
    ],
    [
      'one that was ended',
      [part(1), part(2, { runs: [bad], failure: 'interrupted by SIGTERM' }), part(3)],
      ['part-2.json, part 2 of 3: interrupted by SIGTERM. Not run: baseline on etcd.'],
      4,
    ],
    [
      'one that somebody has shortened',
      [part(1), part(2, { runs: [bad] }), part(3)],
      ['part-2.json, part 2 of 3: not all of its runs are there. Not run: baseline on etcd.'],
      4,
    ],
    [
      'one of another version',
      [part(1, { version: '0.9.0' }), part(2), part(3)],
      [
        'part-1.json: of another command: it is of version 0.9.0, and the others are of 1.0.0. It is skipped.',
        'Part 1 of 3 is missing, and with it failover on sentinel; baseline on redlock.',
      ],
      3,
    ],
    [
      'one of another seed',
      [part(1, {}, { seed: '8' }), part(2), part(3)],
      [
        expect.stringContaining('its --seed is 8, and that of the others 7'),
        expect.stringMatching(/^Part 1 of 3 is missing/),
      ],
      3,
    ],
    [
      'one of other scenarios',
      [
        part(1),
        part(2),
        part(3, {
          shard: {
            index: 3,
            total: 3,
            options: { seed: '7' },
            runs: [{ scenario: 'x', lock: 'y', shard: 3 }],
          },
        }),
      ],
      [
        expect.stringContaining('its command runs x on y, and that of the others does not'),
        expect.stringMatching(/^Part 3 of 3 is missing/),
      ],
      4,
    ],
  ] as const)('%s', (_, parts, troubles, runs) => {
    const merged = mergeParts(parts);
    expect(merged.troubles).toEqual(troubles);
    expect(merged.runs).toHaveLength(runs);
  });
});

it('nothing is missing where a run was skipped, or not repeated after a violation', () => {
  const skipped = [{ scenario: 'baseline', lock: 'etcd', reason: 'there is no etcd' }];
  const short = part(2, { runs: [result({ scenario: 'failover', lock: 'redlock' })] });
  expect(mergeParts([part(1), { ...short, skipped }, part(3)]).troubles).toEqual([]);
  const trials = [1, 2].map((trial) => ({
    scenario: 'failover',
    lock: 'redlock',
    trial,
    shard: 1,
  }));
  const shard: Shard = { index: 1, total: 1, options: { untilViolation: 'true' }, runs: trials };
  const ended = (verdict: 'violated' | 'holds') =>
    mergeParts([
      part(1, {
        shard,
        runs: [result({ scenario: 'failover', lock: 'redlock', trial: 1, verdict })],
      }),
    ]).troubles;
  expect(ended('violated')).toEqual([]);
  expect(ended('holds')).toEqual([
    expect.stringContaining('Not run: failover on redlock, repetition 2'),
  ]);
});

it('still expects the failovers of a part that ended before planning them', () => {
  const sweep = { requests: 0, trials: 0, tried: 0 };
  const facts = {
    required: [],
    ignored: [],
    unfinished: [],
    isOutOfTime: true,
    sweep,
  };
  const { test } = mergeParts([
    part(1, { test: { ...facts, recovery: { planned: [], untried: [] } } }),
    part(2, { test: { ...facts, recovery: { planned: [], untried: [] } } }),
    part(3, {
      test: {
        ...facts,
        recovery: { planned: ['killed'], untried: [], ofAllParts: ['killed', 'closed-db'] },
      },
    }),
  ]);
  expect(test?.recovery?.planned).toContain('closed-db');
  expect(test?.recovery?.planned).not.toContain('silent');
});
