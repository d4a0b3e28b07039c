import { afterEach, expect, it } from 'vitest';
import { TooLateError } from '../../model/errors.ts';
import type { Trigger } from '../../model/scenario.ts';
import { millisToNanos } from '../../model/time.ts';
import { Play } from './play.fixture.ts';
import { type TriggerContext, waitFor } from './triggers.ts';

let play: Play;
afterEach(() => play[Symbol.asyncDispose]());

/** How long it takes until the trigger fires, in milliseconds, and the writer of its event. */
const moment = async (
  trigger: Trigger,
  more: Partial<TriggerContext> = {},
): Promise<readonly [number, string | undefined]> => {
  let isOver = false;
  const began = Date.now();
  const waiting = waitFor(trigger, 5_000, { ...play.context, ...more })
    .then((event) => [Date.now() - began, event?.writer] as const)
    .finally(() => {
      isOver = true;
    });
  waiting.catch(() => {});
  while (!isOver) await play.stage.wait(1);
  return waiting;
};

it('waits for times of the clock, and for the length of a lease', async () => {
  play = new Play();
  await play.stage.wait(100);
  expect(await moment({ on: 'previous' })).toEqual([0, undefined]);
  expect(await moment({ on: 'previous', plus: 30 })).toEqual([30, undefined]);
  expect(await moment({ on: 'previous', plus: 'ttl' })).toEqual([1_000, undefined]);
  expect(
    await moment({ on: 'time', at: 2_000 }, { start: millisToNanos(Date.now() - 500) }),
  ).toEqual([1_500, undefined]);
  expect(await moment({ on: 'time', at: 400 }, { start: millisToNanos(Date.now() - 500) })).toEqual(
    [0, undefined],
  ); // long ago
  expect(await moment({ on: 'chance', between: [100, 200] }, { random: () => 0.25 })).toEqual([
    125,
    undefined,
  ]);
});

it.each([
  { type: 'enter' },
  { type: 'exit', count: 3 },
  { type: 'fail', by: 'c2' },
  { type: 'enter', by: 'c3', count: 2 },
  { type: 'ok', f: 'release' },
  { type: 'done', by: 'c1', count: 4 },
] as const)(
  'an event is the count-th such line since the step before, by one contender or by any: %o',
  async (event) => {
    play = new Play();
    play.begin();
    await play.stage.wait(200);
    play.watch.mark();
    const before = play.stage.history.length;
    const began = Date.now();
    const came = await moment({ on: 'event', ...event });
    const {
      type,
      by,
      count = 1,
      f = 'acquire',
    }: { type: string; by?: string; count?: number; f?: string } = event;
    const types = type === 'done' ? ['ok', 'fail', 'info'] : [type];
    const such = play.stage.history
      .slice(before)
      .filter(
        (line) =>
          types.includes(line.type) &&
          (by ?? line.writer) === line.writer &&
          (!('f' in line) || line.f === f),
      );
    const line = such[count - 1];
    expect(came).toEqual([(line?.at ?? 0) / 1e6 - began, line?.writer]);
    expect(such).toHaveLength(count);
  },
);

it('the gate closes after so many exits, and its moment is when everybody who lives stands there and holds nothing', async () => {
  play = new Play();
  play.begin();
  const atGate = new Set<string>();
  play.watch.onEvent((event) => {
    if (event.type === 'gate' && event.state === 'waiting') atGate.add(event.writer);
  });
  await moment({ on: 'gate', gate: 'acquire', after: 4 }, { atGate });
  expect(play.stage.eventsOf('gate').sort()).toEqual(['c1 gate', 'c2 gate', 'c3 gate']);
  const exits = play.stage.eventsOf('enter', 'exit');
  expect(exits.filter((line) => line.endsWith('enter')).length).toBe(
    exits.filter((line) => line.endsWith('exit')).length,
  );
  expect(exits.filter((line) => line.endsWith('exit')).length).toBeGreaterThanOrEqual(4);
});

it('rejects when the trigger does not fire in time', async () => {
  play = new Play();
  await expect(moment({ on: 'event', type: 'death' })).rejects.toThrow(TooLateError);
  expect(Date.now()).toBe(5_000); // the limit
});
