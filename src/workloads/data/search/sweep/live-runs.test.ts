import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { drawOne, randomFrom } from '../../../../model/random.ts';
import { Slots } from '../../../../testbed/slots.ts';
import { caseOf, type DataCase } from '../plan/plan-data.ts';
import { FakeRuns, PROFILE } from './fake-runs.fixture.ts';
import { LiveRuns } from './live-runs.ts';

const PLAIN = caseOf({ fault: 'race' }, PROFILE);
const ALONE = caseOf({ fault: 'failover' }, PROFILE);
const SERIES = caseOf({ fault: 'clock-jump' }, PROFILE);

const open = async (places: number, fakes = new FakeRuns()) => {
  const slots = new Slots(places);
  const first = await fakes.start();
  const runs = new LiveRuns({ first, admit: () => slots.take(), start: fakes.start });
  const batch = async (dataCase: DataCase, isWanted = true): Promise<void> => {
    using _ = await runs.admit();
    const run = await runs.take(dataCase);
    await run.play(dataCase);
    await runs.giveBack([run], isWanted);
  };
  return { fakes, slots, runs, batch };
};

it('plays each batch on a run that is up, unless it needs other servers', async () => {
  const { fakes, batch } = await open(1);
  for (const dataCase of [PLAIN, PLAIN, SERIES, PLAIN, ALONE, PLAIN]) await batch(dataCase);
  expect(fakes.played.map(({ run }) => run)).toEqual([1, 1, 2, 2, 3, 4]);
  expect(fakes.mostUp).toBe(1);
});

it('keeps the place of an idle run from others, until that run is needed no more', async () => {
  const { fakes, slots, batch } = await open(1);
  await batch(PLAIN);
  const upAtAdmission = slots.take().then(() => fakes.up);
  await batch(PLAIN, false);
  expect(await upAtAdmission).toBe(0);
});

it('frees that place if a batch with a place of its own takes the idle run', async () => {
  const { slots, runs, batch } = await open(2);
  using _ = await runs.admit();
  await batch(PLAIN);
  await runs.take(PLAIN);
  void slots.take();
  expect(slots.hasQueue).toBe(false);
});

it.each([1, 2, 3])('never exceeds %i places, never hangs, and frees them all', async (places) => {
  for (let seed = 0; seed < 100; seed += 1) {
    const random = randomFrom(seed);
    const delay = async (): Promise<void> => {
      for (let turns = drawOne(random, [0, 0, 1, 3]); turns > 0; turns -= 1) await setImmediate();
    };
    const { fakes, slots, runs, batch } = await open(places, new FakeRuns(undefined, delay));
    const anyCase = (): DataCase => drawOne(random, [PLAIN, PLAIN, PLAIN, ALONE, SERIES]);
    const kindsOfBatch = [
      () => batch(anyCase()),
      () => batch(anyCase(), false),
      // The queue has run empty during the wait for a place.
      async () => (await runs.admit())[Symbol.dispose](),
      // A failure is repeated on fresh servers.
      async () => {
        using _ = await runs.admit();
        const failed = await runs.take(anyCase());
        await failed.close();
        await runs.giveBack([failed, await runs.take(anyCase())], true);
      },
    ];
    const playBatches = async (): Promise<void> => {
      for (let made = 0; made < 5; made += 1) {
        await delay();
        await drawOne(random, kindsOfBatch)();
      }
    };
    const playScenario = async (): Promise<void> => {
      await delay();
      using _ = await slots.take();
      await (await fakes.start()).close();
    };

    // As in a test, the first run has a place before any scenario of the lock asks for one.
    await batch(PLAIN);
    const trials = Promise.all([playBatches(), playBatches(), playBatches()]);
    await Promise.all([
      trials.then(() => runs[Symbol.asyncDispose]()),
      playScenario(),
      playScenario(),
    ]);
    expect(fakes.mostUp, `seed ${seed}`).toBeLessThanOrEqual(places);
    expect(fakes.up, `seed ${seed}`).toBe(0);
    await Promise.all(Array.from({ length: places }, () => slots.take()));
  }
});
