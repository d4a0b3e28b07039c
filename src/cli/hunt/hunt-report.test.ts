import { describe, expect, it } from 'vitest';
import { holds } from '../../model/expectation.ts';
import { result } from '../../report/result.fixture.ts';
import { CAUSES, type HuntCause, idOf } from '../../workloads/lock/hunt/cause.ts';
import type { Find } from '../../workloads/lock/hunt/investigate.ts';
import { type HuntTally, NOTHING_TRIED } from '../../workloads/lock/hunt/tally.ts';
import {
  exitCodeOfHunt,
  findAsData,
  findInWords,
  type HuntSummary,
  overallInWords,
  summaryInWords,
  sweepInWords,
  type WrittenFind,
} from './hunt-report.ts';

const TERMINAL = { width: 110, color: false, unicode: true };

const findOf = (name: string, more: Partial<WrittenFind> = {}): WrittenFind => ({
  name,
  cause: CAUSES.find((cause) => idOf(cause) === name) as HuntCause,
  story: {
    workload: { contenders: 2, ttl: 1_000, hold: [1, 1], think: [1, 1], retry: [1, 1] },
    steps: [],
    recovery: { grants: 1, within: 1_000 },
    coverage: { faultsMeetLiveLock: false },
    expect: holds('nothing happens'),
  },
  result: result({}),
  count: 9,
  runs: 10,
  isRepeatable: true,
  isShrunk: true,
  isCutShort: false,
  file: 'find.yaml',
  command: 'npx redlock-chaos run ./find.yaml',
  folder: 'runs/1',
  after: 1_000,
  ...more,
});

const summaryOf = (tally: Partial<HuntTally>, causes: readonly string[] = []): HuntSummary => ({
  seed: 'a',
  tally: { ...NOTHING_TRIED, runs: 5, judged: 5, ...tally },
  known: 100,
  finds: causes.map((name) => findOf(name)),
});

describe('a find', () => {
  it('has its cause, its rate, and the commands that go on from it', () => {
    expect(
      findInWords(findOf('stolen-key', { survivor: 'single' }), TERMINAL)
        .trimEnd()
        .split('\n'),
    ).toEqual([
      " ✗ stolen-key: An instance releases or extends another holder's lock.",
      '   It happened in 9 of 10 runs, and not with the built-in lock single.',
      '   Scenario  find.yaml   0 steps, 2 instances',
      '   Again     npx redlock-chaos run ./find.yaml',
      '   Report    npx redlock-chaos report runs/1',
    ]);
  });

  it.each<[Partial<WrittenFind>, string]>([
    [
      { count: 3, runs: 4, isShrunk: false },
      '3 of 4 runs. That is too rare to reduce it to fewer steps.',
    ],
    [
      { count: 4, runs: 4, isShrunk: false, isCutShort: true },
      '4 of 4 runs. The time ran out while reducing it to fewer steps.',
    ],
  ])('with %j says: %s', (more, words) => {
    expect(findInWords(findOf('stolen-key', more), TERMINAL)).toContain(words);
  });
});

it('blames no lock for a failure of unknown cause', () => {
  const find = findOf('split-brain', { result: result({ causeUnknown: true }) });
  expect(findInWords(find, TERMINAL)).toContain(
    ' ✗ split-brain: Failed, cause unknown: work can run twice at once.\n',
  );
  expect(findAsData(find)).toMatchObject({
    causeUnknown: true,
    sentence: 'Failed, cause unknown: work can run twice at once.',
  });
});

const sweptOf = (tried: number): HuntSummary => {
  const single = { trials: 111, tried, took: 1 };
  const further = { trials: 0, tried: 0, took: 0 };
  return summaryOf({
    runs: 0,
    judged: 0,
    sweep: { requests: 9, single, further, done: [], found: [] },
  });
};

describe('a hunt', () => {
  it.each([
    [0, /^ Nothing found in 5 runs with seed a\..*cannot prove/s, summaryOf({})],
    [0, /^ Nothing found.*1 failure .* could not be repeated/s, summaryOf({ unconfirmed: 1 })],
    [
      0,
      /^ Nothing found with seed a\. The hunt tried all 111 single faults at all 9 requests\.\n/,
      sweptOf(111),
    ],
    [
      0,
      /^ Unfinished, and nothing found so far with seed a\. The hunt tried 8 of 111 .* 103\s+faults\s+are\s+left/s,
      sweptOf(8),
    ],
    [1, /^ 2 finds in 5 runs/, summaryOf({ undecided: [4] }, ['standstill', 'stolen-key'])],
    [2, /^ 1 find in 5 runs/, summaryOf({}, ['standstill'])],
    [
      3,
      /^ No answer.*5 runs proved nothing\. The last reason: Nobody asked\./s,
      summaryOf({ judged: 0, doubt: 'Nobody asked.' }),
    ],
    [3, /^ No answer.*no time to repeat 1 failure/s, summaryOf({ undecided: [4] })],
  ])('ends with %i and %s', (code, words, summary) => {
    expect(summaryInWords(summary, TERMINAL)).toMatch(words);
    expect(exitCodeOfHunt(summary, NOTHING_TRIED)).toBe(code);
  });

  it('has no answer if it was resumed and judged no further run', () => {
    const summary = summaryOf({});
    expect(exitCodeOfHunt(summary, summary.tally)).toBe(3);
  });
});

it('shows the time left and the finds so far', () => {
  expect(overallInWords(535_000, [])).toBe('at most 9 min left, nothing found so far');
  expect(overallInWords(20_000, [{ cause: { name: 'stolen-key' } } as Find])).toBe(
    'at most 20 s left, found so far: stolen-key',
  );
  expect(
    overallInWords(535_000, [], { stage: 'single', begun: 7, trials: 65, timeLeft: 40_000 }),
  ).toBe('trial 7 of 65, about 40 s to the last; at most 9 min left, nothing found so far');
});

it.each([
  [65, 0, 'all 65 single faults at all 4 requests'],
  [
    65,
    32,
    'all 65 single faults at all 4 requests, and all 32 pairs of faults, long waits and server faults',
  ],
  [0, 32, 'all 32 pairs of faults, long waits and server faults'],
])(
  'names only the stages of a sweep that were planned: %i and %i trials',
  (single, further, words) => {
    const all = (trials: number) => ({ trials, tried: trials });
    expect(sweepInWords({ requests: 4, single: all(single), further: all(further) })).toBe(
      `The hunt tried ${words}.`,
    );
  },
);

it('does not claim all queries if the sweep has left some out', () => {
  const sweep = {
    requests: 8,
    leftOut: 3,
    single: { trials: 90, tried: 90 },
    further: { trials: 0, tried: 0 },
  };
  expect(sweepInWords(sweep)).toBe('The hunt tried all 90 single faults at 8 of 11 requests.');
});
