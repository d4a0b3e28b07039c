/** What the sweep of the data makes of handmade results, and what `test` then answers. */

import { describe, expect, it } from 'vitest';
import type { DataTrial, RaceLine } from '../../model/data.ts';
import type { DataFacts } from '../../model/test-facts.ts';
import { mergeParts } from '../../report/outcome/merge-parts.ts';
import { scorecardOf } from '../../report/scorecard/scorecard.ts';
import { isInShard, type ShardPart } from '../../search/planned-trial.ts';
import type { StoryRun } from '../../search/story-runner.ts';
import { Slots } from '../../testbed/slots.ts';
import {
  breaking,
  CALLS,
  HOLDS,
  type Play,
  PREFLIGHT,
  playStory,
  SERVICE,
  useHandmadeRuns,
} from './data-runs.fixture.ts';
import { DataSweep } from './data-sweep.ts';

useHandmadeRuns();

const sweepWith = async (play: Play, ignored: string[] = [], shard?: ShardPart) => {
  const finds: string[] = [];
  const played: DataTrial[] = [];
  const places = new Slots(1);
  const run = ({ story, isWanted }: StoryRun) =>
    playStory(story, isWanted, (trial) => {
      played.push(trial);
      return play(trial);
    });
  const sweep = new DataSweep({
    service: SERVICE,
    runner: { run, keep() {}, discard() {} },
    calls: CALLS,
    shard,
    ignored,
    preflight: PREFLIGHT,
    seed: 'a',
    signal: new AbortController().signal,
    admit: () => places.take(),
    doing() {},
    onInternalError: (error) => expect.unreachable(error.message),
    onFind: (_, trial) => finds.push(trial),
  });
  await sweep.race();
  await sweep.planFaults();
  await sweep.injectFaults();
  const countOf = (fault: string) => played.filter((trial) => trial.fault === fault).length;
  return { facts: sweep.facts, finds, played, countOf };
};

/** Merges the parts as `merge` does, after a trip through JSON. */
const verdictOf = (...parts: DataFacts[]) => {
  const reports = parts.map((data, index) => ({
    version: '0',
    file: 'part.json',
    runs: ['calls-in-turn', 'data/another-run'].map((scenario) => ({
      ...PREFLIGHT,
      scenario,
      lock: 'python shop.py',
    })),
    skipped: [],
    shard: { index: index + 1, total: parts.length, options: {}, runs: [] },
    test: {
      required: [],
      ignored: [],
      occasional: [],
      unfinished: [],
      isOutOfTime: false,
      sweep: { requests: 0, trials: 0, tried: 0, skipped: 'no lock' },
      data: { ...data, withoutLock: 'no lock' },
    },
  }));
  const { test, answers } = scorecardOf(mergeParts(JSON.parse(JSON.stringify(reports))));
  return {
    exitCode: test?.exitCode,
    objection: test?.objections[0]?.text,
    whenPaused: answers.find(({ question }) => question === 'the holder is paused'),
  };
};

describe('the timing of a takeover', () => {
  const isTiming = ({ patience = 0 }: DataTrial): boolean => patience > 30_000;

  it('is tried again if its run fails', async () => {
    const outcomes = [undefined, { result: 'absent' } as const, HOLDS];
    const { facts } = await sweepWith((trial) => (isTiming(trial) ? outcomes.shift() : HOLDS));
    expect(facts.faults['pause']).toEqual({ trials: 3, held: 3 });
    expect(verdictOf(facts).exitCode).toBe(0);
  });

  it('does not blame the lock or end green if it never gets an answer', async () => {
    const { facts, countOf } = await sweepWith((trial) => (isTiming(trial) ? undefined : HOLDS));
    const reason = /the test's own measurement of a takeover failed.*redis-1 did not start/i;
    expect(verdictOf(facts)).toMatchObject({
      exitCode: 3,
      objection: expect.stringMatching(reason),
      whenPaused: { outcome: 'not-tested', effect: expect.stringMatching(reason) },
    });
    expect(countOf('pause')).toBe(0);

    const { facts: complete } = await sweepWith(() => HOLDS);
    expect([verdictOf(facts, complete).exitCode, verdictOf(complete, facts).exitCode]).toEqual([
      3, 3,
    ]);
  });

  it('says that the lock outlasts the wait if the second call stays out', async () => {
    const staysOut = { ...HOLDS, race: { barrier: 'redis-1' } as RaceLine };
    const { facts } = await sweepWith(() => staysOut);
    expect(facts.faults['pause']?.skipped).toContain('its lock outlasts the wait');
    expect(verdictOf(facts).exitCode).toBe(0);
  });
});

