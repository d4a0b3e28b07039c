import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Chains, type FailoverChain, USUAL_LAP } from './chains.ts';

const KINDS = ['demoted', 'frozen', 'slow', 'twice', 'killed', 'planned'];
const OF_TWO_SERVERS = [
  ...['demoted', 'frozen', 'silent', 'demoted-data', 'frozen-data', 'silent-data'],
  ...['slow', 'twice', 'killed', 'planned', 'killed-data', 'closed-data'],
];
const isRisky = (kind: string) => /^(demoted|frozen|silent)/.test(kind);
const serverOf = (kind: string) => kind.split('-')[1];
const sleep = (time: number) => new Promise((resolve) => setTimeout(resolve, time));

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

interface Application {
  readonly start: number;
  readonly kinds?: readonly string[];
  /** A stuck instance cannot be made to work again. */
  readonly isIncurable?: boolean;
  readonly isCureWorthwhile?: boolean;
  readonly stuckIn?: readonly string[];
  /** These fail only after another failover. */
  readonly failsLater?: readonly string[];
  readonly canFollow?: boolean;
  readonly neverWorks?: boolean;
  readonly hasLongOutage?: boolean;
  readonly hasFirstRun?: boolean;
  readonly hasTimeToSpare?: boolean;
}

/** @returns what each start of the application has played */
const played = async (application: Application) => {
  const { start, stuckIn = [], failsLater = [], canFollow = true, neverWorks } = application;
  const { kinds = KINDS } = application;
  const starts: string[][] = [];
  const playLaps = async (chain: FailoverChain<string>, first: string, laps: string[]) => {
    for (let kind: string | undefined = first; kind !== undefined; kind = chain.next()) {
      await sleep(USUAL_LAP);
      if (laps.push(kind) > 1 && failsLater.includes(kind)) return chains.repeatAlone(kind);
      if (!stuckIn.includes(kind)) continue;
      chain.onHeldUp();
      await sleep(90_000);
      if (application.isIncurable) return;
    }
  };
  const chains: Chains<string> = new Chains({
    failovers: application.hasLongOutage ? [...kinds, 'long'] : kinds,
    isLong: (kind) => kind === 'long',
    isRisky,
    serverOf,
    mostChains: 3,
    isCureWorthwhile: application.isCureWorthwhile ?? true,
    canFollow: () => canFollow,
    isUntried: !application.hasFirstRun,
    hasTimeToSpare: () => application.hasTimeToSpare ?? false,
    now: Date.now,
    onFirstStart() {},
    async play(chain) {
      const laps: string[] = [];
      const kind = chain.begin();
      if (kind === undefined) return;
      starts.push(laps);
      await sleep(start);
      if (neverWorks) return;
      chain.onReady();
      await playLaps(chain, kind, laps);
    },
  });
  const [unplayed] = await Promise.all([chains.playAll(), vi.runAllTimersAsync()]);
  return { starts, unplayed };
};

it.each([
  ['is quick to start', { start: 3_000 }],
  ['cannot go through two failovers', { start: 60_000, canFollow: false }],
])('starts an application for each failover if it %s', async (_, application) => {
  expect((await played(application)).starts).toEqual(KINDS.map((kind) => [kind]));
});

it.each([
  ['early if starts are quick', { start: 3_000 }, 1],
  ['early if there is time to spare', { start: 60_000, hasTimeToSpare: true }, 1],
  ['last if starts are slow', { start: 60_000 }, -1],
])('gives the long outage a start of its own, %s', async (_, application, position) => {
  const { starts } = await played({ ...application, hasLongOutage: true });
  expect(starts.at(position)?.[0]).toBe('long');
  expect(starts).toHaveLength((await played(application)).starts.length + 1);
});

it('starts a slow one only for the risky failovers', async () => {
  expect((await played({ start: 60_000 })).starts).toEqual([
    ['demoted', 'slow', 'twice', 'planned'],
    ['frozen', 'killed'],
  ]);
});

it.each([
  ['recovers', []],
  ['gets stuck', OF_TWO_SERVERS.filter(isRisky)],
])('plays the failovers of two servers in three chains if it %s', async (_, stuckIn) => {
  const application = { start: 30_000, kinds: OF_TWO_SERVERS, hasFirstRun: true, stuckIn };
  const { starts } = await played(application);
  expect(starts.map(([first]) => first)).toEqual(['demoted', 'frozen', 'silent']);
  expect(starts.flat().sort()).toEqual(OF_TWO_SERVERS.toSorted());
  const firstOfEachServer = starts.flatMap((laps) =>
    [undefined, 'data'].map((server) => laps.find((kind) => serverOf(kind) === server)),
  );
  expect(firstOfEachServer.sort()).toEqual(OF_TWO_SERVERS.filter(isRisky).sort());
});

it.each([
  ['cannot be cured', { isIncurable: true }],
  ['are not worth a cure', { isCureWorthwhile: false }],
])('replaces a chain whose stuck instances %s', async (_, cure) => {
  const stuckIn = ['demoted', 'frozen', 'silent'];
  const application = { start: 30_000, kinds: OF_TWO_SERVERS, stuckIn, ...cure };
  const { starts } = await played(application);
  expect(starts.slice(0, 3)).toEqual(stuckIn.map((kind) => [kind]));
  expect(starts.flat().sort()).toEqual(OF_TWO_SERVERS.toSorted());
});

it('plays a failover on fresh processes if it has failed after another', async () => {
  const { starts } = await played({ start: 60_000, failsLater: ['twice'] });
  expect(starts.filter(([first]) => first === 'twice')).toHaveLength(1);
  expect(starts.flat().sort()).toEqual([...KINDS, 'twice'].sort());
});

it('puts no further kind of that server into a chain then', async () => {
  const failsLater = ['slow', 'twice', 'killed', 'planned'];
  const { starts } = await played({ start: 60_000, failsLater });
  expect(starts.filter((laps) => laps.length > 1).length).toBeLessThanOrEqual(2);
  expect(starts.map(([first]) => first).sort()).toEqual(KINDS.toSorted());
  expect(starts.flat().length).toBeLessThanOrEqual(KINDS.length + 2);
});

it('starts a program that does not work only once', async () => {
  expect(await played({ start: 1_000, neverWorks: true })).toMatchObject({
    starts: [[]],
    unplayed: KINDS.slice(1),
  });
});
