/** The races of a recording, whose pairs of different requests are found while others are raced. */

import { expect, it, vi } from 'vitest';
import type { Pair } from '../../../../model/app-request.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import { Slots } from '../../../../testbed/slots.ts';
import { SerialChecks } from '../../judge/serial/serial-checks.ts';
import { SERVICE } from '../../service/service.fixture.ts';
import { DataSweep } from './data-sweep.ts';
import { breaking, FakeRuns, HOLDS, type Play, PROFILE } from './fake-runs.fixture.ts';
import { LiveRuns, mostRunsFor } from './live-runs.ts';

const PAGE_VIEW = 2;
const REQUEST = { route: 'POST /', queries: '', position: 0 };

const profileWith = (pairs: readonly Pair[]): CallProfile => ({
  ...PROFILE,
  others: Array.from({ length: 30 }, () => PROFILE),
  recordedPairs: pairs.map((pair) => ({
    pair,
    requests: [REQUEST, REQUEST],
    state: { moment: 'before', request: REQUEST },
    ...(pair.includes(PAGE_VIEW) && { isRoutine: true }),
  })),
});

/** @param portions what each search finds. An undefined portion is a search that fails. */
const race = async (portions: (Pair[] | undefined)[], places = 1, play: Play = () => HOLDS) => {
  const pairs: Pair[] = [
    [PAGE_VIEW, PAGE_VIEW],
    [0, 0],
    [1, 1],
  ];
  const fakes = new FakeRuns(play);
  fakes.findPairs = async () => {
    const portion = portions.shift();
    pairs.push(...(portion ?? []));
    return portion && profileWith(pairs);
  };
  const slots = new Slots(places);
  await using runs = new LiveRuns({
    first: await fakes.start(),
    admit: () => slots.take(),
    start: fakes.start,
  });
  const serialChecks = new SerialChecks({}, async () => []);
  const forget = vi.spyOn(serialChecks, 'forget');
  const sweep = new DataSweep({
    service: SERVICE,
    profile: profileWith(pairs),
    pairSearch: {
      get likelyPairsLeft() {
        return portions.length;
      },
    },
    runs,
    serialChecks,
    isRacesOnly: true,
    ignored: [],
    signal: new AbortController().signal,
    onInternalError: (error) => expect.unreachable(error.message),
    onWarning() {},
    onFind() {},
  });
  await sweep.race();
  const order = [...new Set(fakes.played.map(({ trial }) => `${trial.pair}`))];
  const freed = [...new Set(forget.mock.calls.map(String))];
  return { order, freed, fakes, facts: sweep.facts };
};

it('races the routine writes after all other pairs', async () => {
  const { order } = await race([[[0, PAGE_VIEW]], [], [[0, 1]]]);
  expect(order).toEqual(['0,0', '1,1', '0,1', '2,2', '0,2']);
});

it('goes on searching after a bug in the first pair, and frees each finished pair', async () => {
  const { order, freed } = await race([[[0, 1]]], 1, ({ pair, inTurn }) =>
    `${pair}` === '0,0' && !inTurn ? breaking('data:race') : HOLDS,
  );
  expect(order).toContain('0,1');
  expect(freed).toEqual(order);
});

it('keeps the samples of a pair that has a race without an answer', async () => {
  const { freed } = await race([], 1, ({ pair, rounds }) =>
    `${pair}` === '1,1' && rounds ? { result: 'open', why: 'it hung' } : HOLDS,
  );
  expect(freed).toEqual(['0,0', '2,2']);
});

it.each([
  [2, true],
  [3, false],
])('after %i failed searches, tries another: %s', async (length, goesOn) => {
  const { order } = await race([...Array.from({ length }, () => undefined), [[0, 1]]]);
  expect(order.includes('0,1')).toBe(goesOn);
});

it('races every portion without starting ever more runs', async () => {
  const portions = Array.from({ length: 20 }, (_, at): Pair[] => [
    [0, at + 3],
    [1, at + 3],
  ]);
  const { facts, fakes } = await race(portions, 100);
  expect(facts.pairs).toEqual({ requests: 31, raced: 43, skipped: 0 });
  expect(fakes.started).toBeLessThanOrEqual(mostRunsFor('races'));
});
