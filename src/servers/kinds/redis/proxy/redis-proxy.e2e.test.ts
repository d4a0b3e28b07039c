/**
 * The proxy between real clients and a real Redis: what it records, its traps, and the faults of
 * the link behind it.
 */
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it, vi } from 'vitest';
import { Tail } from '../../../../history/tail.ts';
import type { HistoryEvent } from '../../../../model/event.ts';
import { newOrigin } from '../../../../model/time.ts';
import type { Address } from '../../../../model/topology.ts';
import type { TrapSpec } from '../../../../model/trap.ts';
import { openTestRuntime } from '../../../cluster.fixture.ts';
import type { Cluster } from '../../../cluster.ts';
import type { Link } from '../../../links/links.ts';
import type { QueryProxy } from '../../../links/proxy/proxy.ts';
import { openProxy } from '../../../open-proxy.ts';
import { withProxiedData } from '../../../proxied-data.fixture.ts';
import { readComposeFile } from '../../../runtime/compose/file.ts';
import { planCluster } from '../../../runtime/compose/plan-cluster.ts';
import { composePath } from '../../../runtime/package-root.ts';
import type { Runtime } from '../../../runtime/runtime.ts';
import { startCluster } from '../../../start-cluster.ts';
import { redisOf } from '../server.ts';
import { encodeCommand, RespReader } from './resp-reader.ts';

const plan = planCluster(readComposeFile(composePath()), {
  topologies: ['single'],
  apart: [],
  outages: true,
});
const TRAP: TrapSpec = {
  contender: 'c1',
  topics: ['lock'],
  count: 1,
  holds: 'request',
  scope: 'connection',
};
let [runtime, cluster, proxy, tail] = [] as unknown as [Runtime, Cluster, QueryProxy, Tail];
let lines: HistoryEvent[] = [];

beforeAll(async () => {
  runtime = await openTestRuntime('local');
  cluster = await startCluster({ runtime, plan, signal: AbortSignal.timeout(60_000) });
});

afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  await runtime[Symbol.asyncDispose]();
});

const admin = (command: string, ...words: string[]): Promise<unknown> =>
  redisOf(cluster.node('redis-1')).call(command, ...words);
const link = (): Link => cluster.links.find(({ to }) => to === 'redis-1') as Link;
const addressOf = (name: string): Address =>
  proxy.proxied(name, cluster.serversFor(name)).nodes[0]?.address as Address;
const eventually = <T>(check: () => T) => vi.waitFor(check, { timeout: 10_000, interval: 10 });

beforeEach(async () => {
  await admin('FLUSHALL');
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  const history = join(folder, 'history.jsonl');
  writeFileSync(history, '');
  [tail, lines] = [new Tail(history), []];
  const events = {
    onWrite: () => {},
    onFailure: (error: Error) => expect.unreachable(error.message),
  };
  proxy = await openProxy(cluster, plan, {
    ...events,
    history,
    origin: newOrigin(),
    contenders: ['c1', 'c2'],
    keys: { exact: ['orders'] },
  });
  return async () => {
    expect(await proxy.close()).toBe(written().length);
    tail[Symbol.dispose]();
    rmSync(folder, { recursive: true });
  };
});

const written = (): readonly HistoryEvent[] => {
  lines.push(...tail.read());
  return lines;
};

/** Each with the shape of its query. A time to live is rounded to seconds. */
const changes = (): string[] =>
  written().flatMap((line) => {
    if (line.type !== 'change') return line.type === 'watch' ? [`watch ${line.state}`] : [];
    const query = lines.find((other) => other.type === 'request' && other.id === line.request);
    const shape =
      query?.type === 'request' ? query.shape.replace(/^script .*/, 'script') : undefined;
    const ttl = line.ttl === undefined ? undefined : `${Math.round(line.ttl / 10_000) * 10}s`;
    return [
      [line.by, shape, line.what, line.entry, line.value, ttl]
        .filter((part) => part !== undefined)
        .join(' '),
    ];
  });

interface Client {
  readonly socket: Socket;
  /** `words` follow the words of `command`, and may have spaces. */
  ask(command: string, ...words: string[]): Promise<string | undefined>;
}

