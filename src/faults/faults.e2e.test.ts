/**
 * Each fault on real servers: proved when it landed, not proved when it was made not to, and
 * healed.
 */
// @module-tag long
// @module-tag nightly
// @sample in docker mode > each is proved
// @sample local mode > isolate-primary
// @sample cut: not proved
// @sample local mode > each is proved where it landed, not proved where it was made not to, and healed: on one node
// @sample local mode > kill: not proved where something starts
// @sample local mode > cut-replication: not proved where a replica goes
// @sample local mode > cut-sentinels: they hear nothing

import { once } from 'node:events';
import { connect } from 'node:net';
import { describe, expect, it } from 'vitest';
import { until } from '../model/deadline.ts';
import { UsageError } from '../model/errors.ts';
import { FixedClockError } from '../model/fixed-clock.ts';
import type { FaultSpec } from '../model/scenario.ts';
import { MODES, withCluster } from '../servers/cluster.fixture.ts';
import type { Cluster } from '../servers/cluster.ts';
import { RedisConnection } from '../servers/kinds/redis/connection.ts';
import { redisOf } from '../servers/kinds/redis/server.ts';
import type { Direction, Toxic } from '../servers/links/links.ts';
import type { ProcessControl } from '../servers/runtime/preload.ts';
import type { Runtime } from '../servers/runtime/runtime.ts';
import { checkFault } from './catalogue.ts';
import { expectProof } from './expect-proof.fixture.ts';
import type { AimedFault } from './fault.ts';
import { faultContextOn } from './fault-context.fixture.ts';

/** Nothing passes that way, and every connection stands. */
const hole = (name: string, direction: Direction): Toxic => ({
  name,
  type: 'timeout',
  direction,
  attributes: { timeout: 0 },
});

const aim = (cluster: Cluster, spec: FaultSpec): Promise<AimedFault> =>
  checkFault(spec).aim(faultContextOn(cluster, ['redis-4']));

/** A client of redis-1, through the contenders' link. */
const through = ({ links }: Cluster, name: string): RedisConnection =>
  new RedisConnection(
    name,
    links.find(({ to }) => to === 'redis-1')?.address ?? { host: '', port: 0 },
  );

type Sabotage = (cluster: Cluster) => Promise<unknown>;

/** Keeps a fault from landing, by removing its toxics. */
const removeToxics: Sabotage = async ({ links }) => {
  for (const link of links) {
    for (const name of await link.toxics()) await link.remove(name);
  }
};
const enableLinks: Sabotage = ({ links }) => Promise.all(links.map((link) => link.enable()));
const turnBack =
  (control: ProcessControl): Sabotage =>
  ({ runtime }) =>
    runtime.setProcessControl('redis-3', control, 0);

/** An fdatasync may have begun in between: it is as slow as it was to be. */
const turnBackDisk: Sabotage = async (cluster) => {
  await turnBack('fdatasync')(cluster);
  const { persistence } = cluster.node('redis-3').server;
  await until(10_000, 'the last slow fdatasync', async () =>
    (await persistence?.isSyncing()) ? undefined : true,
  );
};

/** Every fault of links and nodes that acts on redis-3, and what makes it not land. */
const ON_REDIS_3: readonly (readonly [FaultSpec, Sabotage])[] = [
  [{ kind: 'cut', direction: 'upstream' }, removeToxics],
  [{ kind: 'cut', direction: 'downstream' }, removeToxics],
  [{ kind: 'cut', direction: 'both' }, removeToxics],
  [{ kind: 'latency', latency: 60 }, removeToxics],
  [{ kind: 'latency', latency: 60, direction: 'both' }, removeToxics],
  [{ kind: 'latency', latency: 80, jitter: 40, direction: 'upstream' }, removeToxics],
  [{ kind: 'hold-replies' }, removeToxics],
  [{ kind: 'bandwidth', rate: 20 }, removeToxics],
  [{ kind: 'slow-close', delay: 300 }, removeToxics],
  [{ kind: 'reset' }, removeToxics],
  [{ kind: 'refuse' }, enableLinks],
  [{ kind: 'isolate' }, removeToxics],
  [{ kind: 'kill', how: 'stop' }, ({ runtime }) => runtime.start('redis-3')],
  [{ kind: 'pause' }, ({ runtime }) => runtime.resume('redis-3', 'stop')],
  [{ kind: 'pause', how: 'freeze' }, ({ runtime }) => runtime.resume('redis-3', 'freeze')],
  [{ kind: 'throttle', share: 0.1 }, ({ runtime }) => runtime.throttle('redis-3', 1)],
  [{ kind: 'step-clock', by: 60_000 }, turnBack('clock')],
  [{ kind: 'step-clock', by: -3_000 }, turnBack('clock')],
  [{ kind: 'slow-disk', delay: 700 }, turnBackDisk],
];

