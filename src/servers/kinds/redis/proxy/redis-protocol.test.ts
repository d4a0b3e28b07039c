import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { millisToNanos } from '../../../../model/time.ts';
import { type LockKeySpec, LockKeys } from '../../../links/proxy/lock-keys.ts';
import type { Query, Reply } from '../../../links/proxy/protocol.ts';
import { Sampler } from '../../../links/proxy/sampler.ts';
import { RedisProtocol, type RedisProtocolOptions } from './redis-protocol.ts';
import { encodeCommand } from './resp-reader.ts';
import { Senders } from './senders.ts';

const bulk = (text: string): string => `$${text.length}\r\n${text}\r\n`;
const list = (kind: string, ...words: string[]): string =>
  `${kind}${words.length}\r\n${words.map(bulk).join('')}`;

const open = (
  options: Partial<RedisProtocolOptions> = {},
  keys: LockKeySpec = { exact: ['orders'] },
) => {
  const seen = {
    queries: [] as Query[],
    replies: [] as Reply[],
    toServer: '',
    toClient: '',
    now: 0,
  };
  let lastId = 0;
  const protocol = new RedisProtocol(
    {
      by: 'c1',
      node: 'redis-1',
      connection: 7,
      newId: () => ++lastId,
      toServer(bytes, query) {
        seen.toServer += bytes;
        if (query) seen.queries.push(query);
      },
      toClient(bytes, reply) {
        seen.toClient += bytes;
        if (reply) seen.replies.push(reply);
      },
    },
    {
      keys: new LockKeys(keys),
      sampler: new Sampler({ now: () => seen.now }),
      effects: new Map(),
      purposes: new Map(),
      isInCluster: false,
      ...options,
    },
  );
  const send = (...commands: string[]): void =>
    protocol.fromClient(Buffer.concat(commands.map((one) => encodeCommand(...one.split(' ')))));
  const answer = (...replies: string[]): void => protocol.fromServer(Buffer.from(replies.join('')));
  return {
    protocol,
    seen,
    send,
    answer,
    pairs: () => seen.replies.map(({ request: queryId, text }) => `${queryId ?? '-'} ${text}`),
  };
};

it.each([
  ['SET orders c1 NX PX 3000', '+OK\r\n', 'lock | SET orders c1 NX PX 3000 | SET NX | OK'],
  ['SET orders a IFDEQ 1f', '+OK\r\n', 'lock | SET orders a IFDEQ 1f | SET IFDEQ | OK'],
  ['DELEX orders IFDNE 1f', ':1\r\n', 'lock | DELEX orders IFDNE 1f | DELEX IFDNE | 1'],
  [
    'DELEX orders',
    "-ERR unknown command 'DELEX', with args beginning with: 'orders'\r\n",
    "lock | DELEX orders | DELEX | ERR unknown command 'DELEX'",
  ],
  ['get orders', bulk('c1'), 'lock | GET orders | GET | "c1"'],
  ['EVAL return(1) 1 orders c1', ':1\r\n', 'lock | script 930269 orders | script 930269 | 1'],
  [
    'EVALSHA 930269F31393D0BE681588B6AB08DCCEE7D6BB67 0 orders',
    '-NOSCRIPT No\r\n',
    'lock | script 930269 orders | script 930269 | NOSCRIPT',
  ],
  ['INCR orders:fence', ':41\r\n', 'lock | INCR orders:fence | INCR | 41'],
  ['INCR balance', ':41\r\n', 'other | INCR | INCR | a number'],
  ['PING', '+PONG\r\n', 'heartbeat | PING | PING | PONG'],
])('describes %s', (command, reply, expected) => {
  const { seen, send, answer } = open();
  send(command);
  answer(reply);
  const [query] = seen.queries;
  expect([query?.topic, query?.text, query?.shape, seen.replies[0]?.text].join(' | ')).toBe(
    expected,
  );
});

