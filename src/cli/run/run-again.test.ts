import { describe, expect, it } from 'vitest';
import { stretchOf } from '../../model/stretch.ts';
import type { RunResult } from '../../model/verdict.ts';
import { check, result } from '../../report/result.fixture.ts';
import { repeatUntilAnswered } from './run-again.ts';

const run = (more: Partial<RunResult>): RunResult =>
  result({
    checks: [],
    outcome: ['It ran.'],
    doubts: [],
    asExpected: false,
    folder: more.verdict ?? '',
    ...more,
  });
const unproved = run({
  verdict: 'inconclusive',
  exitCode: 3,
  doubts: ['The fault met no live lock.'],
  folder: 'unproved',
});
const lost = run({
  verdict: 'inconclusive',
  exitCode: 3,
  checks: [{ ...check('coverage', 'inconclusive', '', ''), values: { lostUnmet: 1 } }],
  doubts: ['c1 lost its lock.'],
  folder: 'lost',
});
const held = run({ verdict: 'holds', exitCode: 0 });
const violated = run({ verdict: 'violated', exitCode: 1 });
const unavailable = run({ verdict: 'unavailable', exitCode: 2 });
const damaged = run({ verdict: 'unknown', exitCode: 3 });
const failed = run({
  verdict: 'inconclusive',
  exitCode: 4,
  folder: 'failed',
  failure: 'the disk is full',
});

/** The result of runs that come out in this way, one after the other. */
const outcomeOf = async (
  runs: readonly RunResult[],
  { retries = 2, mayRepeat = (): boolean => true } = {},
) => {
  const said: string[] = [];
  let made = 0;
  const make = async (number: number): Promise<RunResult> => {
    made = number;
    const one = runs[number - 1];
    if (!one) throw new Error(`run ${number} is one too many`);
    return one;
  };
  const onRepeat = (line: string): void => void said.push(line);
  const { folder, exitCode, doubts, outcome, tries } = await repeatUntilAnswered(make, {
    retries,
    stretchAfter: () => 1,
    mayRepeat,
    onRepeat,
  });
  return { made, said, folder, exitCode, doubts, outcome, tries: tries?.map((one) => one.folder) };
};

describe('a run that proved nothing', () => {
  it.each([held, violated, unavailable, damaged])(
    'is repeated until there is an answer: $verdict',
    async (answer) => {
      const settled = await outcomeOf([unproved, answer]);
      expect(settled).toMatchObject({
        made: 2,
        folder: answer.folder,
        exitCode: answer.exitCode,
        tries: ['unproved', answer.folder],
      });
      expect(settled.outcome).toEqual(['It ran.', 'Before this run, 1 run proved nothing.']);
      expect(settled.said).toEqual([
        'failover on sentinel: the run proved nothing. Run 2 of at most 3. Reason: The fault met no live lock.',
      ]);
    },
  );

  it('stays inconclusive after the last retry', async () => {
    const settled = await outcomeOf([unproved, unproved, unproved]);
    expect(settled).toMatchObject({
      made: 3,
      exitCode: 3,
      tries: ['unproved', 'unproved', 'unproved'],
    });
    expect(settled.doubts).toEqual([
      'The fault met no live lock.',
      'It was run 3 times, and no run proved anything.',
    ]);
  });

  it('is repeated as often as --retries says', async () => {
    expect(await outcomeOf([unproved], { retries: 0 })).toMatchObject({
      made: 1,
      exitCode: 3,
      tries: undefined,
    });
    expect(await outcomeOf([unproved, unproved], { retries: 1 })).toMatchObject({
      made: 2,
      exitCode: 3,
    });
  });

  it('is not repeated where no more runs are wanted', async () => {
    expect(await outcomeOf([unproved], { mayRepeat: () => false })).toMatchObject({
      made: 1,
      exitCode: 3,
      tries: undefined,
    });
  });

  it('gives way to a failure of the infrastructure, which ends the retries', async () => {
    const settled = await outcomeOf([unproved, failed]);
    expect(settled).toMatchObject({
      made: 2,
      folder: 'failed',
      exitCode: 4,
      tries: ['unproved', 'failed'],
    });
  });

  const stall = {
    check: 'liveness',
    text: 'The lock did not work again.',
    contenders: [],
    lines: [],
    counts: true,
  } as const;
  const stoodStill = (expected: string) => ({
    ...unproved,
    expected,
    checks: [check('liveness', 'fail', '', '', [stall])],
  });

  it('is not repeated if the lock stood still: a later run that holds would hide that', async () => {
    expect(await outcomeOf([stoodStill('holds')])).toMatchObject({ made: 1, exitCode: 3 });
  });

  it.each(['unavailable', 'holds, or unavailable'])(
    'is repeated if it stood still where the scenario expects "%s"',
    async (expected) => {
      expect(
        await outcomeOf([stoodStill(expected), stoodStill(expected), stoodStill(expected)]),
      ).toMatchObject({ made: 3 });
    },
  );
});

