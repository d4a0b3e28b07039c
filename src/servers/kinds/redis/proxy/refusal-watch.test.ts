import { expect, it } from 'vitest';
import { UsageError } from '../../../../model/errors.ts';
import { LockKeys } from '../../../links/proxy/lock-keys.ts';
import type { KindContext } from '../../../links/proxy/protocol.ts';
import { CommandSupport } from '../command-support.ts';
import { openRedisProxy } from './redis-proxy.ts';
import { encodeCommand } from './resp-reader.ts';

type Exchange = readonly [command: string, reply: string];

const UNKNOWN = "-ERR unknown command 'X', with args beginning with: 'orders' 'secret' ";
const SYNTAX = '-ERR syntax error';
const IN_SCRIPT = '-ERR Unknown Redis command called from script script: 52, on @user_script:1.';
const SCRIPT = "redis.call('get',KEYS[1]);redis.call('delex',KEYS[1],'ifeq','secret')";
const ACQUIRE: Exchange = ['SET orders secret NX', '+OK'];
const DELEX: Exchange = ['DELEX orders IFEQ secret', UNKNOWN];
const RENEW: Exchange = ['SET orders secret IFEQ secret', SYNTAX];
const LUA_RELEASE: Exchange = ["EVAL redis.call('del',KEYS[1]) 1 orders", ':1'];

const play = (exchanges: readonly Exchange[]) => {
  const support = new CommandSupport();
  const replies: unknown[] = [];
  const protocol = openRedisProxy({
    servers: [],
    keys: new LockKeys({ exact: ['orders'] }),
    clock: { now: () => 0 } as KindContext['clock'],
    write() {},
    onCommandSign: (sign) =>
      support.add(sign, { version: { product: 'redis', number: '7.0.15' }, isBuiltIn: true }),
  }).protocol?.({
    by: 'c1',
    node: 'redis-1',
    connection: 1,
    newId: () => 1,
    toServer() {},
    toClient: (_, reply) => replies.push(reply),
  });
  for (const [command, reply] of exchanges) {
    protocol?.fromClient(encodeCommand(...command.split(' ')));
    protocol?.fromServer(Buffer.from(`${reply}\r\n`));
  }
  const { sentence } = support.explain(new UsageError('it failed')) as UsageError;
  return { sentence, warning: support.warning, replies };
};

it.each<[string, Exchange[]]>([
  ['DELEX IFEQ as unknown. That needs Redis 8.4', [ACQUIRE, DELEX, ACQUIRE]],
  ['SET IFEQ because of its options', [ACQUIRE, RENEW, LUA_RELEASE, ACQUIRE]],
  ['DELIFEQ as unknown. That needs Valkey 9.0', [['DELIFEQ orders secret', UNKNOWN]]],
  [
    'HEXPIRE as unknown',
    [
      ['HSET cart a 1', ':1'],
      ['HEXPIRE cart 9 FIELDS 1 a', UNKNOWN],
      ['HSET cart a 1', ':0'],
    ],
  ],
  ['JSON.SET as unknown', [['JSON.SET cart $ secret', UNKNOWN]]],
  ['OBJECT NEW as unknown', [['OBJECT NEW secret', "-ERR unknown subcommand 'NEW'."]]],
  ['DELEX IFEQ in the Lua script', [[`EVAL ${SCRIPT} 1 orders`, IN_SCRIPT]]],
  [
    'DELEX IFEQ in the Lua function free',
    [
      [`FUNCTION LOAD register_function('free',${SCRIPT})`, '+lock'],
      ['FCALL free 1 orders', IN_SCRIPT],
    ],
  ],
  [
    'SET IFEQ',
    [
      ['MULTI', '+OK'],
      [RENEW[0], '+QUEUED'],
      ['EXPIRE orders 1', '+QUEUED'],
      ['EXEC', `*2\r\n${SYNTAX}\r\n:1`],
    ],
  ],
])('names the refusal of %s', (words, exchanges) => {
  const result = play(exchanges);
  expect(result.sentence).toContain(`Redis 7.0.15 refused the command ${words}`);
  expect(result.sentence).toContain('--redis-version');
  expect(JSON.stringify(result)).not.toContain('secret');
});

it.each<[string, Exchange[]]>([
  [
    'a handshake',
    [
      ['HELLO 3', UNKNOWN],
      ['CLIENT SETINFO a b', "-ERR unknown subcommand 'SETINFO'."],
    ],
  ],
  ['a fallback on a script', [ACQUIRE, DELEX, LUA_RELEASE, ACQUIRE, DELEX]],
  ['a fallback that reads first', [DELEX, ['GET orders', '+a'], ['DEL orders', ':1']]],
  ['a fallback on WAIT', [ACQUIRE, ['WAITAOF 1 0 9', UNKNOWN], ['WAIT 1 9', ':1']]],
  ['an error of another kind', [['INCR orders', '-ERR value is not an integer']]],
])('does not blame %s', (_, exchanges) => {
  expect(play(exchanges)).toMatchObject({ sentence: 'it failed', warning: undefined });
});

it('warns of a command on other keys only if it is sent again', () => {
  const probe: Exchange = ['DELEX probe', UNKNOWN];
  expect(play([probe]).warning).toBeUndefined();
  expect(play([probe, probe]).warning).toContain('DELEX');
});