const inWords = ({ kind, nodes: _, ...parameters }: FaultSpec): string =>
  [kind, ...Object.values(parameters)].join(' ');

const clusterIn =
  (mode: Runtime['mode']) =>
  (topology: 'independent' | 'sentinel', use: (cluster: Cluster) => Promise<void>): Promise<void> =>
    withCluster(mode, { topologies: [topology], apart: [] }, use);

describe.each(MODES)('faults in %s mode', (mode) => {
  const on = clusterIn(mode);

  it('each is proved where it landed, not proved where it was made not to, and healed: on one node', async () => {
    const servers = { redis: { appendonly: 'yes', appendfsync: 'everysec' } };
    await withCluster(
      mode,
      { topologies: ['independent'], apart: [], servers, processControls: true },
      async (cluster) => {
        for (const [given, sabotage] of ON_REDIS_3) {
          const spec = { ...given, nodes: 'redis-3' };
          const what = inWords(spec);
          for (const landed of [true, false]) {
            const fault = await aim(cluster, spec);
            await fault.inject();
            if (!landed) await sabotage(cluster);
            // A clock that has stayed where it was ends the run, as one that cannot be moved.
            const { proved } = await fault.prove().catch((error: unknown) => {
              if (error instanceof FixedClockError) return { proved: false };
              throw error;
            });
            expect([what, proved]).toEqual([what, landed]);
            // What the sabotage has undone cannot be undone again.
            await fault.heal().catch((error: unknown) => {
              if (landed) throw error;
            });
            expect([what, (await fault.proveHealed()).proved]).toEqual([
              what,
              landed || spec.kind !== 'kill',
            ]);
          }
        }
      },
    );
  });

  it('kill: proved, healed, and the node comes back empty', async () => {
    await on('independent', async (cluster) => {
      await redisOf(cluster.node('redis-2')).call('SET', 'key', 'value');
      const fault = await aim(cluster, { kind: 'kill', nodes: 'redis-2' });
      await fault.inject();
      expectProof(await fault.prove());
      await fault.heal();
      const proof = await fault.proveHealed();
      expectProof(proof);
      expect(proof.detail).toContain('another process, 0 keys');
    });
  });

  it('kill: not proved where something starts the node again', async () => {
    await on('independent', async (cluster) => {
      const fault = await aim(cluster, { kind: 'kill', nodes: 'redis-2' });
      await fault.inject();
      await cluster.runtime.start('redis-2');
      await cluster.node('redis-2').server.answered(60_000);
      expectProof(await fault.prove(), false);
    });
  });

  it('hold-replies: healed where both the node and the contender have gone while answers were held', async () => {
    await on('independent', async (cluster) => {
      const fault = await aim(cluster, { kind: 'hold-replies', nodes: 'redis-1' });
      const { host = '', port = 0 } =
        cluster.links.find(({ to }) => to === 'redis-1')?.address ?? {};
      const contender = connect(port, host).on('error', () => {});
      await once(contender, 'connect');
      await fault.inject();
      for (let answer = 0; answer < 60; answer += 1) {
        contender.write(`RPUSH arrived ${answer}\r\n`);
        await redisOf(cluster.node('redis-1')).call('BLPOP', 'arrived', '5');
      }
      const killed = await aim(cluster, { kind: 'kill', nodes: 'redis-1' });
      await killed.inject();
      contender.destroy();
      await once(contender, 'close');
      await fault.heal();
      await killed.heal();
      expect([await killed.proveHealed(), await fault.proveHealed()]).toMatchObject([
        { proved: true },
        { proved: true },
      ]);
    });
  });

  it('cut-replication: proved by a marker, and healed', async () => {
    await on('sentinel', async (cluster) => {
      const fault = await aim(cluster, { kind: 'cut-replication' });
      await fault.inject();
      expectProof(await fault.prove());
      await fault.heal();
      expectProof(await fault.proveHealed());
    });
  });

  it('cut-replication: not proved where a replica goes around the proxy', async () => {
    await on('sentinel', async (cluster) => {
      const host = mode === 'local' ? cluster.runtime.address('nodes', 16406).host : '127.0.0.1';
      const replica = cluster.node('redis-7');
      await redisOf(replica).call('REPLICAOF', host, '16406');
      const fault = await aim(cluster, { kind: 'cut-replication' });
      await fault.inject();
      const proof = await fault.prove();
      expectProof(proof, false);
      await fault.heal();
    });
  });

  it('isolate-primary: nobody but clients hears of it; not proved where the links are whole', async () => {
    await on('sentinel', async (cluster) => {
      const fault = await aim(cluster, { kind: 'isolate-primary' });
      await fault.inject();
      expectProof(await fault.prove());
      // Another one takes its place and writes more than it has. On a busy machine that is so
      // before the cut is proved.
      const next = await until(30_000, 'another primary', async () => {
        const name = await cluster.succession?.primary();
        return name === 'redis-6' ? undefined : name;
      });
      await redisOf(cluster.node(next)).call('SET', 'more', 'x'.repeat(1_000));
      expectProof(await fault.prove());
      await fault.heal();
      expectProof(await fault.proveHealed());
    });
    await on('sentinel', async (cluster) => {
      const fault = await aim(cluster, { kind: 'isolate-primary' });
      await fault.inject();
      await removeToxics(cluster);
      expectProof(await fault.prove(), false);
    });
  });

  it('cut-sentinels: they hear nothing of a primary that is well and replicates; not proved where the links are whole', async () => {
    await on('sentinel', async (cluster) => {
      const replica = cluster.node('redis-7');
      for (const landed of [false, true]) {
        const fault = await aim(cluster, { kind: 'cut-sentinels', nodes: 'redis-6' });
        expect(fault).toMatchObject({ targets: ['sentinels>redis-6'], nodes: ['redis-6'] });
        await fault.inject();
        if (!landed) await removeToxics(cluster);
        // Before they have replaced it.
        await redisOf(cluster.node('redis-6')).call('SET', 'replicated', String(landed));
        await until(
          60_000,
          'replication',
          async () =>
            (await redisOf(replica).call('GET', 'replicated')) === String(landed) || undefined,
        );
        expectProof(await fault.prove(), landed);
        if (!landed) continue;
        await fault.heal();
        expectProof(await fault.proveHealed());
      }
    });
  });

  it('planned-failover: proved by the new primary, and not where every sentinel stands still', async () => {
    await on('sentinel', async (cluster) => {
      const fault = await aim(cluster, { kind: 'planned-failover' });
      await fault.inject();
      expectProof(await fault.prove());
    });
    await on('sentinel', async (cluster) => {
      const fault = await aim(cluster, { kind: 'planned-failover' });
      const sentinels = ['sentinel-1', 'sentinel-2', 'sentinel-3'];
      await Promise.all(sentinels.map((name) => cluster.runtime.pause(name, 'stop')));
      await fault.inject().catch(() => {});
      expectProof(await fault.prove(), false);
      await Promise.all(sentinels.map((name) => cluster.runtime.resume(name, 'stop')));
    });
  });

  it('isolate: a replica in a pod of its own is cut off from its primary too', async () => {
    await withCluster(mode, { topologies: ['sentinel'], apart: ['redis-7'] }, async (cluster) => {
      const fault = await aim(cluster, { kind: 'isolate', nodes: 'redis-7' });
      expect(fault.targets).toEqual(
        expect.arrayContaining(['contenders>redis-7', 'sentinels>redis-7', 'redis-7>redis-6']),
      );
      await fault.inject();
      expectProof(await fault.prove());
      await fault.heal();
      expectProof(await fault.proveHealed());
    });
  });

  it('C03: every connection on which data moved is reset once, idle ones are counted, and no toxic is left', async () => {
    await on('independent', async (cluster) => {
      await using idle = through(cluster, 'an idle client');
      await using busy = through(cluster, 'a busy client');
      await Promise.all([idle.answered(60_000), busy.answered(60_000)]);
      const idleBefore = idle.connection;
      const busyBefore = busy.connection;
      const fault = await aim(cluster, { kind: 'reset', nodes: 'redis-1' });
      await fault.inject();
      expect(await busy.answers(200)).toBe(false);
      expectProof(await fault.prove());
      await fault.heal();
      const { detail } = await fault.proveHealed();
      expect(detail).toContain('1 connection of 3 to redis-1 lay idle and was not reset');
      expect((await Promise.all(cluster.links.map((link) => link.toxics()))).flat()).toEqual([]);
      await busy.answered(60_000);
      expect([idle.connection === idleBefore, busy.connection === busyBefore]).toEqual([
        true,
        false,
      ]);
    });
  });
});

