import { expect, it } from 'vitest';
import { Slots } from '../../../testbed/slots.ts';
import { caseOf } from '../plan/plan-data.ts';
import { FakeRuns, PROFILE } from './fake-runs.fixture.ts';
import { LiveRuns } from './live-runs.ts';
import { SpareRuns } from './spare-runs.ts';

const RACE = caseOf({ fault: 'race' }, PROFILE);

const open = async (requests: number, { fails = false } = {}) => {
  const fakes = new FakeRuns();
  const first = await fakes.start();
  const spares = new SpareRuns(
    () => (fails ? Promise.reject(new Error('no port')) : fakes.start()),
    2,
  );
  spares.startFor(requests);
  spares.startFor(requests);
  const slots = new Slots(3);
  const spare = { runs: spares, profile: PROFILE };
  return {
    fakes,
    runs: new LiveRuns({ first, spare, admit: () => slots.take(), start: fakes.start }),
  };
};

it.each([
  [3, 0],
  [4, 1],
  [6, 2],
  [100, 2],
])('for %i requests, starts %i runs ahead, and ends them if unused', async (requests, spares) => {
  const { fakes, runs } = await open(requests);
  await runs[Symbol.asyncDispose]();
  expect(fakes).toMatchObject({ started: 1 + spares, up: 0 });
});

it('gives a spare run the profile, and uses it in place of a new one', async () => {
  const { fakes, runs } = await open(4);
  await runs.take(RACE);
  await runs.take(RACE);
  expect(fakes).toMatchObject({ started: 2, adopted: new Map([[2, PROFILE]]) });
});

it('ends a spare run before it starts one with other servers', async () => {
  const { fakes, runs } = await open(4);
  await runs.take(RACE);
  await runs.take(caseOf({ fault: 'failover' }, PROFILE));
  expect(fakes).toMatchObject({ started: 3, mostUp: 2 });
});

it('starts an ordinary run if the spare one has failed', async () => {
  const { fakes, runs } = await open(4, { fails: true });
  await runs.take(RACE);
  await (await runs.take(RACE)).play(RACE);
  expect(fakes.played).toMatchObject([{ run: 2 }]);
});
