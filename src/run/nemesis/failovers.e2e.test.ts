/** Plays each kind of failover of Sentinel and Cluster on real servers, through to the healing. */
import assert from 'node:assert';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { FAILOVERS_BY_TOPOLOGY } from '../../faults/server-failures/catalogue.ts';
import type { Failover } from '../../faults/server-failures/failover.ts';
import { withoutContenders } from '../../faults/without-contenders.ts';
import type { FailoverId } from '../../model/failovers.ts';
import { openTogether } from '../../model/open-together.ts';
import type { Story } from '../../model/scenario.ts';
import type { Begin } from '../../model/stored/begin-line.ts';
import type { Milestone } from '../../model/stored/conductor-lines.ts';
import { clockFrom, newOrigin } from '../../model/time.ts';
import type { Address } from '../../model/topology.ts';
import { MODES, openTestRuntime } from '../../servers/cluster.fixture.ts';
import type { Cluster } from '../../servers/cluster.ts';
import { RedisConnection } from '../../servers/kinds/redis/connection.ts';
import { clientsOf } from '../../servers/kinds.ts';
import { openProxy } from '../../servers/open-proxy.ts';
import { applyRefusals } from '../../servers/refusing-forwarder.ts';
import { readComposeFile } from '../../servers/runtime/compose/file.ts';
import { planCluster } from '../../servers/runtime/compose/plan-cluster.ts';
import { composePath } from '../../servers/runtime/package-root.ts';
import { startCluster } from '../../servers/start-cluster.ts';
import { WORKLOAD } from '../../testbed/contender/stage.fixture.ts';
import { LiveHistory } from '../../testbed/live-history.ts';
import { InjectedFaults } from './injected-faults.ts';
import { Nemesis } from './nemesis.ts';
import { NemesisLog } from './nemesis-log.ts';
import { Overtime } from './overtime.ts';

const KEYS = { exact: [], patterns: ['*'], mode: 'recovery', concernsAllKeys: true } as const;

interface Case {
  readonly on: 'sentinel' | 'cluster';
  readonly id: FailoverId;
  /** The nodes that the instance writes to, once for each mention. */
  readonly uses?: readonly string[];
  readonly subscribes?: string;
  readonly replaced: readonly unknown[];
  /** The others run only at night, and in Docker all do. */
  readonly isUsual?: true;
}

const ALL_SHARDS = ['cluster-1', 'cluster-2', 'cluster-3'];
const CASES: readonly Case[] = [
  { on: 'sentinel', id: 'killed', replaced: ['redis-6'] },
  { on: 'sentinel', id: 'slow-election', replaced: ['redis-6'] },
  { on: 'sentinel', id: 'frozen', replaced: ['redis-6'] },
  { on: 'sentinel', id: 'frozen-with-sentinel', replaced: ['redis-6'], isUsual: true },
  { on: 'sentinel', id: 'sentinels-restart', replaced: ['redis-6'], isUsual: true },
  { on: 'sentinel', id: 'planned', replaced: ['redis-6'] },
  { on: 'sentinel', id: 'twice', replaced: ['redis-6', expect.stringMatching(/redis-[78]/)] },
  { on: 'cluster', id: 'killed', uses: ALL_SHARDS, replaced: ALL_SHARDS, isUsual: true },
  { on: 'cluster', id: 'slow-election', uses: ['cluster-3'], replaced: ['cluster-3'] },
  { on: 'cluster', id: 'frozen', uses: ALL_SHARDS, replaced: ALL_SHARDS },
  {
    on: 'cluster',
    id: 'planned',
    uses: ['cluster-2', 'cluster-3', 'cluster-3'],
    replaced: ['cluster-3', 'cluster-2'],
    isUsual: true,
  },
  { on: 'cluster', id: 'twice', uses: ['cluster-2'], replaced: ['cluster-2', 'cluster-5'] },
  { on: 'cluster', id: 'subscription-killed', subscribes: 'cluster-3', replaced: ['cluster-3'] },
  {
    on: 'cluster',
    id: 'subscription-killed',
    subscribes: 'cluster-5',
    replaced: [],
    isUsual: true,
  },
];

const isRefused = async ({ host, port }: Address): Promise<boolean> => {
  const socket = connect(port, host);
  return once(socket, 'connect')
    .then(
      () => false,
      ({ code }) => code === 'ECONNREFUSED',
    )
    .finally(() => socket.destroy());
};

/** Everything in which a node of a cluster announces addresses, in RESP2 and then in RESP3. */
const announcementsOf = ({ host, port }: Address): Promise<string> => {
  const questions = ['CLUSTER SLOTS', 'CLUSTER SHARDS', 'CLUSTER NODES', 'GET a', 'GET b'];
  const socket = connect(port, host);
  socket.write([...questions, 'HELLO 3', ...questions, 'QUIT', ''].join('\r\n'));
  return text(socket);
};

