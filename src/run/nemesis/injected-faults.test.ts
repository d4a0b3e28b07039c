import { afterEach, beforeEach, expect, it } from 'vitest';
import type { AimedFault } from '../../faults/fault.ts';
import { InfrastructureError } from '../../model/errors.ts';
import { Play } from './play.fixture.ts';

let play: Play;
beforeEach(() => {
  play = new Play({ contenders: 1 });
});
afterEach(() => play[Symbol.asyncDispose]());

const well = async (): Promise<void> => {};

const fault = (words: string, more: Partial<AimedFault> = {}): AimedFault => ({
  targets: [words],
  nodes: [],
  words,
  inject: well,
  prove: async () => ({ proved: true, detail: 'it is there' }),
  heal: well,
  proveHealed: async () => ({ proved: true, detail: 'it is gone' }),
  ...more,
});

const push = (step: string, more?: Partial<AimedFault>): void =>
  play.injectedFaults.push({ step, kind: 'told', fault: fault(step, more) });

/** `a heal`, in the order of the file. */
const phases = (): string[] =>
  play.stage.history.flatMap((event) =>
    event.type === 'fault' ? [`${event.step} ${event.phase}`] : [],
  );

/** Something that goes on until it is let go. */
const held = (): { readonly work: () => Promise<void>; readonly end: () => void } => {
  let end = (): void => {};
  const over = new Promise<void>((resolve) => {
    end = resolve;
  });
  return { work: () => over, end };
};

it('heals last first, and each once', async () => {
  for (const step of ['a', 'b', 'c']) push(step);
  expect(await play.injectedFaults.heal(['b'])).toBe(true);
  expect(await play.injectedFaults.heal()).toBe(true);
  expect(await play.injectedFaults.heal()).toBe(true);
  expect(phases()).toEqual(['b heal', 'b healed', 'c heal', 'c healed', 'a heal', 'a healed']);
});

it('heals a fault once whose duration ends while all are being healed, and forgets no other', async () => {
  const slow = held();
  push('first');
  push('timed');
  push('slow', { heal: slow.work });
  const all = play.injectedFaults.heal(['timed', 'slow']);
  await play.injectedFaults.heal(['timed']);
  slow.end();
  await all;
  expect(phases()).toEqual(['slow heal', 'timed heal', 'timed healed', 'slow healed']);
  await play.injectedFaults.heal();
  expect(phases().slice(4)).toEqual(['first heal', 'first healed']);
});

it('waits for a healing that is under way', async () => {
  const slow = held();
  push('slow', { heal: slow.work });
  const healing = [play.injectedFaults.heal(['slow']), play.injectedFaults.heal()];
  slow.end();
  expect(await Promise.all(healing)).toEqual([true, true]);
  expect(phases()).toEqual(['slow heal', 'slow healed']);
});

it('tries a healing again that another fault had prevented', async () => {
  let inTheWay = true;
  push('clock', {
    heal: async () => {
      if (inTheWay) throw new InfrastructureError('it does not run');
    },
  });
  push('kill', {
    heal: async () => {
      inTheWay = false;
    },
  });
  expect(await play.injectedFaults.heal(['clock'])).toBe(false);
  expect(play.injectedFaults.failure).toMatchObject({ message: 'it does not run' });
  expect(await play.injectedFaults.heal()).toBe(true);
  expect(play.injectedFaults.failure).toBeUndefined();
  expect(phases()).toEqual([
    'clock heal',
    'clock unhealed',
    'kill heal',
    'kill healed',
    'clock heal',
    'clock healed',
  ]);
});

it('reports a healing that fails or never ends as a failure, but not one that is only unproved', async () => {
  push('hangs', { heal: () => new Promise(() => {}) });
  push('unproved', {
    proveHealed: async () => {
      throw new InfrastructureError('nobody answers');
    },
  });
  push('still there', { proveHealed: async () => ({ proved: false, detail: 'still there' }) });
  const healing = play.injectedFaults.heal();
  await play.stage.wait(60_000);
  expect(await healing).toBe(false);
  expect(play.injectedFaults.failure).toMatchObject({
    message: 'healing hangs: no answer within 15000 ms',
  });
  expect(phases().filter((line) => line.endsWith('healed'))).toEqual([
    'still there unhealed',
    'unproved unhealed',
    'hangs unhealed',
  ]);
});