it.each([
  ['SET orders c1 NX', '$-1\r\n', { keys: ['orders'] }, { refused: true }],
  ['EVAL return(0) 2 balance orders', ':0\r\n', { keys: ['orders'] }, { refused: true }],
  ['INCR balance', ':0\r\n', { keys: [] }, {}],
  [
    'EVALSHA 930269 1 orders',
    '-NOSCRIPT No\r\n',
    { keys: ['orders'] },
    { error: true, errorKind: 'unknown-script' },
  ],
  ['GET orders', '-LOADING Wait\r\n', { keys: ['orders'] }, { error: true, errorKind: 'unready' }],
  ['GET orders', '-BUSYKEY No\r\n', { keys: ['orders'] }, { error: true }],
  ['DEL orders', '+QUEUED\r\n', { keys: ['orders'] }, { deferred: true }],
  ['EXEC', '*0\r\n', { keys: [], commits: true }, {}],
  ['WAIT 2 100', ':0\r\n', { keys: [], replicas: 2 }, { replicas: 0 }],
])('states the facts of %s and %j', (command, answered, ofQuery, ofReply) => {
  const { seen, send, answer } = open();
  send('GET orders', command);
  answer(bulk('c1'), answered);
  const text = expect.any(String);
  const usual = { id: 2, topic: text, text, shape: text, traits: expect.any(Object) };
  expect(seen.queries[1]).toEqual({ ...usual, ...ofQuery });
  expect(seen.replies[1]).toEqual({ request: 2, text, ...ofReply });
});

it.each([
  ['HGET stock tea', { use: 'read', verb: 'HGET' }],
  ['SET stock 7', { use: 'write', verb: 'SET' }],
  ['set orders c1 px 100 nx', { use: 'write', verb: 'SET', takesLock: 'key' }],
  ['EVAL return(0) 1 orders', { use: 'unknown', verb: 'script' }],
  ['MULTI', { use: 'control', verb: 'MULTI', transaction: 'begin' }],
  ['CLIENT SETNAME web', { use: 'chatter', verb: 'CLIENT' }],
])('classifies %s', (command, traits) => {
  const { seen, send } = open();
  send(command);
  expect(seen.queries[0]?.traits).toEqual(traits);
});

describe.each([
  { exact: ['orders'] },
  { exact: ['orders'], patterns: ['*'], mode: 'preflight' as const },
  { exact: [], patterns: ['orders*'], acquires: ['SET NX'] },
])('with the keys %j', (keys) => {
  it.each([
    'AUTH orders SECRET',
    'HELLO 3 AUTH orders SECRET',
    'CONFIG SET requirepass SECRET',
    'MIGRATE host 1 orders 0 1 AUTH SECRET',
    'SET customer SECRET',
    'SET orders:customer SECRET',
    'MSET orders c1 customer SECRET',
    'MGET orders customer',
    'PUBLISH orders:free SECRET',
    'EVAL return("SECRET") 1 orders SECRET',
    'JSON.SET orders SECRET-orders',
  ])('records no secret of %s', (command) => {
    const { seen, send, answer } = open({}, keys);
    const replies = [
      bulk('SECRET'),
      '+SECRET\r\n',
      '-ERR near SECRET\r\n',
      list('*', 'c1', 'SECRET'),
      `%1\r\n${bulk('SECRET').repeat(2)}`,
    ];
    send(...replies.map(() => command), 'MULTI', command, 'EXEC');
    answer(
      ...replies,
      '+OK\r\n+QUEUED\r\n',
      list('*', 'SECRET'),
      list('>', 'message', 'orders', 'SECRET'),
    );
    expect(seen.replies).toHaveLength(9);
    expect(JSON.stringify([seen.queries, seen.replies])).not.toContain('SECRET');
  });
});

it("records neither keys nor values of a cache that shares the prefix of a service's lock", () => {
  const { seen, send, answer, pairs } = open(
    {},
    { exact: [], patterns: ['order:*'], acquires: ['SET NX'] },
  );
  send(
    'SET order:7:customer Smith',
    'SET order:7 a NX',
    'GET order:7:customer',
    'GET order:7',
    'DEL order:7:customer',
  );
  answer('+OK\r\n+OK\r\n', bulk('Smith'), bulk('a'), ':1\r\n');
  expect(seen.queries.map(({ text }) => text)).toEqual([
    'SET',
    'SET order:7 a NX',
    'GET',
    'GET order:7',
    'DEL',
  ]);
  expect(pairs().slice(2)).toEqual(['3 a string', '4 "a"', '5 a number']);
});

