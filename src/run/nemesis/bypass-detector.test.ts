import { afterEach, beforeEach, expect, it } from 'vitest';
import type { BypassError } from '../../model/errors.ts';
import type { Cluster } from '../../servers/cluster.ts';
import { BypassDetector } from './bypass-detector.ts';
import { Play } from './play.fixture.ts';

const link = (from: string, to: string) => ({
  name: `${from}>${to}`,
  from,
  to,
  ofContenders: from !== 'replicas',
});

const CLUSTER = {
  links: [
    link('contenders', 'redis-1'),
    link('c1', 'redis-1'),
    link('c1', 'redis-2'),
    link('replicas', 'redis-1'),
  ],
  directAddresses: (node: string) => [node.replace('redis-', '127.0.0.1:')],
} as unknown as Cluster;

const LOOKS = 600;

let play: Play;
let connected: Readonly<Record<string, readonly string[]>>;
let looks: number;
let bypasses: BypassError[];
let pastLinks: BypassDetector;

const onBypass = (error: BypassError): void => void bypasses.push(error);

beforeEach(() => {
  play = new Play({ contenders: 1 });
  connected = {};
  looks = 0;
  bypasses = [];
  const connections = async () => {
    looks += 1;
    return new Map(
      Object.entries(connected).map(([name, addresses]) => [name, new Set(addresses)]),
    );
  };
  const { injectedFaults, log } = play;
  pastLinks = new BypassDetector({ cluster: CLUSTER, connections, injectedFaults, log, onBypass });
});
afterEach(async () => {
  pastLinks[Symbol.dispose]();
  await play[Symbol.asyncDispose]();
});

const cut = (...targets: readonly string[]): void => {
  const proof = async () => ({ proved: true, detail: 'seen' });
  const fault = {
    targets,
    nodes: [],
    words: 'cut',
    inject: async () => {},
    prove: proof,
    heal: async () => {},
    proveHealed: proof,
  };
  play.injectedFaults.push({ step: 'cut', kind: 'cut', fault });
};

const unproved = (): string[] =>
  play.stage.history.flatMap((event) =>
    event.type === 'fault' && event.phase === 'unproved' ? [event.detail] : [],
  );

it('names a contender that reaches a server past its cut link, once', async () => {
  cut('c1>redis-1', 'c1>redis-2');
  await play.stage.wait(LOOKS);
  expect(unproved()).toEqual([]);
  connected = { c1: ['127.0.0.1:2', '127.0.0.1:99'] };
  await play.stage.wait(2 * LOOKS);
  expect(unproved()).toEqual([expect.stringMatching(/^c1 is connected to redis-2 past its link,/)]);
  expect(bypasses.map(({ message, exitCode }) => [message, exitCode])).toEqual([
    [unproved()[0], 64],
  ]);
});

it.each([
  ['another contender', ['c1>redis-1'], { c2: ['127.0.0.1:1'] }],
  ['another server', ['c1>redis-1'], { c1: ['127.0.0.1:2'] }],
  ['a link between servers', ['replicas>redis-1'], { c1: ['127.0.0.1:1'] }],
  ['no link', ['redis-1'], { c1: ['127.0.0.1:1'] }],
])('says nothing where the fault is about %s', async (_, targets, connections) => {
  cut(...targets);
  connected = connections;
  await play.stage.wait(LOOKS);
  expect(unproved()).toEqual([]);
});

it('goes on looking when the detector of another run has ended', async () => {
  const { injectedFaults, log } = play;
  new BypassDetector({
    cluster: CLUSTER,
    connections: async () => undefined,
    injectedFaults,
    log,
    onBypass,
  })[Symbol.dispose]();
  cut('c1>redis-1');
  connected = { c1: ['127.0.0.1:1'] };
  await play.stage.wait(LOOKS);
  expect(unproved()).toHaveLength(1);
});

it('looks only while a fault of a link is in force', async () => {
  connected = { c2: ['127.0.0.1:1'] };
  await play.stage.wait(LOOKS);
  expect(looks).toBe(0);
  cut('contenders>redis-1');
  await play.injectedFaults.heal();
  await play.stage.wait(LOOKS);
  expect([looks, unproved()]).toEqual([0, []]);
});

it('looks less often at a long fault, and still finds a late bypass', async () => {
  cut('c1>redis-1');
  await play.stage.wait(20_000);
  looks = 0;
  await play.stage.wait(20_000);
  expect(looks).toBe(10);
  connected = { c1: ['127.0.0.1:1'] };
  await play.stage.wait(2_000);
  expect(unproved()).toHaveLength(1);
});
