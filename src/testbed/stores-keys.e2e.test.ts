import { expect, it, vi } from 'vitest';
import type { TopologyKind } from '../model/topology.ts';
import { withCluster } from '../servers/cluster.fixture.ts';
import { connectToRedis } from '../servers/kinds/redis/client.fixture.ts';
import type { Runtime } from '../servers/runtime/runtime.ts';
import { StoreError, Stores } from './stores.ts';

const PATIENCE = { timeout: 30_000 };

interface Bed {
  readonly stores: Stores;
  readonly runtime: Runtime;
  readonly primaries: [Client, ...Client[]];
  readonly replicas: Client[];
}

type Client = ReturnType<typeof connectToRedis> & { readonly node: string };

const withRedis = (on: TopologyKind, use: (bed: Bed) => Promise<void>) =>
  withCluster('local', { topologies: [on], apart: [] }, async (cluster) => {
    const servers = cluster.serversFor('c1');
    const clients = servers.nodes.map(({ name, address }) =>
      Object.assign(connectToRedis(address), { node: name }),
    );
    const replicas = clients.filter(({ node }) => cluster.node(node).role.endsWith('replica'));
    const primaries = clients.filter((client) => !replicas.includes(client)) as Bed['primaries'];
    await using stores = new Stores({ servers, variables: {} }, on);
    await use({ stores, runtime: cluster.runtime, primaries, replicas });
  });

it('gives each type of key as text, and writes nothing', () =>
  withRedis('single', async ({ stores, primaries: [redis] }) => {
    const readChanges = await stores.watchKeys();
    const bytes = Buffer.from([0xff, 0]);
    await redis.mset('grün:1', 'tea', 'empty', '', bytes, bytes);
    await redis.hset('hash', 'b', '1', '__proto__', '2', bytes, '3');
    await redis.rpush('list', 'b', 'a');
    await redis.sadd('set', 'b', 'c', 'a');
    await redis.zadd('zset', 0.1, 'b', 'inf', 'a');
    await redis.pfadd('visitors', 'a');
    await redis.select(3);
    await redis.xadd('stream', '*', 'b', '1', 'a', '2');
    const writes = async () => /changes_since_last_save:\d+/.exec(await redis.info())?.[0];
    const writesBefore = await writes();

    const changes = await readChanges();

    expect(Object.fromEntries(changes.map(({ key, after }) => [key, after?.value]))).toEqual({
      'grün:1': 'tea',
      empty: '',
      '0xff00': '0xff00',
      hash: '{"0xff00":"3","__proto__":"2","b":"1"}',
      list: '["b","a"]',
      set: '["a","b","c"]',
      zset: '{"a":"inf","b":0.1}',
      visitors: expect.stringMatching(/^hyperloglog:/),
      stream: '[{"a":"2","b":"1"}]',
    });
    expect(await writes()).toBe(writesBefore);
  }));

it('reads more keys than fit into one pipeline', () =>
  withRedis('single', async ({ stores, primaries: [redis] }) => {
    const readChanges = await stores.watchKeys();
    await redis.eval("for n = 1, 2500 do redis.call('set', n, 1) end", 0);
    expect(await readChanges()).toHaveLength(2500);
  }));

it('restores a key that has only gained or lost its expiry', () =>
  withRedis('single', async ({ stores, primaries: [redis] }) => {
    await redis.multi().set('gains', 1).setex('loses', 900, 1).exec();
    const saved = await stores.save();
    await redis.multi().expire('gains', 900).persist('loses').exec();
    await stores.restore(saved);
    expect(await redis.ttl('gains')).toBe(-1);
    expect(await redis.ttl('loses')).toBeGreaterThan(0);
  }));