it('records a sample of the queries for other keys, and counts the rest', () => {
  const { seen, send, answer, pairs } = open();
  send(...Array.from({ length: 1_000 }, () => 'GET page'), 'GET orders', 'INCR visits');
  seen.now = millisToNanos(1_000);
  send('GET page');
  answer('$-1\r\n'.repeat(1_000), bulk('a'), ':1\r\n$-1\r\n');
  expect(seen.queries.slice(50)).toMatchObject([
    { text: 'GET orders' },
    { text: 'INCR' },
    { text: 'GET', omitted: 950 },
  ]);
  expect(pairs().slice(50)).toEqual(['1001 "a"', '1002 a number', '1003 nil']);
  expect([seen.toServer.split('page').length - 1, seen.toClient.split('$-1').length - 1]).toEqual([
    1_001, 1_001,
  ]);
});

it('records every query of a preflight that may belong to a lock, beside a busy cache', () => {
  const { seen, send } = open({}, { exact: [], patterns: ['*'], mode: 'preflight' });
  send(
    ...Array.from({ length: 1_000 }, (_, page) => [
      `SET page:${page} x`,
      `GET page:${page}`,
    ]).flat(),
  );
  expect(seen.queries.splice(0).length).toBeLessThanOrEqual(200);
  send(
    'SET job a NX',
    'GET job',
    'SET job a',
    'GET page:1',
    'SET plain a',
    'DEL plain',
    'SET plain b',
  );
  expect(seen.queries.map(({ text }) => text)).toEqual([
    'SET job',
    'GET job',
    'SET job',
    'DEL plain',
    'SET plain',
  ]);
});

it('gives a transaction the topic of its commands, and describes each result', () => {
  const { seen, send, answer, pairs } = open();
  send(
    'MULTI',
    'GET orders',
    'GET customer',
    'EXEC',
    'WAIT 1 100',
    'MULTI',
    'GET customer',
    'EXEC',
  );
  expect(seen.queries.map(({ topic }) => topic).join(' ')).toBe(
    'lock lock other lock lock other other other',
  );
  expect(seen.queries[4]?.text).toBe('WAIT 1 100');
  answer('+OK\r\n+QUEUED\r\n+QUEUED\r\n', list('*', 'c1', 'Smith'), ':0\r\n');
  expect(pairs().slice(3)).toEqual(['4 ["c1", a string]', '5 0']);
});

it.each(['*', '>'])('tells messages from replies where they begin with %s', (kind) => {
  const { seen, send, answer, pairs } = open();
  send('LRANGE log 0 2', 'SUBSCRIBE orders:free news', 'UNSUBSCRIBE', 'GET orders');
  answer(list('*', 'message', 'orders:free', 'x'));
  for (const push of [
    'subscribe orders:free 1',
    'message orders:free x',
    'subscribe news 2',
    'unsubscribe news 1',
    'unsubscribe orders:free 0',
  ]) {
    answer(list(kind, ...push.split(' ')));
  }
  answer('$-1\r\n');
  expect(pairs()).toEqual([
    '1 a list',
    '2 subscribe orders:free',
    '- message orders:free',
    '2 subscribe',
    '3 unsubscribe',
    '3 unsubscribe orders:free',
    '4 nil',
  ]);
  expect(seen.queries.map(({ listens }) => listens)).toEqual([
    undefined,
    true,
    undefined,
    undefined,
  ]);
});

it('takes no list for a message on RESP3', () => {
  const { send, answer, pairs } = open();
  send('SUBSCRIBE news', 'HKEYS mail', 'GET orders', 'GET customer');
  answer(list('>', 'subscribe', 'news', '1'), list('*', 'message'), '_\r\n', bulk('Smith'));
  expect(pairs()).toEqual(['1 subscribe', '2 a list', '3 nil', '4 a string']);
});

