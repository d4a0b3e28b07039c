import { expect, it } from 'vitest';
import { withCluster } from '../../cluster.fixture.ts';
import type { RedisServer } from './server.ts';

it('tells its process although the connection is closed during the query, as Sentinel does', () =>
  withCluster('local', { topologies: ['single'], apart: [] }, async (cluster) => {
    const server = cluster.node('redis-1').server as RedisServer;
    const { id } = await server.process();
    const [closed, after] = await Promise.all([
      server.call('CLIENT', 'KILL', 'TYPE', 'normal', 'SKIPME', 'no'),
      server.process(),
    ]);
    expect(closed).toBeGreaterThan(0);
    expect(after.id).toBe(id);
  }));

it('finds a key in any database', () =>
  withCluster('local', { topologies: ['single'], apart: [] }, async (cluster) => {
    const server = cluster.node('redis-1').server as RedisServer;
    await server.call(
      'EVAL',
      "redis.call('SELECT', 3) redis.call('SET', 'orders', 'c1') redis.call('HSET', 'jobs', 'c2', 1)",
      0,
    );
    expect((await server.keys()).toSorted()).toEqual(['jobs', 'orders']);
    expect(
      await Promise.all(['orders', 'jobs', 'other'].map((key) => server.observe(key))),
    ).toEqual([{ value: 'c1', pttl: -1 }, { value: 'c2 1', pttl: -1 }, null]);
    expect(Object.fromEntries(await server.lockEntries())).toEqual({
      orders: 'c1',
      'jobs c2': '1',
    });
    expect((await server.process()).keys).toBe(2);
  }));