it('lists a gained or lost expiry, but not another time to live', () =>
  withRedis('single', async ({ stores, primaries: [redis] }) => {
    await redis
      .multi()
      .mset('gains', 1, 'goes', 1)
      .setex('loses', 900, 1)
      .setex('ticks', 900, 1)
      .exec();
    const readChanges = await stores.watchKeys();
    await redis
      .multi()
      .expire('gains', 900)
      .del('goes')
      .persist('loses')
      .expire('ticks', 500)
      .exec();
    const expiring = { value: '1', ttl: expect.closeTo(900_000, -5) };
    expect(await readChanges()).toStrictEqual([
      { key: 'gains', before: { value: '1' }, after: expiring },
      { key: 'goes', before: { value: '1' } },
      { key: 'loses', before: expiring, after: { value: '1' } },
    ]);
  }));

it('takes another encoding for the same value', () =>
  withRedis('single', async ({ stores, primaries: [redis] }) => {
    const numbers = Array.from({ length: 100 }, (_, index) => index);
    await redis.hset('hash', ...numbers);
    await redis.sadd('set', ...numbers);
    await redis.zadd('zset', ...numbers);
    await redis.pfadd('visitors', ...numbers);
    const readChanges = await stores.watchKeys();
    const long = 'x'.repeat(500);
    await redis.multi().hset('hash', long, 1).sadd('set', long).zadd('zset', 1, long).exec();
    await redis.multi().hdel('hash', long).srem('set', long).zrem('zset', long).exec();
    await redis.pfcount('visitors');
    await redis.call('PFDEBUG', 'TODENSE', 'visitors');
    expect(await readChanges()).toEqual([]);
    await redis.pfadd('visitors', 'new');
    expect(await readChanges()).toMatchObject([{ key: 'visitors' }]);
  }));

it('lists a key of Redlock once, for as long as any server answers', () =>
  withRedis('independent', async ({ stores, runtime, primaries }) => {
    const [dead, frozen, ...rest] = primaries as [Client, Client, ...Client[]];
    await dead.set('only-here', 1);
    const readChanges = await stores.watchKeys();
    await Promise.all(primaries.map((redis) => redis.set('lock', 'c1')));
    await runtime.kill(dead.node);
    await runtime.pause(frozen.node, 'stop');
    expect(await readChanges()).toEqual([{ key: 'lock', after: { value: 'c1' } }]);
    await Promise.all([frozen, ...rest].map(({ node }) => runtime.kill(node)));
    await expect(readChanges()).rejects.toThrow(StoreError);
  }));

it('fails if one of several servers refuses, or has too many keys', () =>
  withRedis('independent', async ({ stores, primaries: [redis] }) => {
    await redis.set('stock', 1);
    await redis.call('ACL', 'SETUSER', 'default', '-keys');
    await expect(stores.watchKeys()).rejects.toThrow('NOPERM');
    await redis.eval("for n = 1, 200000 do redis.call('set', n, 1) end", 0);
    await expect(stores.watchKeys()).rejects.toThrow('over 200,000 keys');
  }));

it('follows a failover, whether or not the old primary still answers', () =>
  withRedis('sentinel', async ({ stores, runtime, primaries: [primary], replicas }) => {
    const replica = replicas[0] as Client;
    await primary.mset('stays', 1, 'goes', 1);
    await vi.waitFor(async () => expect(await replica.get('goes')).toBe('1'), PATIENCE);
    const readChanges = await stores.watchKeys();
    await replica.replicaof('NO', 'ONE');
    await replica.del('goes');
    const changes = [{ key: 'goes', before: { value: '1' } }];
    expect(await readChanges()).toEqual(changes);
    await Promise.all([primary, ...replicas.slice(1)].map(({ node }) => runtime.kill(node)));
    expect(await readChanges()).toEqual(changes);
  }));

it('reads every shard of a cluster', () =>
  withRedis('cluster', async ({ stores, runtime, primaries }) => {
    const keys = [...'abcdefgh', '{lock}'];
    const readChanges = await stores.watchKeys();
    // Only the shard that has a key's slot accepts it.
    await Promise.allSettled(primaries.flatMap((redis) => keys.map((key) => redis.set(key, 1))));
    expect(await readChanges()).toEqual(keys.map((key) => ({ key, after: { value: '1' } })));
    const readLaterChanges = await stores.watchKeys();
    await runtime.kill((primaries.at(-1) as Client).node);
    expect(await readLaterChanges()).toEqual([]);
  }));
