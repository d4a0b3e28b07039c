/**
 * The proxy reads what a real client has said to ZooKeeper. Its password, and the data of its
 * znodes, were `hunter2`.
 */
import { expect, it } from 'vitest';
import { captured, IN_TRIAL, replay } from '../../links/proxy/replay.fixture.ts';
import { zookeeperProxy } from './proxy.ts';

it('names queries, replies and notifications, without credentials, data and other paths', () => {
  expect(
    replay(zookeeperProxy, '/orders', captured(new URL('captured.json', import.meta.url), 'kazoo')),
  ).toMatchInlineSnapshot(`
    "1 other: connect
      1 session 0x10000c02ca20000, timeout 2000 ms
    2 other: auth
      2 OK
    3 lock: create /orders
      3 /orders
    4 other: create
      4 OK
    5 lock: create /orders/lock-
      5 /orders/lock-0000000000
    6 lock: getChildren /orders
      6 1 child
    7 lock: exists /orders/lock-0000000000 watch (listens)
      7 OK
    8 heartbeat: ping
      8 OK
    9 heartbeat: ping
      9 OK
    10 lock: multi check /orders, delete /orders/lock-0000000000, create /orders/lock-
      - NodeDeleted /orders/lock-0000000000
      10 /orders/lock-0000000001
    11 lock: multi check /orders, delete /orders/lock-0000000000
      11 error: NoNode
    12 lock: closeSession
      12 OK"
  `);
});

it('gives up on TLS', () => {
  expect(replay(zookeeperProxy, '/orders', [['client', Buffer.from('160301020001', 'hex')]])).toBe(
    'unreadable',
  );
});

it('tells a trial of the data which queries take and release a lock', () => {
  const traffic = captured(new URL('captured.json', import.meta.url), 'kazoo');
  expect(replay(zookeeperProxy, IN_TRIAL, traffic)).toMatchInlineSnapshot(`
    "1 other: connect
      1 session 0x10000c02ca20000, timeout 2000 ms
    2 other: auth [chatter]
      2 OK
    3 lock: create /orders [write]
      3 /orders
    4 lock: create /profile [write]
      4 /profile
    5 lock: create /orders/lock- [lock] [queue]
      5 /orders/lock-0000000000
    6 lock: getChildren /orders [read]
      6 1 child
    7 lock: exists /orders/lock-0000000000 watch (listens) [read]
      7 OK
    8 heartbeat: ping [chatter]
      8 OK
    9 heartbeat: ping [chatter]
      9 OK
    10 lock: multi check /orders, setData /profile, delete /orders/lock-0000000000, create /orders/lock- [write]
      - NodeDeleted /orders/lock-0000000000
      10 /orders/lock-0000000001
    11 lock: multi check /orders, delete /orders/lock-0000000000 [write]
      11 refused: NoNode
    12 lock: closeSession [lock] [releases]
      12 OK"
  `);
});