/** Leaves the faults unhealed. */
const play = async (
  { steps }: Failover,
  cluster: Cluster,
  { writer, clock, watch }: LiveHistory,
  signal: AbortSignal,
) => {
  const log = new NemesisLog(writer, clock, () => watch.look());
  const injectedFaults = new InjectedFaults(log);
  const milestones: Milestone[] = [];
  watch.onEvent((event) => event.type === 'milestone' && milestones.push(event));
  const nemesis = new Nemesis({
    ...withoutContenders(cluster, 'test', signal),
    story: { workload: WORKLOAD, steps } as Story,
    begin: {} as Begin,
    key: 'orders',
    clock,
    watch,
    log,
    injectedFaults,
    overtime: new Overtime({ begin: {}, isStallProved: async () => false, log, progress() {} }),
    progress() {},
    onWait() {},
    trialsOf: () => assert.fail('a failover has no trials'),
    observationsWritten: async () => {},
  });
  await nemesis.prepare();
  watch.look();
  expect(await nemesis.run(clock.now()), JSON.stringify(milestones)).toBe(true);
  return { injectedFaults, promotions: milestones.filter(({ what }) => what === 'promoted') };
};

const check = async (
  mode: (typeof MODES)[number],
  { on, id, uses = [], subscribes, replaced }: Case,
): Promise<void> => {
  const failover = FAILOVERS_BY_TOPOLOGY[on]?.[id] as Failover;
  const plan = planCluster(readComposeFile(composePath()), {
    topologies: [on],
    apart: [],
    servers: failover.servers ?? {},
  });
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  using _ = { [Symbol.dispose]: () => rmSync(folder, { recursive: true }) };
  const origin = newOrigin();
  using history = new LiveHistory({
    file: join(folder, 'history.jsonl'),
    clock: clockFrom(origin),
  });
  const signal = AbortSignal.timeout(180_000);
  await using runtime = await openTestRuntime(mode);
  await using cluster = await startCluster({ runtime, plan, keys: KEYS, signal });
  await using proxy = await openProxy(cluster, plan, {
    history: history.file,
    origin,
    contenders: ['c1'],
    keys: KEYS,
    refusesWhileDead: true,
    onRefusals: applyRefusals,
    onWrite: () => history.watch.look(),
    onFailure: assert.ifError,
  });
  const servers = {
    ...proxy.proxied('c1', cluster.serversFor('c1')),
    refusesWhileDead: true,
  } as const;
  await using instance = await openTogether(async (open, close) => ({
    addresses: await clientsOf(on)?.addresses(servers, open),
    open,
    [Symbol.asyncDispose]: close,
  }));
  const addressOf = (node: string): Address => {
    const url = new URL(
      instance.addresses?.nodes[servers.nodes.findIndex(({ name }) => name === node)] ?? '',
    );
    return { host: url.hostname, port: Number(url.port) };
  };
  const connectTo = (node: string) => instance.open(new RedisConnection(node, addressOf(node)));
  // One of these keys is on each shard, so the other two are redirected.
  for (const node of uses) {
    await Promise.allSettled([...'abc'].map((key) => connectTo(node).call('INCR', key)));
  }
  if (subscribes) await connectTo(subscribes).call('subscribe', 'jobs');

  const { injectedFaults, promotions } = await play(failover, cluster, history, signal);

  expect(promotions.map(({ replaces }) => replaces)).toEqual(replaced);
  for (const { node = '', replaces = '' } of promotions.slice(-1)) {
    expect(await cluster.takesWrite(node, 'c1')).toBe(true);
    expect(await cluster.takesWrite(replaces, 'c1')).toBe(false);
    if (on !== 'cluster') continue;
    const announcements = await announcementsOf(addressOf(node));
    expect(announcements).toMatch(/txt:.*-MOVED/s);
    expect(announcements, 'a port of the compose file').not.toMatch(/:643[4-9]\b/);
  }
  if (subscribes) expect(await runtime.state(subscribes)).toBe('exited');
  for (const { name } of servers.nodes) {
    expect(await isRefused(addressOf(name)), name).toBe((await runtime.state(name)) === 'exited');
  }
  expect(await injectedFaults.heal()).toBe(true);
  for (const { name } of servers.nodes) await connectTo(name).answered(5_000);
};

for (const mode of MODES) {
  for (const each of CASES) {
    const name = [each.id, each.subscribes ?? [], 'on', each.on, mode].flat().join(' ');
    const tags = each.isUsual && mode === 'local' ? [] : ['nightly'];
    it.concurrent(`plays ${name}`, { tags }, () => check(mode, each));
  }
}
