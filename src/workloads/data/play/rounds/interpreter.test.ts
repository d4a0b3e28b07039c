import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { place } from '../../service/service.fixture.ts';
import { playScript } from './interpreter.ts';
import type { Round } from './round.ts';
import { scriptOfOrder } from './script.ts';
import type { Hold, Script } from './steps.ts';

const hold: Hold = { at: place('statement'), holds: 'request', scope: 'connection' };
const HOLD = { do: 'start', on: 'c1', side: 1, hold } as const;
const FIRST = { instance: 'c1', side: 1 } as const;
const SECOND = { instance: 'c2', side: 2 } as const;

/** Records each action with its arguments. `sender` is the instance whose query gets held. */
const play = async (script: Script, sender: string | undefined) => {
  const done: unknown[][] = [];
  let isBusy = false;
  const recorderOf =
    (action: string | symbol) =>
    async (...parameters: unknown[]) => {
      expect(isBusy, 'the previous step is still under way').toBe(false);
      isBusy = true;
      await setImmediate();
      isBusy = false;
      done.push([action, ...parameters]);
      return sender;
    };
  const actions = new Proxy({} as Round, { get: (_, action) => recorderOf(action) });
  return { isComplete: await playScript(script, actions), done };
};

it('plays one step after the other', async () => {
  const restart = { kind: 'kill', nodes: 'all' } as const;
  const steps: [Script[number], unknown[]][] = [
    [
      { do: 'start-together', calls: [FIRST, SECOND], turns: [1, 0] },
      ['startTogether', [FIRST, SECOND], [1, 0]],
    ],
    [HOLD, ['startHeld', FIRST, hold]],
    [{ do: 'start', on: 'other', side: 2 }, ['start', SECOND]],
    [{ do: 'await' }, ['awaitLatest']],
    [{ do: 'inject', name: 'restart', fault: restart }, ['inject', 'restart', restart]],
    [{ do: 'heal', name: 'restart' }, ['heal', 'restart']],
    [{ do: 'retry', for: 900 }, ['retryLatest', 900]],
    [{ do: 'wait', for: 50 }, ['wait', 50]],
    [{ do: 'disconnect' }, ['disconnect']],
    [{ do: 'drop' }, ['drop']],
    [{ do: 'release' }, ['release']],
    [{ do: 'finish' }, ['finish']],
    [{ do: 'observe' }, ['observe']],
    [{ do: 'check', after: 'control' }, ['check', 'control']],
  ];
  const script = steps.map(([step]) => step);
  const done = steps.map(([, action]) => action);
  expect(await play(script, 'c1')).toEqual({ isComplete: true, done });
});

it('swaps the parts if the other instance has sent the held query, as a worker may', async () => {
  const { done } = await play(
    [
      HOLD,
      { do: 'inject', name: 'kill', fault: { kind: 'kill-contender', contender: 'c1' } },
      { do: 'start', on: 'other', side: 2 },
      { do: 'start', on: 'held', side: 2 },
      { do: 'start', on: 'c1', side: 1 },
    ],
    'c2',
  );
  expect(done.slice(1)).toEqual([
    ['inject', 'kill', { kind: 'kill-contender', contender: 'c2' }],
    ['start', { instance: 'c1', side: 2 }],
    ['start', SECOND],
    ['start', FIRST],
  ]);
});

it('checks nothing if the query to hold back never comes', async () => {
  expect(await play([HOLD, { do: 'check', after: 'trial' }], undefined)).toEqual({
    isComplete: false,
    done: [['startHeld', FIRST, hold]],
  });
});

it('begins no second call of a serial order while the first waits for its late job', async () => {
  const done: unknown[] = [];
  const actions = new Proxy({} as Round, {
    get: (_, action) => () => Promise.resolve(done.push(action) && action === 'startHeld' && 'c3'),
  });
  await playScript(
    scriptOfOrder({ pair: [0, 0], calls: [FIRST, SECOND], lateJob: hold.at }),
    actions,
  );
  expect(done).toEqual(['startHeld', 'awaitReply', 'release', 'finish']);
});
