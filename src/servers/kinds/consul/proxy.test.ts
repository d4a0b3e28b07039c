/**
 * The proxy reads what a real client has said to Consul, and notices a hold that the watch may have
 * skipped.
 */
import { expect, it } from 'vitest';
import { now } from '../../links/proxy/attribution.ts';
import { captured, IN_TRIAL, replay } from '../../links/proxy/replay.fixture.ts';
import { consulCallOf } from './calls.ts';
import { consulProxy } from './proxy.ts';
import { ConsulWrites } from './writes.ts';

it('names the queries of `consul lock`, and their replies', () => {
  expect(
    replay(
      consulProxy,
      'orders/.lock',
      captured(new URL('captured.json', import.meta.url), 'consul lock'),
    ),
  ).toMatchInlineSnapshot(`
    "1 other: GET agent
      1 200
    2 lock: PUT session/create
      2 session 655d3fc0
    3 lock: GET kv/orders/.lock
      3 error: 404
    4 lock: PUT kv/orders/.lock?acquire=655d3fc0
      4 true
    5 lock: GET kv/orders/.lock
      5 held by 655d3fc0
    6 lock: GET kv/orders/.lock?index=14 (listens)
      6 free
    7 lock: PUT session/destroy/655d3fc0
      7 true"
  `);
});

it('records neither a token nor another key', () => {
  const requests =
    'DELETE /v1/kv/orders?token=hunter2&cas=7 HTTP/1.1\r\n\r\nPUT /v1/kv/profile HTTP/1.1\r\nContent-Length: 7\r\n\r\nhunter2';
  expect(replay(consulProxy, 'orders', [['client', Buffer.from(requests)]])).toBe(
    '1 lock: DELETE kv/orders?cas=7\n2 other: PUT kv',
  );
});

it.each([
  { acquired: 'true', isReleased: true, isMissed: true },
  { acquired: 'true', isReleased: false, isMissed: false },
  { acquired: 'false', isReleased: true, isMissed: false },
])(
  'a free key hides a hold only if one may have begun and ended: %o',
  ({ acquired, isReleased, isMissed }) => {
    const writes = new ConsulWrites();
    const put = (path: string, reply: string): void =>
      writes.follow(consulCallOf({ start: ['PUT', `/v1/${path}`], body: '', continues: false }), {
        by: 'c1',
        id: 1,
        passedAt: now(),
      })(200, reply);
    put('session/create', '{"ID":"a"}');
    put('kv/orders?acquire=a', acquired);
    if (isReleased) put('session/destroy/a', 'true');
    expect(writes.mayHaveMissed(Boolean, () => undefined)).toBe(isMissed);
  },
);

it('tells a trial of the data which queries take and release a lock', () => {
  const traffic = captured(new URL('captured.json', import.meta.url), 'consul lock');
  expect(replay(consulProxy, IN_TRIAL, traffic)).toMatchInlineSnapshot(`
    "1 other: GET agent [read]
      1 200
    2 lock: PUT session/create [chatter]
      2 session 655d3fc0
    3 lock: GET kv/orders/.lock [read]
      3 refused: 404
    4 lock: PUT kv/orders/.lock?acquire=655d3fc0 [write] [ephemeral]
      4 true
    5 lock: GET kv/orders/.lock [read]
      5 held by 655d3fc0
    6 lock: GET kv/orders/.lock?index=14 (listens) [read]
      6 free
    7 lock: PUT session/destroy/655d3fc0 [lock] [releases]
      7 true"
  `);
});
