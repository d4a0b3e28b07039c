import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { Slots } from '../../../../testbed/slots.ts';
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
    2,
  );
  spares.startFor(requests);
  spares.startFor(requests);
  await setImmediate();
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

describe('with more spare runs than processors', () => {
  const startThree = async () => {
    const failStart: (() => void)[] = [];
    const start = (_: number, signal: AbortSignal) =>
      new Promise<never>((__, reject) => {
        failStart.push(reject);
        signal.addEventListener('abort', reject);
      });
    const spares = new SpareRuns(start, 3, 1);
    spares.startUpTo(3);
    await setImmediate();
    return { spares, failStart };
  };

  it('starts the next when one start has ended', async () => {
    const { failStart } = await startThree();
    failStart[0]?.();
    await setImmediate();
    expect(failStart).toHaveLength(2);
  });

  it('starts all as soon as one is needed', async () => {
    const { spares, failStart } = await startThree();
    void spares.take();
    await setImmediate();
    expect(failStart).toHaveLength(3);
  });

  it('starts no further one once the test has ended', async () => {
    const { spares, failStart } = await startThree();
    await spares[Symbol.asyncDispose]();
    expect(failStart).toHaveLength(1);
  });
});

it('tells the search for pairs whether another run has nothing to race', async () => {
  const { fakes, runs } = await open(4);
  const searching = await runs.take(RACE);
  const other = await runs.take(RACE);
  const answers: boolean[] = [];
  fakes.findPairs = async (isAwaited) => {
    answers.push(isAwaited());
    await runs.giveBack([other], true);
    answers.push(isAwaited());
    return undefined;
  };
  await runs.findPairs(searching);
  expect(answers).toEqual([false, true]);
});
