/**
 * The watches of etcd, ZooKeeper and Consul name the query behind a change, also when a trap holds
 * it back or drops its reply.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { Tail } from '../history/tail.ts';
import { toBase64 } from '../model/base64.ts';
import type { HistoryEvent } from '../model/event.ts';
import { type RequestOptions, sendRequest } from '../model/http.ts';
import { type Millis, newOrigin } from '../model/time.ts';
import type { Address } from '../model/topology.ts';
import { openTestRuntime } from './cluster.fixture.ts';
import { int, text, ZookeeperConnection } from './kinds/zookeeper/wire-client.ts';
import { openProxy } from './open-proxy.ts';
import { readComposeFile } from './runtime/compose/file.ts';
import { planCluster } from './runtime/compose/plan-cluster.ts';
import { composePath } from './runtime/package-root.ts';
import { startCluster } from './start-cluster.ts';

/** A lease or a session that is never renewed. */
interface Session {
  take(): Promise<unknown>;
  /** Deletes the key, whichever session has it. */
  remove(): Promise<unknown>;
  end(): Promise<unknown>;
}

const ask = async (
  { host, port }: Address,
  method: RequestOptions['method'],
  path: string,
  body: object | string = '',
) =>
  (await json(await sendRequest(`http://${host}:${port}/${path}`, { method, body }))) as {
    readonly ID: string;
  };

const onEtcd = async (address: Address, ttl: Millis): Promise<Session> => {
  const key = toBase64('orders');
  const { ID } = await ask(address, 'POST', 'v3/lease/grant', { TTL: ttl / 1_000 });
  return {
    take: () => ask(address, 'POST', 'v3/kv/put', { key, lease: ID }),
    remove: () => ask(address, 'POST', 'v3/kv/deleterange', { key }),
    end: () => ask(address, 'POST', 'v3/lease/revoke', { ID }),
  };
};

const onZookeeper = async (address: Address, timeout: Millis): Promise<Session> => {
  const connection = await ZookeeperConnection.open(
    address,
    { timeout, seen: 0n },
    AbortSignal.timeout(10_000),
  );
  const everybody = [int(1), int(31), text('world'), text('anyone')];
  const ephemeral = int(1);
  return {
    take: () => connection.ask('create', text('/orders'), int(0), ...everybody, ephemeral),
    remove: () => connection.ask('delete', text('/orders'), int(-1)),
    end: () => connection.ask('close'),
  };
};

const onConsul = async (address: Address, ttl: Millis): Promise<Session> => {
  const { ID } = await ask(address, 'PUT', 'v1/session/create', {
    TTL: `${ttl}ms`,
    LockDelay: '0s',
    NodeChecks: [],
  });
  return {
    take: () => ask(address, 'PUT', `v1/kv/orders?acquire=${ID}`),
    remove: () => ask(address, 'DELETE', 'v1/kv/orders'),
    end: () => ask(address, 'PUT', `v1/session/destroy/${ID}`),
  };
};

const SHORT = 3_000;
const LONG = 120_000;

it.each([
  { kind: 'etcd-single', begin: onEtcd, shapes: ['Put', 'DeleteRange', 'LeaseRevoke'] },
  { kind: 'zookeeper-single', begin: onZookeeper, shapes: ['create', 'delete', 'closeSession'] },
  {
    kind: 'consul-single',
    begin: onConsul,
    shapes: ['PUT kv acquire', 'DELETE kv', 'PUT session/destroy'],
  },
] as const)(
  '$kind: each change has its author, and an expiry has none',
  async ({ kind, begin, shapes: [take, remove, end] }) => {
    const plan = planCluster(readComposeFile(composePath()), { topologies: [kind], apart: [] });
    const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const history = join(folder, 'history.jsonl');
    writeFileSync(history, '');
    using tail = new Tail(history);
    await using runtime = await openTestRuntime('local');
    await using cluster = await startCluster({
      runtime,
      plan,
      signal: AbortSignal.timeout(60_000),
    });
    const events = {
      onWrite: () => {},
      onFailure: (error: Error) => expect.unreachable(error.message),
    };
    const options = {
      ...events,
      history,
      origin: newOrigin(),
      contenders: ['c1', 'c2'],
      keys: { exact: ['orders'] },
    };
    await using proxy = await openProxy(cluster, plan, options);

    const lines: HistoryEvent[] = [];
    const changes = (): string[] => {
      lines.push(...tail.read());
      const shapes = new Map(
        lines.flatMap((line) => (line.type === 'request' ? [[line.id, line.shape]] : [])),
      );
      return lines.flatMap((line) => {
        if (line.type === 'watch') return [line.state];
        return line.type === 'change'
          ? [[line.what, line.by, shapes.get(line.request ?? 0)].join(' ').trim()]
          : [];
      });
    };
    const expected = ['on'];
    const next = (change: string): Promise<void> => {
      expected.push(change);
      return expect.poll(changes, { timeout: 30_000 }).toEqual(expected);
    };
    const sessionOf = (name: string, ttl: Millis) =>
      begin(proxy.proxied(name, cluster.serversFor(name)).nodes[0]?.address as Address, ttl);
    const trap = (holds: 'request' | 'reply') =>
      proxy.setTrap({ contender: 'c1', topics: ['lock'], count: 1, holds, scope: 'connection' });

    const late = await sessionOf('c1', LONG);
    const second = await sessionOf('c2', LONG);
    const third = await sessionOf('c2', LONG);
    const first = await sessionOf('c1', SHORT);
    const lostReply = await trap('reply');
    const refused = expect(first.take()).rejects.toThrow();
    await lostReply.sprung;
    await lostReply.close();
    await Promise.all([refused, lostReply.lift(), next(`created c1 ${take}`)]);

    const heldQuery = await trap('request');
    const removed = late.remove();
    await heldQuery.sprung;
    await next('expired');
    await second.take();
    await next(`created c2 ${take}`);
    await Promise.all([heldQuery.lift(), removed, next(`deleted c1 ${remove}`)]);

    await third.take();
    await next(`created c2 ${take}`);
    await third.end();
    await next(`deleted c2 ${end}`);
  },
);
