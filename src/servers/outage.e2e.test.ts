/** A contenders' link that is down behaves like a cable that is unplugged and plugged in again. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { expect, it } from 'vitest';
import { pause, until } from '../model/deadline.ts';
import type { Millis } from '../model/time.ts';
import { withCluster } from './cluster.fixture.ts';
import type { Cluster } from './cluster.ts';
import { redisOf } from './kinds/redis/server.ts';
import type { Direction, Link, Toxic } from './links/links.ts';

const outage = (direction: Direction): Toxic => ({ name: 'outage', type: 'outage', direction });

const on = (use: (link: Link, cluster: Cluster) => Promise<void>): Promise<void> =>
  withCluster('local', { topologies: ['independent'], apart: [] }, (cluster) =>
    use(cluster.links.find(({ to }) => to === 'redis-1') as Link, cluster),
  );

/**
 * Long enough for Toxiproxy to read the data, also on a busy machine. It does not show when it has.
 */
const SENT: Millis = 300;

/**
 * A client of Redis over the link. With a name it has sent data, without one it has only connected.
 */
const client = async ({ address }: Link, name?: string): Promise<Socket> => {
  const socket = connect(address.port, address.host).on('error', () => {});
  await once(socket, 'connect');
  if (name !== undefined) await ask(socket, `CLIENT SETNAME ${name}`);
  return socket;
};

const ask = async (socket: Socket, command: string): Promise<string> => {
  socket.write(`${command}\r\n`);
  return String((await once(socket, 'data'))[0]);
};

/** The names of all clients that are connected to Redis. */
const connected = async (cluster: Cluster): Promise<string[]> =>
  [
    ...String(await redisOf(cluster.node('redis-1')).call('CLIENT', 'LIST')).matchAll(
      / name=(\w+)/g,
    ),
  ].map(([, name = '']) => name);

const get = (cluster: Cluster, key: string): Promise<unknown> =>
  redisOf(cluster.node('redis-1')).call('GET', key);

it('delays data and the end of connections until the link is up again, and delivers both once', async () => {
  await on(async (link, cluster) => {
    const idle = await client(link, 'idle');
    const sends = await client(link, 'sends');
    const closes = await client(link, 'closes');
    const names = [await link.add(outage('upstream')), await link.add(outage('downstream'))];
    expect(await link.toxics()).toEqual(names);
    const answers = once(sends, 'data');
    sends.write('INCR sent\r\nINCR sent\r\n');
    closes.end('INCR closed\r\n');
    // Long enough for a link that is up.
    await expect(
      until(200, 'an answer', async () => (sends.bytesRead > '+OK\r\n'.length ? true : undefined)),
    ).rejects.toThrow('not within');
    expect([await get(cluster, 'sent'), await get(cluster, 'closed')]).toEqual([null, null]);
    expect(await connected(cluster)).toEqual(expect.arrayContaining(['idle', 'sends', 'closes']));

    for (const name of names) await link.remove(name);
    expect(String((await answers)[0])).toMatch(/^:1\r\n/);
    await until(
      5_000,
      'the end of the connection',
      async () => !(await connected(cluster)).includes('closes') || undefined,
    );
    expect([await get(cluster, 'sent'), await get(cluster, 'closed')]).toEqual(['2', '1']);
    expect(await ask(idle, 'PING')).toBe('+PONG\r\n');
    for (const socket of [idle, sends]) socket.destroy();
  });
});

it.each(['upstream', 'downstream'] as const)(
  'blocks new connections, whose queries do not arrive later: %s',
  async (way) => {
    await on(async (link, cluster) => {
      const name = await link.add(outage(way));
      const gone = await client(link);
      const waits = await client(link);
      gone.end('INCR ghost\r\n');
      waits.write('INCR ghost\r\n');
      const closed = once(waits.resume(), 'close');
      await pause(SENT);
      await link.remove(name);
      await closed;
      const next = await client(link, 'next');
      expect([await ask(next, 'PING'), await get(cluster, 'ghost')]).toEqual(['+PONG\r\n', null]);
      next.destroy();
    });
  },
);

it('stays down until the last of several faults is healed, and delivers nothing in between', async () => {
  await on(async (link, cluster) => {
    const socket = await client(link, 'sends');
    const first = await link.add(outage('upstream'));
    const second = await link.add(outage('upstream'));
    socket.write('INCR sent\r\n');
    await link.remove(first);
    // Adding and removing another toxic must not deliver the data either.
    await link.remove(
      await link.add({
        name: 'slow',
        type: 'slow_close',
        direction: 'upstream',
        attributes: { delay: 50 },
      }),
    );
    expect(await link.toxics()).toEqual([second]);
    expect(await get(cluster, 'sent')).toBeNull();
    const answer = once(socket, 'data');
    await link.remove(second);
    expect([String((await answer)[0]), await link.toxics()]).toEqual([':1\r\n', []]);
    socket.destroy();
  });
});

it('switches its toxics while a receiver takes no more data', async () => {
  await on(async (link, cluster) => {
    const slow = await link.add({
      name: 'slow',
      type: 'latency',
      direction: 'downstream',
      attributes: { latency: 1, jitter: 0 },
    });
    // More than the sockets hold.
    await redisOf(cluster.node('redis-1')).call(
      'SETRANGE',
      'large',
      String(16 * 1_024 * 1_024),
      'x',
    );
    const socket = await client(link, 'paused');
    socket.pause().write('GET large\r\n');
    await pause(SENT);
    await link.remove(await link.add(outage('downstream')));
    await link.remove(slow);
    expect(await link.toxics()).toEqual([]);
    socket.destroy();
  });
});