describe('a bug', () => {
  const twoBugs: Play = ({ fault, at }) => {
    if (fault !== 'pause') return HOLDS;
    return breaking(at?.shape === 'third' ? 'data:stale-holder' : 'data:half-done');
  };

  it('makes the other trials of its fault needless', async () => {
    const { finds, countOf, facts } = await sweepWith(twoBugs);
    expect([finds, countOf('pause')]).toEqual([['pause-at-1-first'], 2]);
    expect(facts.faults['pause']).toEqual({ trials: 3, held: 0, isBroken: true });
  });

  it('hides no other if it is ignored, and is confirmed only once', async () => {
    const { finds, countOf } = await sweepWith(twoBugs, ['data:half-done']);
    expect(finds).toEqual(['pause-at-1-first', 'pause-at-3-third']);
    expect(countOf('pause')).toBe(5);
  });

  it('does not count trials without an answer as done if it is ignored', async () => {
    const withThird = async (outcome: ReturnType<Play>) => {
      const play: Play = (trial) =>
        trial.fault === 'pause' && trial.at?.shape === 'third' ? outcome : twoBugs(trial);
      return (await sweepWith(play, ['data:half-done'])).facts;
    };
    const open = await withThird(undefined);
    const complete = await withThird(HOLDS);
    expect(verdictOf(open).objection).toContain('No answer for 1 check of the data');
    expect(verdictOf(complete).exitCode).toBe(0);
    expect(verdictOf(open, complete).objection).toContain('No answer for 1 check of the data');
  });

  it('is accepted in a trial where it did not repeat, once it is confirmed and ignored', async () => {
    const atFirst = [breaking('data:half-done'), HOLDS, HOLDS];
    const { facts, finds } = await sweepWith(
      ({ fault, at }) => {
        if (fault !== 'pause') return HOLDS;
        return at?.shape === 'first' ? atFirst.shift() : breaking('data:half-done');
      },
      ['data:half-done'],
    );
    expect(finds).toEqual(['pause-at-2-second']);
    expect(verdictOf(facts).exitCode).toBe(0);
  });

  it('is named as seen if its control gives no answer', async () => {
    const { facts } = await sweepWith(({ fault, at }) => {
      if (fault !== 'restart') return HOLDS;
      return at && breaking('data:stale-holder');
    });
    expect(verdictOf(facts)).toMatchObject({
      exitCode: 3,
      objection: expect.stringContaining('The invariant failed once in restart-at-'),
    });
  });

  it('does not end the trials of another fault if it is an ignored race', async () => {
    const { facts, finds } = await sweepWith(
      ({ fault, at }) =>
        fault === 'pause' && at?.shape === 'first' ? breaking('data:race') : HOLDS,
      ['data:race'],
    );
    expect(finds).toEqual(['pause-at-1-first']);
    expect(facts.faults['pause']).toMatchObject({ trials: 3, held: 2 });
    expect(verdictOf(facts)).toMatchObject({
      exitCode: 0,
      whenPaused: { effect: 'a race already breaks the data' },
    });
  });

  it('is none if the fault of a server also breaks the data between two calls', async () => {
    const { facts, finds } = await sweepWith(({ fault }) =>
      fault === 'restart' ? breaking('data:stale-holder') : HOLDS,
    );
    expect(finds).toEqual([]);
    expect(facts.faults['restart']?.skipped).toContain('destroys data on its server');
  });
});

it('does not pass a shard that could not plan its faults for a race of another shard', async () => {
  const parts = [1, 2].map((index) => ({ index, total: 2 }));
  const facts: DataFacts[] = [];
  for (const shard of parts) {
    const isForeign = !isInShard('race-at-3-third', shard);
    const play: Play = ({ fault, at }) =>
      isForeign && fault === 'race' && at?.shape === 'third' ? undefined : HOLDS;
    facts.push((await sweepWith(play, [], shard)).facts);
  }
  expect(verdictOf(...facts).exitCode).toBe(3);
});
