import { afterEach, expect, it, vi } from 'vitest';
import { MOST_PROXY_BYTES_OF_DATA } from '../../../../model/conversation.ts';
import type { RunPlan } from '../../../../run/planning/plan-run.ts';
import type { StoryRun, StoryRunner } from '../../../../search/story-runner.ts';
import { SERVICE } from '../../service/service.fixture.ts';
import { caseOf, type DataCase, LEARNING } from '../plan/plan-data.ts';
import * as workloads from '../stages/data-workload.ts';
import { HOLDS, type Play, PREFLIGHT, PROFILE, RUN_FAILS } from './fake-runs.fixture.ts';
import { LiveRun } from './live-run.ts';

afterEach(() => {
  vi.restoreAllMocks();
});

const PLAIN = caseOf({ fault: 'race' }, PROFILE);
const ALONE = caseOf({ fault: 'failover' }, PROFILE);
const SERIES = caseOf({ fault: 'clock-jump' }, PROFILE);

/** Starts a real `LiveRun` on a runner without servers, which hands over to it at once. */
const start = async (play: Play, dataCase?: DataCase) => {
  const limit = new AbortController();
  const dataWorkload = vi.spyOn(workloads, 'dataWorkload');
  const replays: RunPlan[] = [];
  const handle = {
    async saveExcerpt(plan: RunPlan) {
      replays.push(plan);
      return PREFLIGHT;
    },
    historyBytes: vi.fn(() => 0),
    skipJudging: vi.fn(),
    judge: vi.fn(async () => PREFLIGHT),
  };
  const run = async ({ signal, onBegin }: StoryRun) => {
    onBegin?.(handle);
    const director = dataWorkload.mock.lastCall?.[1]?.director;
    const failure = await director
      ?.direct(
        {
          profile: PROFILE,
          startTime: 1,
          play: async (step, { data }) => play(data, step),
          findPairs: vi.fn(),
          findTasks: vi.fn(),
          adopt: vi.fn(),
          failQuery: () => Promise.reject(new Error('the data cannot be restored')),
          observe: async () => [],
        },
        signal,
      )
      .catch(({ message }: Error) => message);
    return { ...PREFLIGHT, ...(failure && { failure }) };
  };
  const runner = { run, keep(_) {}, discard(_) {} } as StoryRunner;
  const options = {
    seed: 'a',
    signal: limit.signal,
    onWarning() {},
    ...(dataCase && { dataCase }),
  };
  return { run: await LiveRun.start(runner, SERVICE, options), limit, replays, handle };
};

it('gives each try of a trial a name of its own', async () => {
  const { run } = await start(() => HOLDS);
  expect([await run.play(PLAIN), await run.play(PLAIN)]).toEqual([
    { ...HOLDS, step: 'race-plain' },
    { ...HOLDS, step: 'race-plain-try2' },
  ]);
});

it.each([
  ['no trial', undefined, [PLAIN]],
  ['a series', SERIES, [PLAIN, SERIES]],
  ['a trial that runs alone', ALONE, []],
])('offers only the servers that it has, if it was started for %s', async (_, first, playable) => {
  const { run } = await start(() => HOLDS, first);
  expect([PLAIN, SERIES, ALONE].filter((dataCase) => run.canPlay(dataCase))).toEqual(playable);
});

it.each<[string, Play]>([
  ['spoils it', () => RUN_FAILS],
  [
    'throws',
    () => {
      throw new Error('redis-1 did not start');
    },
  ],
])('ends without an answer if a trial %s', async (_, play) => {
  const { run } = await start(play);
  expect(await run.play(PLAIN)).toMatchObject({ result: 'open', why: 'redis-1 did not start' });
  expect(run.isReusable).toBe(false);
});

it('plays nothing after the time limit, but can still save its evidence', async () => {
  const { run, limit } = await start(() => HOLDS);
  limit.abort(new Error('the time ran out'));
  expect(await run.play(PLAIN)).toMatchObject({ result: 'open', why: 'the time ran out' });
  expect(await run.saveExcerpt(PLAIN, {})).toMatchObject({ folder: PREFLIGHT.folder });
});

it('stores the calls for the replay of a trial, and lets that of the learning learn again', async () => {
  const { run, replays } = await start(() => HOLDS);
  await run.saveExcerpt(PLAIN, {});
  await run.saveExcerptOfLearning();
  expect(replays).toMatchObject([
    { story: { steps: [{ name: PLAIN.name }] } },
    { story: { steps: [{ name: LEARNING.name }] } },
  ]);
  expect(replays.map(({ workload }) => workload.program?.traits.calls)).toEqual([
    PROFILE,
    undefined,
  ]);
});

/** Plays trials, each of which records this share of the proxy's limit. */
const playRecording = async (share: number, count: number) => {
  let bytes = 0;
  const { run, handle } = await start(() => {
    bytes += share * MOST_PROXY_BYTES_OF_DATA;
    return HOLDS;
  });
  handle.historyBytes.mockImplementation(() => bytes);
  for (let played = 1; played < count; played += 1) await run.play(PLAIN);
  return { result: (await run.play(PLAIN)).result, isReusable: run.isReusable };
};

it('takes no trial after a very large one, and trusts none that has reached the limit', async () => {
  expect(await playRecording(0.6, 1)).toEqual({ result: 'holds', isReusable: false });
  expect(await playRecording(1, 1)).toEqual({ result: 'open', isReusable: false });
});

it('goes on with small trials until its history takes too much of the disk', async () => {
  expect(await playRecording(0.25, 31)).toEqual({ result: 'holds', isReusable: true });
  expect(await playRecording(0.25, 32)).toEqual({ result: 'holds', isReusable: false });
});

it.each([
  ['discard', 0],
  ['keep', 1],
] as const)('is judged only if it is kept: %s', async (end, judgements) => {
  const { run, handle } = await start(() => HOLDS);
  await run[end]();
  expect(handle.skipJudging).toHaveBeenCalled();
  expect(handle.judge).toHaveBeenCalledTimes(judgements);
  expect([run.profile, run.startTime]).toEqual([PROFILE, 1]);
});

it('plays a trial once more if its data has aged, but not for ever', async () => {
  const aged = { result: 'open', why: 'it has aged', hasAged: true } as const;
  const outcomes = [aged, HOLDS];
  const { run } = await start(() => outcomes.shift() ?? aged);
  expect(await run.play(PLAIN)).toMatchObject({ result: 'holds', step: `${PLAIN.name}-try2` });
  expect(await run.play(PLAIN)).toMatchObject({ result: 'open', step: `${PLAIN.name}-try4` });
});
