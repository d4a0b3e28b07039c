import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Slots } from '../../testbed/slots.ts';
import { Chains, type FailoverChain, MOST_CHAINS, USUAL_LAP } from './chains.ts';

const KINDS = ['demoted', 'frozen', 'killed', 'slow', 'twice', 'planned', 'long'];
const OF_TWO_SERVERS = [
  ...['demoted', 'demoted-data', 'frozen', 'frozen-data', 'killed', 'killed-data'],
  ...['slow', 'twice', 'slow-data', 'planned', 'long', 'long-data'],
];
const isRisky = (kind: string) => /^(demoted|frozen)/.test(kind);
const isLong = (kind: string) => kind.startsWith('long');
const serverOf = (kind: string) => kind.split('-')[1];
const sleep = (time: number) => new Promise((resolve) => setTimeout(resolve, time));

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

interface Application {
  readonly start: number;
  readonly kinds?: readonly string[];
  /** A stuck instance cannot be made to work again. */
  readonly isIncurable?: boolean;
  readonly stuckIn?: readonly string[];
  /** These fail only after another failover. */
  readonly failsLater?: readonly string[];
  readonly canFollow?: boolean;
  readonly neverWorks?: boolean;
}

/** The starts take turns. `starts` has what each of them has played. */
const played = async (application: Application) => {
  const { start, stuckIn = [], failsLater = [], canFollow = true, neverWorks } = application;
  const starts: string[][] = [];
  const turns = new Slots(1);
  let up = 0;
  let mostUp = 0;
  const playLaps = async (chain: FailoverChain<string>, first: string, laps: string[]) => {
    for (let kind: string | undefined = first; kind !== undefined; kind = chain.next()) {
      await sleep(USUAL_LAP + (isLong(kind) || stuckIn.includes(kind) ? 90_000 : 0));
      if (laps.push(kind) > 1 && failsLater.includes(kind)) return chains.repeatAlone(kind);
      if (stuckIn.includes(kind) && application.isIncurable) return;
    }
  };
  const chains: Chains<string> = new Chains({
    failovers: application.kinds ?? KINDS,
    isLong,
    isRisky,
    isUrgent: isRisky,
    serverOf,
    canFollow: () => canFollow,
    areStartsCostly: () => start > 5_000,
    isUntried: neverWorks === true,
    now: Date.now,
    onFirstStart() {},
    async play(chain) {
      const laps: string[] = [];
      using turn = await turns.take();
      const kind = chain.begin();
      if (kind === undefined) return;
      starts.push(laps);
      up += 1;
      mostUp = Math.max(mostUp, up);
      await sleep(start);
      if (neverWorks) return;
      turn[Symbol.dispose]();
      chain.onReady();
      await playLaps(chain, kind, laps);
      up -= 1;
    },
  });
  const [unplayed] = await Promise.all([chains.playAll(), vi.runAllTimersAsync()]);
  return { starts, unplayed, mostUp };
};

it('starts a quick application for each failover, and first for the longest', async () => {
  const { starts } = await played({ start: 3_000 });
  expect(starts).toEqual(['long', ...KINDS.slice(0, -1)].map((kind) => [kind]));
});

it('gives the costly starts to the urgent failovers first, and then to the long one', async () => {
  const { starts } = await played({ start: 10_000, canFollow: false });
  expect(starts.flat()).toEqual([
    'demoted',
    'frozen',
    'long',
    'killed',
    'slow',
    'twice',
    'planned',
  ]);
});

it('plays the other failovers on the instances that are running', async () => {
  expect((await played({ start: 100_000 })).starts).toEqual([
    ['demoted', 'killed', 'slow', 'twice', 'planned'],
    ['frozen'],
    ['long'],
  ]);
});

it.each([
  ['recovers', {}],
  ['gets stuck', { stuckIn: OF_TWO_SERVERS.filter(isRisky) }],
  ['cannot be cured', { stuckIn: OF_TWO_SERVERS, isIncurable: true }],
])('plays each failover of two servers once if it %s', async (_, trouble) => {
  const { starts, mostUp } = await played({ start: 8_000, kinds: OF_TWO_SERVERS, ...trouble });
  expect(starts.flat().sort()).toEqual(OF_TWO_SERVERS.toSorted());
  expect(mostUp).toBeLessThanOrEqual(MOST_CHAINS);
  const firstOfEachServer = starts.flatMap((laps) =>
    [undefined, 'data'].map((server) => laps.find((kind) => serverOf(kind) === server)),
  );
  expect(firstOfEachServer).toEqual(expect.arrayContaining(OF_TWO_SERVERS.filter(isRisky)));
});

it('plays a failover that has failed after another on fresh processes, like all that wait', async () => {
  const { starts } = await played({ start: 100_000, failsLater: ['slow'] });
  expect(starts.slice(3)).toEqual([['slow'], ['twice'], ['planned']]);
});

it('starts a program that does not work only once', async () => {
  expect(await played({ start: 1_000, neverWorks: true })).toMatchObject({
    starts: [[]],
    unplayed: KINDS.slice(1),
  });
});