describe('a run with a lost lock, but without an overlap', () => {
  it('is repeated until an overlap, which decides', async () => {
    const settled = await outcomeOf([lost, held, violated]);
    expect(settled).toMatchObject({
      made: 3,
      folder: 'violated',
      exitCode: 1,
      tries: ['lost', 'holds', 'violated'],
    });
    expect(settled.outcome).toEqual([
      'It ran.',
      'In an earlier run the lock was lost too, but no second holder entered.',
    ]);
    expect(settled.said[0]).toBe(
      'failover on sentinel: the lock was lost, but no second holder entered. Run 2 of at most 3. Reason: c1 lost its lock.',
    );
  });

  it('stays a finding after three runs without an overlap, even if the others hold', async () => {
    const settled = await outcomeOf([lost, held, held]);
    expect(settled).toMatchObject({
      made: 3,
      folder: 'lost',
      exitCode: 3,
      tries: ['lost', 'holds', 'holds'],
    });
    expect(settled.doubts).toEqual([
      'c1 lost its lock.',
      'It was run 3 times, and two never met: inconclusive, holds and holds.',
    ]);
  });

  it('is a finding too if it came in a retry', async () => {
    expect(await outcomeOf([unproved, lost, held])).toMatchObject({
      made: 3,
      folder: 'lost',
      exitCode: 3,
    });
  });

  it('stays the result if a later run fails', async () => {
    const settled = await outcomeOf([lost, failed]);
    expect(settled).toMatchObject({ made: 2, folder: 'lost', exitCode: 3 });
    expect(settled.doubts.at(-1)).toBe('Run 2 failed: the disk is full');
  });
});

it.each([held, violated, unavailable, damaged, failed])(
  'any other run is made once: $folder',
  async (one) => {
    expect(await outcomeOf([one])).toMatchObject({ made: 1, folder: one.folder, tries: undefined });
  },
);

describe('a run with an overlap that does not count', () => {
  const overlap = {
    check: 'mutual-exclusion',
    text: '',
    contenders: [],
    lines: [],
    counts: false,
  } as const;
  const overlapped = (more = {}) => ({
    ...unproved,
    checks: [check('mutual-exclusion', 'inconclusive', '', '', [{ ...overlap, ...more }])],
  });

  it('gives way to a violation, and never to a pass', async () => {
    expect(await outcomeOf([overlapped(), held, violated])).toMatchObject({ exitCode: 1 });
    expect(await outcomeOf([overlapped(), held, held])).toMatchObject({ exitCode: 3 });
  });

  it('is named by a later pass if it has an excuse', async () => {
    const { exitCode, outcome } = await outcomeOf([overlapped({ class: 'overrun' }), held]);
    expect([exitCode, outcome.at(-1)]).toEqual([0, expect.stringContaining('holders overlapped')]);
  });
});

it('stretches the times only after the machine has stood still, in the preflight or in a try', async () => {
  const stalled = run({ ...unproved, longestStall: 296 });
  const stretchesFor = async (tries: readonly RunResult[], preflightStall = 0) => {
    const stretches: number[] = [];
    const make = async (number: number, stretch: number) => {
      stretches.push(stretch);
      return tries[number - 1] as RunResult;
    };
    const stretchAfter = (spoiled: number) => stretchOf(1_000, preflightStall, spoiled);
    await repeatUntilAnswered(make, {
      retries: 3,
      stretchAfter,
      mayRepeat: () => true,
      onRepeat: () => {},
    });
    return stretches;
  };
  expect(await stretchesFor([unproved, stalled, held])).toEqual([1, 1, 2]);
  expect(await stretchesFor([stalled, stalled, stalled, stalled])).toEqual([1, 2, 4, 4]);
  expect(await stretchesFor([held], 200)).toEqual([1]);
  expect(await stretchesFor([unproved, stalled, held], 300)).toEqual([2, 2, 4]);
});