it('inserts nothing into a long message', () => {
  const senders = new Senders();
  const { protocol, seen, send, answer } = open({
    watched: { senders, onNotificationsSet: () => {} },
  });
  const query = encodeCommand('SET', 'orders', 'x'.repeat(500_000));
  const push = list('>', 'message', 'news', 'x'.repeat(500_000));
  protocol.fromClient(query.subarray(0, 400_000));
  senders.attachments += 1;
  protocol.fromClient(query.subarray(400_000));
  expect(seen.toServer === `${encodeCommand('ECHO', 'redlock-chaos:connection:7')}${query}`).toBe(
    true,
  );
  expect(protocol.errorsFor(seen.queries[0] as Query)).toEqual([]);
  send('GET orders');
  answer(bulk('marker'), '+OK\r\n', bulk('marker'), push.slice(0, 400_000));
  protocol.fail(seen.queries[1] as Query, Buffer.alloc(0), 'LOADING');
  answer(push.slice(400_000));
  expect(seen.toClient.replace(push, '')).toMatch(/^\+OK\r\n-LOADING .*\r\n$/);
});

it('awaits no reply that CLIENT REPLY has turned off', () => {
  const { send, answer, pairs } = open();
  send(
    'CLIENT REPLY SKIP',
    'DEL orders',
    'DEL orders',
    'CLIENT REPLY OFF',
    'DEL orders',
    'CLIENT REPLY ON',
  );
  answer(':0\r\n+OK\r\n');
  expect(pairs()).toEqual(['3 0', '6 OK']);
});

it('marks a connection again after a new attachment, outside a transaction, and hides the replies', () => {
  const senders = new Senders();
  const { seen, send, answer } = open({ watched: { senders, onNotificationsSet: () => {} } });
  send('MULTI');
  senders.attachments += 1;
  send('EXEC', 'PING');
  expect(seen.toServer.match(/[A-Z]{4,}/g)).toEqual(['ECHO', 'MULTI', 'EXEC', 'ECHO', 'PING']);
  answer(bulk('marker'), '+OK\r\n*0\r\n', bulk('marker'), '+PONG\r\n');
  expect(seen.toClient).toBe('+OK\r\n*0\r\n+PONG\r\n');
});

it('gives an injected error in its turn', () => {
  const { protocol, seen, send, answer, pairs } = open();
  send('GET orders', 'DEL orders', 'GET orders');
  expect(
    protocol.fail(seen.queries[1] as Query, encodeCommand('DEL', 'orders'), 'LOADING'),
  ).toHaveLength(0);
  answer(bulk('a'), bulk('b'));
  expect(pairs()).toEqual(['1 "a"', '2 LOADING', '3 "b"']);
});

it('names the script in an error that Redis gives at a write', () => {
  const { protocol, seen, send } = open();
  send('EVALSHA abc 1 orders');
  protocol.fail(seen.queries[0] as Query, Buffer.alloc(0), 'READONLY');
  expect(seen.toClient).toBe(
    "-READONLY You can't write against a read only replica. script: abc, on @user_script:1.\r\n",
  );
});

it('offers only errors that the query could get', () => {
  const effects = new Map([
    ['SET NX', 'creates'],
    ['DEL', 'writes'],
  ] as const);
  const { protocol, seen, send } = open({ effects });
  // The proxy may not flush the scripts of a user's server.
  send(
    'SET orders c1 NX',
    'DEL orders',
    'EVALSHA abc 1 orders',
    'WATCH orders',
    'SUBSCRIBE orders',
    'MULTI',
    'DEL orders',
  );
  expect(seen.queries.map((query) => protocol.errorsFor(query).join())).toEqual([
    'READONLY,LOADING,OOM',
    'READONLY,LOADING',
    'LOADING',
    '',
    '',
    '',
    '',
  ]);
});

it('marks the queries that set an expiry, also of a script that another connection has loaded', () => {
  const renew = "return(redis.call('PEXPIRE',KEYS[1],9))";
  const purposes = new Map();
  open({ purposes }).send(`SCRIPT LOAD ${renew}`);
  const { seen, send } = open({ purposes });
  send(
    `EVALSHA ${createHash('sha1').update(renew).digest('hex')} 1 orders`,
    'EXPIRE orders 3',
    'EVAL return(1) 1 orders',
    'GET orders',
  );
  expect(seen.queries.map(({ setsExpiry }) => setsExpiry)).toEqual([
    true,
    true,
    undefined,
    undefined,
  ]);
});