const clientOf = async (name: string): Promise<Client> => {
  const { host, port } = addressOf(name);
  const socket = connect(port, host).on('error', () => {});
  await once(socket, 'connect');
  const reader = new RespReader('server');
  const awaited = [] as ((text: string | undefined) => void)[];
  socket.on('data', (chunk: Buffer) => {
    for (const { value } of reader.push(chunk)) {
      if (value) awaited.shift()?.(value.text);
    }
  });
  const ask: Client['ask'] = (command, ...words) => {
    socket.write(encodeCommand(...command.split(' '), ...words));
    return new Promise((resolve) => awaited.push(resolve));
  };
  return { socket, ask };
};

it('records what each query did to a string', async () => {
  const c1 = await clientOf('c1');
  const c2 = await clientOf('c2');
  expect(await c1.ask('SET orders a NX PX 60000')).toBe('OK');
  expect(await c2.ask('SET orders b NX PX 60000')).toBeUndefined();
  await c2.ask(
    'EVAL',
    "redis.call('pexpire', KEYS[1], 30000) redis.call('set', 'other', 1)",
    '1',
    'orders',
  );
  await Promise.all(
    ['MULTI', 'GETSET orders b', 'DEL orders', 'EXEC'].map((command) => c2.ask(command)),
  );
  await c1.ask('SET orders a PX 1');
  await eventually(() => expect(changes()).toContain('expired'));
  await c1.ask('SET orders a');
  await admin('FLUSHALL');
  await proxy.close();
  expect(changes()).toEqual([
    'watch on',
    'c1 SET NX created a 60s',
    'c2 script renewed a 30s',
    'c2 GETSET overwritten b',
    'c2 DEL deleted',
    'c1 SET created a 0s',
    'expired',
    'c1 SET created a',
    'dropped',
  ]);
});

it('records hashes and sorted sets by entry, also after its watch was cut off', async () => {
  const c1 = await clientOf('c1');
  for (const command of ['HINCRBY orders a 1', 'HINCRBY orders a 1', 'PEXPIRE orders 60000']) {
    await c1.ask(command);
  }
  await admin('CLIENT', 'KILL', 'TYPE', 'pubsub');
  await eventually(() => expect(changes()).toContain('created a 2 60s'));
  for (const command of [
    'HDEL orders a',
    'ZADD orders 1 a 2 b 3 c',
    'ZADD orders XX 4 c 5 d',
    'ZREMRANGEBYSCORE orders -inf (2',
    'DEL orders',
  ]) {
    await c1.ask(command);
  }
  await proxy.close();
  expect(changes().slice(1)).toEqual([
    ...['c1 HINCRBY created a 1', 'c1 HINCRBY overwritten a 2', 'c1 PEXPIRE renewed a 2 60s'],
    ...['watch off', 'watch on', 'created a 2 60s', 'c1 HDEL deleted a'],
    ...['c1 ZADD created a', 'c1 ZADD created b', 'c1 ZADD created c', 'c1 ZADD renewed c'],
    ...['c1 ZREMRANGEBYSCORE expired a', 'c1 DEL deleted b', 'c1 DEL deleted c'],
  ]);
});

it('holds a query back, also beyond the end of its connection', async () => {
  const c1 = await clientOf('c1');
  const c2 = await clientOf('c2');
  const trap = await proxy.setTrap({ ...TRAP, count: 2 });
  void c1.ask('SET orders a');
  void c1.ask('DEL orders');
  expect(await trap.sprung).toMatchObject({ text: 'DEL orders', node: 'redis-1' });
  c1.socket.end();
  await eventually(() => expect(changes()).toHaveLength(2));
  await c2.ask('SET orders b');
  await trap.lift();
  await eventually(() =>
    expect(changes().slice(2)).toEqual(['c2 SET overwritten b', 'c1 DEL deleted']),
  );
});

