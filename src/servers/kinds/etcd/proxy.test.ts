/**
 * The proxy reads what real clients have said to etcd. Their password, and the value of another
 * key, were `hunter2`.
 */
import { expect, it } from 'vitest';
import { toBase64 } from '../../../model/base64.ts';
import { captured, IN_TRIAL, replay, type Traffic } from '../../links/proxy/replay.fixture.ts';
import { etcdProxy } from './proxy.ts';

const CAPTURED = new URL('captured.json', import.meta.url);

it("reads Go's gRPC, whose headers have Huffman codes", () => {
  expect(replay(etcdProxy, 'orders', captured(CAPTURED, 'etcdctl lock'))).toMatchInlineSnapshot(`
    "1 lock: LeaseGrant 10 s
      1 694da2b1d815620d, TTL 10
    2 lock: Txn Put+Range orders/694da2b1d815620d
      2 succeeded
    3 lock: DeleteRange orders/694da2b1d815620d
      3 1 deleted"
  `);
});

it('does not read a login', () => {
  expect(replay(etcdProxy, 'orders', captured(CAPTURED, 'etcdctl'))).toMatchInlineSnapshot(`
    "1 other: Authenticate
      1 error: authentication is not enabled"
  `);
});

it("reads Python's gRPC, with a watch, a keep-alive and an error", () => {
  expect(
    replay(etcdProxy, '/locks/orders', captured(CAPTURED, 'python-etcd3')),
  ).toMatchInlineSnapshot(`
    "1 other: Put
      1 OK
    2 lock: Watch /locks/orders (listens)
      2 watching
    3 lock: LeaseGrant 5 s
      3 694da2b1d8156206, TTL 5
    4 lock: Txn Put /locks/orders
      4 succeeded
      - put
    5 heartbeat: LeaseKeepAlive 694da2b1d8156206
      5 TTL 5
    6 lock: Txn DeleteRange /locks/orders
      6 succeeded
      - deleted
    7 lock: LeaseRevoke 694da2b1d8156206
      7 OK
    8 lock: LeaseRevoke 694da2b1d8156206
      8 error: requested lease not found"
  `);
});

const post = (path: string, body: object | string): Traffic[number] => {
  const json = typeof body === 'string' ? body : JSON.stringify(body);
  return [
    'client',
    Buffer.from(`POST /v3/${path} HTTP/1.1\r\nContent-Length: ${json.length}\r\n\r\n${json}`),
  ];
};

const stream = (...messages: object[]): Traffic[number] => {
  const chunks = messages
    .map((message) => `${JSON.stringify(message)}\n`)
    .map((json) => `${json.length.toString(16)}\r\n${json}\r\n`);
  return [
    'server',
    Buffer.from(`HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n${chunks.join('')}0\r\n\r\n`),
  ];
};

it("reads the gateway's JSON, and each message of its streams", () => {
  const key = toBase64('orders');
  const traffic = [
    post('kv/txn', { success: [{ requestDeleteRange: { key } }] }),
    stream({ succeeded: true }),
    post('watch', { create_request: { key } }),
    stream(
      { result: { created: true } },
      { result: { events: [{ type: 'DELETE', kv: { key } }] } },
    ),
    post('lease/keepalive', { ID: '255' }),
    stream({ error: { grpc_code: 14, message: 'etcdserver: no leader' } }),
    post('auth/role/grant', { name: 'hunter2' }),
  ];
  expect(replay(etcdProxy, 'orders', traffic)).toMatchInlineSnapshot(`
    "1 lock: Txn DeleteRange orders
      1 succeeded
    2 lock: Watch orders (listens)
      2 watching
      - deleted
    3 heartbeat: LeaseKeepAlive ff
      3 error: no leader
    4 other: grant"
  `);
});

it("reads a lease's id exactly if it comes as a number", () => {
  const revoke = post(
    'lease/keepalive',
    '{"note":"\\" 12345678901234567","ID":7587890916386477323}',
  );
  expect(replay(etcdProxy, 'orders', [revoke])).toBe(
    `1 heartbeat: LeaseKeepAlive ${7587890916386477323n.toString(16)}`,
  );
});

it('gives up on TLS', () => {
  expect(replay(etcdProxy, 'orders', [['client', Buffer.from('160301020001', 'hex')]])).toBe(
    'unreadable',
  );
});

it('tells a trial of the data which queries take and release a lock', () => {
  const traffic = captured(CAPTURED, 'python-etcd3');
  expect(replay(etcdProxy, IN_TRIAL, traffic)).toMatchInlineSnapshot(`
    "1 lock: Put profile [write]
      1 OK
    2 lock: Watch /locks/orders (listens) [read]
      2 watching
    3 lock: LeaseGrant 5 s [chatter]
      3 694da2b1d8156206, TTL 5
    4 lock: Txn Put /locks/orders [write] [ephemeral]
      4 succeeded
      - put
    5 heartbeat: LeaseKeepAlive 694da2b1d8156206 [chatter]
      5 TTL 5
    6 lock: Txn DeleteRange /locks/orders [write]
      6 succeeded
      - deleted
    7 lock: LeaseRevoke 694da2b1d8156206 [lock] [releases]
      7 OK
    8 lock: LeaseRevoke 694da2b1d8156206 [lock] [releases]
      8 error: requested lease not found"
  `);
  expect(replay(etcdProxy, IN_TRIAL, captured(CAPTURED, 'etcdctl lock'))).toMatchInlineSnapshot(`
    "1 lock: LeaseGrant 10 s [chatter]
      1 694da2b1d815620d, TTL 10
    2 lock: Txn Put+Range orders/694da2b1d815620d [lock] [queue]
      2 succeeded
    3 lock: DeleteRange orders/694da2b1d815620d [write]
      3 1 deleted"
  `);
});
