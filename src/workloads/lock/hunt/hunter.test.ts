/**
 * What a hunt makes of results. The results are handmade here; cli/hunt/ has hunts on real servers.
 */

import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { BROKEN_REDLOCKS } from '../../../locks/built-in/redis/broken-redlocks.ts';
import type { LockDefinition } from '../../../model/lock.ts';
import { faultsOf } from '../../../model/scenario.ts';
import type { RunResult } from '../../../model/verdict.ts';
import { result } from '../../../report/result.fixture.ts';
import type { StoryRun } from '../../../search/story-runner.ts';
import { lockWorkload } from '../lock-workload.ts';
import { type HuntOptions, hunt } from './hunter.ts';
import type { Find } from './investigate.ts';
import { huntProfileOf } from './profile.ts';
import { NOTHING_TRIED } from './tally.ts';

const [lock] = BROKEN_REDLOCKS as [LockDefinition];
const OF_ITS_KIND = result({ mistakes: [] });
const THEFT = result({ mistakes: ['ledger', 'release'], asExpected: false });
const STANDSTILL = result({ verdict: 'unavailable', mistakes: ['liveness'], asExpected: false });

/** Time is over after `runs` runs. */
const huntWith = async (
  outcomeOf: (run: StoryRun) => RunResult | false,
  runs = 300,
  more: Partial<HuntOptions> = {},
) => {
  const time = new AbortController();
  const finds = [] as Find[];
  const seeds = [] as string[];
  let running = 0;
  let mostAtOnce = 0;
  let tally = NOTHING_TRIED;
  const run = async (one: StoryRun): Promise<RunResult | undefined> => {
    if (seeds.length === runs) time.abort();
    if (one.signal.aborted) return undefined;
    seeds.push(one.seed);
    running += 1;
    mostAtOnce = Math.max(mostAtOnce, running);
    await setImmediate();
    running -= 1;
    return { ...(outcomeOf(one) || OF_ITS_KIND), seed: one.seed };
  };
  const hunting = hunt({
    runner: {
      subject: { workload: lockWorkload(lock), topology: 'independent' },
      canRun: () => true,
      discard: () => {},
      run,
    },
    profile: huntProfileOf(lock, undefined),
    seed: 'a',
    scope: 'own',
    jobs: 1,
    lockOptions: {},
    ignored: [],
    signal: time.signal,
    tally,
    doing: () => {},
    onInternalError: (error) => expect.unreachable(error.message),
    onTally: (latest) => {
      tally = latest;
    },
    ...more,
  });
  for await (const find of hunting) finds.push(find);
  return {
    finds,
    causes: finds.map(({ cause }) => cause.name),
    tally,
    seeds,
    mostAtOnce,
    isTimeOver: time.signal.aborted,
  };
};

const has = ({ story }: StoryRun, kind: string): boolean =>
  faultsOf(story).some((fault) => fault.kind === kind);
const stealsWhenStopped = (run: StoryRun) => !run.workload && has(run, 'stop-contender') && THEFT;

describe('a hunt', () => {
  it('ends with a violation, shrunk, counted anew and named by its cause', async () => {
    const { finds, isTimeOver } = await huntWith(stealsWhenStopped);
    const story = { steps: [{ name: 'stop' }] };
    expect(finds).toMatchObject([
      {
        cause: { name: 'stolen-key' },
        story,
        count: 10,
        runs: 10,
        isShrunk: true,
        survivor: 'redlock',
      },
    ]);
    expect(isTimeOver).toBe(false);
  });

  it('finds that a race needs no fault', async () => {
    const { finds } = await huntWith(
      ({ workload, seed, story }) =>
        !workload && (seed === 'a-2' || story.recovery.grants > 10) && THEFT,
    );
    expect(finds).toMatchObject([{ story: { steps: [], workload: { contenders: 2 } }, count: 10 }]);
  });

  it('goes on after a standstill, and reports it once', async () => {
    const { causes } = await huntWith(
      (run) => !run.workload && (run.seed.startsWith('a-50') ? THEFT : STANDSTILL),
    );
    expect(causes).toEqual(['standstill', 'stolen-key']);
  });

  it('finds nothing in a failure that the built-in lock shares, unless asked to', async () => {
    expect((await huntWith(() => THEFT, 24)).tally.shared).toBe(3);
    expect((await huntWith(() => THEFT, 24)).causes).toEqual([]);
    expect((await huntWith(() => OF_ITS_KIND, 50, { scope: 'any' })).causes).toEqual([
      'split-brain',
    ]);
  });

  it('passes over an ignored cause', async () => {
    expect((await huntWith(stealsWhenStopped, 100, { ignored: ['stolen-key'] })).causes).toEqual(
      [],
    );
  });

  it('reports a violation that happened once, and only counts such a standstill', async () => {
    const { finds, tally } = await huntWith(
      ({ seed }) => (seed === 'a-3' ? THEFT : seed === 'a-5' && STANDSTILL),
      30,
    );
    expect(finds).toMatchObject([
      { cause: { name: 'stolen-key' }, count: 1, isRepeatable: false, result: { seed: 'a-3' } },
    ]);
    expect(tally.unconfirmed).toBe(1);
  });

  it.each([1, 3, 6, 12])('hands back what it has when time is over after %i runs', async (runs) => {
    const { finds } = await huntWith((run) => !run.workload && THEFT, runs);
    expect(finds).toMatchObject([{ isShrunk: false, isCutShort: true }]);
    expect(finds[0]?.count).toBeGreaterThan(0);
  });

  it('leaves a standstill undecided if time is over before its repeats, and resumes with it', async () => {
    const first = await huntWith(({ seed }) => seed === 'a-4' && STANDSTILL, 5);
    expect(first).toMatchObject({ finds: [], tally: { unconfirmed: 0, undecided: [4] } });
    expect(await huntWith(() => false, 1, { tally: first.tally })).toMatchObject({
      seeds: ['a-4'],
      tally: { undecided: [] },
    });
  });

  it('does not call a find cut short that failed too seldom', async () => {
    const { finds } = await huntWith(
      ({ seed }) => ['a-0', 'a-0-2', 'a-0-3'].includes(seed) && THEFT,
      20,
    );
    expect(finds).toMatchObject([{ count: 3, runs: 4, isShrunk: false, isCutShort: false }]);
  });

  it.each([1, 2, 3, 4])('makes %i runs at once, and no more', async (jobs) => {
    expect((await huntWith(stealsWhenStopped, 300, { jobs })).mostAtOnce).toBe(jobs);
  });

  it('resumes with the schedules that were cut short, and with its figures', async () => {
    const first = await huntWith(() => false, 5, { jobs: 4 });
    const second = await huntWith(() => false, 5, { tally: first.tally });
    expect([...first.seeds, ...second.seeds]).toEqual(
      Array.from({ length: 10 }, (_, index) => `a-${index}`),
    );
    expect(second.tally.runs).toBe(10);
  });

  it('gives up if no run proves anything, and counts none as tried', async () => {
    const { tally } = await huntWith(() =>
      result({ verdict: 'inconclusive', doubts: ['Nobody asked.'] }),
    );
    expect(tally).toMatchObject({ runs: 20, judged: 0, tried: [], doubt: 'Nobody asked.' });
  });
});