it('holds a reply back, and then closes all connections of the contender', async () => {
  const c1 = await clientOf('c1');
  const idle = await clientOf('c1');
  const trap = await proxy.setTrap({ ...TRAP, holds: 'reply', scope: 'contender' });
  void c1.ask('SET orders a');
  await trap.sprung;
  void idle.ask('DEL orders');
  await eventually(() =>
    expect(written().filter(({ type }) => type === 'request')).toHaveLength(2),
  );
  await trap.close();
  const late = await clientOf('c1');
  await eventually(() =>
    expect([c1, idle, late].map(({ socket }) => socket.closed)).toEqual([true, true, true]),
  );
  await trap.lift();
  await eventually(async () => expect(await (await clientOf('c1')).ask('GET orders')).toBe('a'));
  expect(c1.socket.bytesRead).toBe(0);
});

it('answers with errors that the query could get', async () => {
  const c1 = await clientOf('c1');
  const script = await c1.ask('SCRIPT LOAD', "return redis.call('set', KEYS[1], ARGV[1])");
  await c1.ask(`EVALSHA ${script} 1 orders a`);
  await eventually(() => expect(changes()).toHaveLength(2));
  for (const error of ['OOM', 'NOSCRIPT'] as const) {
    const trap = await proxy.setTrap(TRAP);
    const reply = c1.ask(`EVALSHA ${script} 1 orders b`);
    expect((await trap.sprung)?.errors).toEqual(['NOSCRIPT', 'READONLY', 'LOADING', 'OOM']);
    await trap.fail(error);
    expect(await reply).toMatch(new RegExp(`^${error} `));
  }
  expect(await c1.ask('GET orders')).toBe('a');
});

it('offers no OOM to a script that first removes something', async () => {
  const c1 = await clientOf('c1');
  const acquire = () =>
    c1.ask(
      'EVAL',
      "redis.call('zremrangebyscore', KEYS[1], 0, 0) return redis.call('zadd', KEYS[1], 1, 'a')",
      '1',
      'orders',
    );
  await acquire();
  await eventually(() => expect(changes()).toHaveLength(2));
  const trap = await proxy.setTrap(TRAP);
  void acquire();
  expect((await trap.sprung)?.errors).toEqual(['READONLY', 'LOADING']);
});

it('names the database of a change', async () => {
  const c1 = await clientOf('c1');
  for (const command of ['SELECT 3', 'SET orders a']) await c1.ask(command);
  await eventually(() =>
    expect(written()).toContainEqual(expect.objectContaining({ type: 'change', db: 3, by: 'c1' })),
  );
});

it('keeps the meaning of a pulled cable', async () => {
  const c1 = await clientOf('c1');
  await c1.ask('CLIENT SETNAME cut-off');
  const outage = await link().add({ name: 'outage', type: 'outage', direction: 'upstream' });
  void c1.ask('SET orders a');
  c1.socket.destroy();
  await eventually(() =>
    expect(written()).toContainEqual(
      expect.objectContaining({ type: 'connection', state: 'closed' }),
    ),
  );
  expect(await admin('CLIENT', 'LIST')).toContain('name=cut-off');
  expect(await admin('GET', 'orders')).toBeNull();
  await link().remove(outage);
  await eventually(async () => expect(await admin('CLIENT', 'LIST')).not.toContain('name=cut-off'));
  await eventually(() => expect(changes()).toEqual(['watch on', 'c1 SET created a']));
});

it('sees the end of a client whose link is down, and keeps the count of its bytes', async () => {
  const c1 = await clientOf('c1');
  await c1.ask('PING');
  const sent = c1.socket.bytesWritten;
  expect(await proxy.trafficOf('c1')).toEqual({ openConnections: 1, sent });
  expect(await proxy.trafficOf('c2')).toEqual({ openConnections: 0, sent: 0 });
  const outage = await link().add({ name: 'cut', type: 'outage', direction: 'upstream' });
  c1.socket.resetAndDestroy();
  await eventually(async () =>
    expect(await proxy.trafficOf('c1')).toEqual({ openConnections: 0, sent }),
  );
  await link().remove(outage);
});