/** Toxiproxy and targets are the same wherever servers run. */
describe('faults of links, and targets', () => {
  const on = clusterIn('local');

  it('kill: takes a node that granted the holder, and the next of them once that is dead', async () => {
    await on('independent', async (cluster) => {
      const fault = await aim(cluster, { kind: 'kill', nodes: 'a vote' });
      expect(fault.targets).toEqual(['redis-4']);
      await fault.inject();
      await expect(aim(cluster, { kind: 'kill', nodes: 'a vote' })).rejects.toThrow(
        /no running node/,
      );
    });
  });

  it.each(['upstream', 'downstream', 'both'] as const)(
    'cut %s: proved by what the probe did, and healed',
    async (direction) => {
      await on('independent', async (cluster) => {
        const fault = await aim(cluster, { kind: 'cut', nodes: 'redis-3', direction });
        await fault.inject();
        const proof = await fault.prove();
        expectProof(proof);
        expect(proof.detail).toContain(
          direction === 'downstream' ? 'its command arrived' : 'did not arrive',
        );
        await fault.heal();
        expectProof(await fault.proveHealed());
      });
    },
  );

  it('cut: not proved where the link was not cut, or in the other direction', async () => {
    await on('independent', async (cluster) => {
      const untouched = await aim(cluster, { kind: 'cut', nodes: 'redis-3', direction: 'both' });
      expectProof(await untouched.prove(), false);
      const link = cluster.links.find(({ to }) => to === 'redis-3');
      await link?.add(hole('other-way', 'downstream'));
      expectProof(await untouched.prove(), false);
      await link?.remove('other-way');
      await untouched.proveHealed(); // closes its probe
    });
  });

  it('isolate: what shares its own links with others is refused, for they would stay whole', async () => {
    await on('sentinel', async (cluster) => {
      for (const nodes of ['a replica', 'sentinel-1']) {
        await expect(aim(cluster, { kind: 'isolate', nodes })).rejects.toThrow(
          /shares its own links with others/,
        );
      }
    });
  });

  it('C02: upstream the key appears when the link is up again, downstream at once, and a closed link fails at once', async () => {
    await on('independent', async (cluster) => {
      const redis = redisOf(cluster.node('redis-1'));
      for (const [spec, meanwhile, afterwards, failure] of [
        [{ kind: 'cut', direction: 'upstream' }, null, 'c1', /no answer within/],
        [{ kind: 'cut', direction: 'downstream' }, 'c1', 'c1', /no answer within/],
        [{ kind: 'refuse' }, null, null, /^a client SET: (?!no answer)/],
      ] as const) {
        await using client = through(cluster, 'a client');
        await client.answered(60_000);
        const fault = await aim(cluster, { ...spec, nodes: 'redis-1' });
        await fault.inject();
        await expect(client.call('SET', 'key', 'c1', 'PX', 10_000, 'NX')).rejects.toThrow(failure);
        expect([spec, await redis.call('GET', 'key')]).toEqual([spec, meanwhile]);
        await fault.heal();
        await fault.proveHealed();
        expect([spec, await redis.call('GET', 'key')]).toEqual([spec, afterwards]);
        await redis.call('DEL', 'key');
      }
    });
  });

  it('C01: toxics are added and removed under traffic 300 times, and a control that does not answer is named within its limit', async () => {
    await on('independent', async (cluster) => {
      const link = cluster.links.find(({ to }) => to === 'redis-1');
      const clients = Array.from({ length: 50 }, (_, index) => through(cluster, `client ${index}`));
      await Promise.all(clients.map((client) => client.answered(60_000)));
      let isOver = false;
      const hammering = clients.map(async (client) => {
        while (!isOver) await client.answers();
      });
      for (let turn = 0; turn < 300; turn += 1) {
        await link?.add({
          name: 'slow',
          type: 'latency',
          direction: 'downstream',
          attributes: { latency: 1, jitter: 0 },
        });
        await link?.remove('slow');
      }
      isOver = true;
      await Promise.all(hammering);
      expect(await link?.toxics()).toEqual([]);
      await Promise.all(clients.map((client) => client[Symbol.asyncDispose]()));

      await cluster.runtime.pause('toxiproxy-nodes', 'stop');
      const named = /toxiproxy, adding timeout to contenders>redis-1: no answer within 5000 ms/;
      await expect(link?.add(hole('late', 'upstream'))).rejects.toThrow(named);
      await cluster.runtime.resume('toxiproxy-nodes', 'stop');
    });
  });

  it('C04: what was left on the links of one run is not on those of another beside it', async () => {
    await on('independent', async (left) => {
      await left.links[0]?.add(hole('left', 'downstream'));
      await on('independent', async (other) => {
        expect((await Promise.all(other.links.map((link) => link.toxics()))).flat()).toEqual([]);
      });
    });
  });

  it('refuses a target that the topology does not have, and parameters that it does not know', async () => {
    await on('independent', async (cluster) => {
      await expect(aim(cluster, { kind: 'kill', nodes: 'redis-9' })).rejects.toThrow(UsageError);
      expect(() => checkFault({ kind: 'kill', nodes: 'redis-1', when: 'now' })).toThrow(
        /fault kill/,
      );
      // @ts-expect-error a file may name any kind
      expect(() => checkFault({ kind: 'kil' })).toThrow(/unknown fault: kil/);
    });
  });
});
