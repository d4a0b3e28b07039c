import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { type LockKeySpec, LockKeys } from '../../../links/tap/lock-keys.ts';
import type { Reply, Request } from '../../../links/tap/protocol.ts';
import { RedisProtocol, type RedisProtocolOptions } from './redis-protocol.ts';
import { encodeCommand } from './resp-reader.ts';
import { Senders } from './senders.ts';

const bulk = (text: string): string => `$${text.length}\r\n${text}\r\n`;
const list = (kind: string, ...words: string[]): string => `${kind}${words.length}\r\n${words.map(bulk).join('')}`;

const open = (options: Partial<RedisProtocolOptions> = {}, keys: LockKeySpec = { exact: ['orders'] }) => {
  const seen = { requests: [] as Request[], replies: [] as Reply[], toServer: '', toClient: '' };
  const protocol = new RedisProtocol(
    {
      by: 'c1',
      node: 'redis-1',
      connection: 7,
      newId: () => seen.requests.length + 1,
      toServer(bytes, request) {
        seen.toServer += bytes;
        if (request) seen.requests.push(request);
      },
      toClient(bytes, reply) {
        seen.toClient += bytes;
        if (reply) seen.replies.push(reply);
      },
    },
    { keys: new LockKeys(keys), effects: new Map(), expiringShapes: new Set(), isInCluster: false, ...options },
  );
  const send = (...commands: string[]): void => protocol.fromClient(Buffer.concat(commands.map((one) => encodeCommand(...one.split(' ')))));
  const answer = (...replies: string[]): void => protocol.fromServer(Buffer.from(replies.join('')));
  return { protocol, seen, send, answer, pairs: () => seen.replies.map(({ request, text }) => `${request ?? '-'} ${text}`) };
};

it.each([
  ['SET orders c1 NX PX 3000', '+OK\r\n', 'lock | SET orders c1 NX PX 3000 | SET NX | OK'],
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
  const [request] = seen.requests;
  expect([request?.topic, request?.text, request?.shape, seen.replies[0]?.text].join(' | ')).toBe(expected);
});

describe.each([{ exact: ['orders'] }, { exact: ['orders'], patterns: ['*'] }])('with the keys %j', (keys) => {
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
    const replies = [bulk('SECRET'), '+SECRET\r\n', '-ERR near SECRET\r\n', list('*', 'c1', 'SECRET'), `%1\r\n${bulk('SECRET').repeat(2)}`];
    send(...replies.map(() => command), 'MULTI', command, 'EXEC');
    answer(...replies, '+OK\r\n+QUEUED\r\n', list('*', 'SECRET'), list('>', 'message', 'orders', 'SECRET'));
    expect(seen.replies).toHaveLength(9);
    expect(JSON.stringify([seen.requests, seen.replies])).not.toContain('SECRET');
  });
});

it('gives a transaction the topic of its commands, and describes each result', () => {
  const { seen, send, answer, pairs } = open();
  send('MULTI', 'GET orders', 'GET customer', 'EXEC', 'WAIT 1 100', 'MULTI', 'GET customer', 'EXEC');
  expect(seen.requests.map(({ topic }) => topic).join(' ')).toBe('lock lock other lock lock other other other');
  expect(seen.requests[4]?.text).toBe('WAIT 1 100');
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
  ])
    answer(list(kind, ...push.split(' ')));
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
  expect(seen.requests.map(({ listens }) => listens)).toEqual([undefined, true, undefined, undefined]);
});

it('awaits no reply that CLIENT REPLY has turned off', () => {
  const { send, answer, pairs } = open();
  send('CLIENT REPLY SKIP', 'DEL orders', 'DEL orders', 'CLIENT REPLY OFF', 'DEL orders', 'CLIENT REPLY ON');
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
  expect(protocol.fail(seen.requests[1] as Request, encodeCommand('DEL', 'orders'), 'LOADING')).toHaveLength(0);
  answer(bulk('a'), bulk('b'));
  expect(pairs()).toEqual(['1 "a"', '2 LOADING', '3 "b"']);
});

it('offers only errors that the request could get', () => {
  const effects = new Map([
    ['SET NX', 'creates'],
    ['DEL', 'writes'],
  ] as const);
  const { protocol, seen, send } = open({ effects });
  // The tap may not flush the scripts of a user's server.
  send('SET orders c1 NX', 'DEL orders', 'EVALSHA abc 1 orders', 'SUBSCRIBE orders', 'MULTI', 'DEL orders');
  expect(seen.requests.map((request) => protocol.errorsFor(request).join())).toEqual([
    'READONLY,LOADING,OOM',
    'READONLY,LOADING',
    'LOADING',
    '',
    '',
    '',
  ]);
});

it('marks the requests that set an expiry, also of a script that another connection has loaded', () => {
  const renew = "return(redis.call('PEXPIRE',KEYS[1],9))";
  const expiringShapes = new Set<string>();
  open({ expiringShapes }).send(`SCRIPT LOAD ${renew}`);
  const { seen, send } = open({ expiringShapes });
  send(`EVALSHA ${createHash('sha1').update(renew).digest('hex')} 1 orders`, 'EXPIRE orders 3', 'EVAL return(1) 1 orders', 'GET orders');
  expect(seen.requests.map(({ setsExpiry }) => setsExpiry)).toEqual([true, true, undefined, undefined]);
});