it('reads on for a client that is paused, so that its link can still be switched', async () => {
  const c1 = await clientOf('c1');
  await admin('SETRANGE', 'large', '1000000', 'x');
  c1.socket.pause();
  for (let count = 0; count < 50; count += 1) void c1.ask('GET large');
  await eventually(() => expect(written().filter(({ type }) => type === 'reply')).toHaveLength(50));
  await link().remove(await link().add({ name: 'cut', type: 'outage', direction: 'downstream' }));
  c1.socket.destroy();
});

it('completes a connection that began during an outage, unless its client has left', async () => {
  const outage = await link().add({ name: 'cut', type: 'outage', direction: 'upstream' });
  const impatient = await clientOf('c1');
  const patient = await clientOf('c2');
  void impatient.ask('SET orders a NX');
  impatient.socket.end();
  const answer = patient.ask('SET orders b NX');
  await eventually(() =>
    expect(written()).toContainEqual(
      expect.objectContaining({ type: 'connection', by: 'c1', state: 'closed' }),
    ),
  );
  await eventually(() =>
    expect(written()).toContainEqual(expect.objectContaining({ type: 'request', by: 'c2' })),
  );
  expect(await admin('GET', 'orders')).toBeNull();
  await link().remove(outage);
  expect(await answer).toBe('OK');
  expect(await admin('GET', 'orders')).toBe('b');
});

it('refuses connections while its link does', async () => {
  const c1 = await clientOf('c1');
  await c1.ask('PING');
  await link().disable();
  await expect(clientOf('c1')).rejects.toThrow(/ECONNREFUSED/);
  await eventually(() => expect(c1.socket.closed).toBe(true));
  await link().enable();
  expect(await (await clientOf('c1')).ask('PING')).toBe('PONG');
});

it('follows the lock beside a value of 40 MB', async () => {
  const c1 = await clientOf('c1');
  await c1.ask('MSET large', 'x'.repeat(40_000_000), 'orders', 'a');
  await Promise.all([c1.ask('GET large'), c1.ask('DEL orders')]);
  await vi.waitFor(
    () => expect(changes()).toEqual(['watch on', 'c1 MSET created a', 'c1 DEL deleted']),
    { timeout: 60_000 },
  );
  expect(c1.socket.bytesRead).toBe('+OK\r\n$40000000\r\n\r\n:1\r\n'.length + 40_000_000);
});

it('passes on data that it cannot read, and says so', async () => {
  const { host, port } = addressOf('c1');
  const socket = connect(port, host);
  socket.write('"PING"\r\nQUIT\r\n');
  expect(String(Buffer.concat(await socket.toArray()))).toBe('+PONG\r\n+OK\r\n');
  expect(written()).toContainEqual(expect.objectContaining({ type: 'unreadable', by: 'c1' }));
});

it.each(['2', '3'])('numbers the answers of RESP%s in a test of the data', (version) =>
  withProxiedData('redis-server --port {port} --save ""', async (data) => {
    const { host, port } = data.addressOf('c1');
    const socket = connect(port, host).on('error', () => {});
    using _ = { [Symbol.dispose]: () => socket.destroy() };
    const reader = new RespReader('server');
    socket.on('data', (chunk: Buffer) => {
      if (reader.push(chunk).some(({ value }) => value)) socket.emit('reply');
    });
    const half = 'a'.repeat(1_000_000);
    const items = 'a '.repeat(2_000);
    for (const [command, answer] of [
      [`HELLO ${version}`, 1],
      [`MSET a ${half}1${half} b ${half}2${half} c ${half}1${half}`, 1],
      ['GET a', 1],
      ['GET b', 2],
      ['GET none', 3],
      ['GET c', 1],
      [`RPUSH one ${items}1`, 1],
      [`RPUSH other ${items}2`, 1],
      ['LRANGE one 0 -1', 1],
      ['LRANGE other 0 -1', 2],
      ['MULTI', 1],
      ['GET a', undefined],
      ['EXEC', 1],
    ] as const) {
      socket.write(encodeCommand(...command.split(' ')));
      await once(socket, 'reply');
      expect(data.lastAnswer(), command.slice(0, 20)).toBe(answer);
    }
  }),
);
