import { expect, it } from 'vitest';
import { clockFrom } from '../../../model/time.ts';
import { isMysqlGreeting } from '../../links/mysql-greeting.ts';
import type { ConnectionContext, Query, Reply } from '../../links/proxy/protocol.ts';
import { describeMysql, mysqlProtocol } from './proxy.ts';
import { MysqlTls } from './proxy-tls.ts';

const packet = (sequence: number, ...parts: (string | number[])[]) => {
  const body = Buffer.concat(parts.map((part) => Buffer.from(part)));
  return Buffer.concat([Buffer.from([body.length, 0, 0, sequence]), body]);
};

const connection = (flags = [0x00, 0x02], attributes = '') => {
  const seen = { queries: [] as Query[], replies: [] as Reply[], sent: [] as Buffer[] };
  const context: ConnectionContext = {
    by: 'c1',
    node: 'data',
    connection: 1,
    newId: () => seen.queries.length + 1,
    toServer: (bytes, query) => seen.sent.push(bytes) && query && seen.queries.push(query),
    toClient: (_, reply) => reply && seen.replies.push(reply),
  };
  const protocol = mysqlProtocol(context, clockFrom('0'), new MysqlTls());
  protocol.fromClient(packet(1, flags, [0, 0], 'app', attributes));
  protocol.fromServer(packet(2, [0, 0, 0, 2, 0]));
  return { protocol, ...seen };
};

it.each([
  `"secret"`,
  `'it\\'s secret'`,
  `'secret''s' # secret`,
  `/* it's */ 'secret'`,
  `'secret`,
  '4111',
])('hides the value in %s', (value) => {
  expect(describeMysql(`UPDATE \`cards\` SET number = ${value}`).sql).toBe(
    'UPDATE cards SET number = ?',
  );
});

it.each([
  [
    '\x0c_client_name\x07pymysql\x0f_client_version\x051.1.0\x04user\x03ann',
    { library: 'pymysql', version: '1.1.0' },
  ],
  ['\x0c_client_name\x11MySQL Connector/J', { library: 'MySQL Connector/J' }],
  ['\x0c_client_name\x07pym', undefined],
  ['\x0c_client_name\x02\x1b[', undefined],
  ['', undefined],
])('reads the client library from the attributes %j of a login', (attributes, clue) => {
  const { protocol, queries } = connection(undefined, attributes);
  protocol.fromClient(packet(0, [3], `select '${attributes}'`));
  expect(queries.map(({ client }) => client)).toEqual([clue, undefined]);
});

it('knows a greeting', () => {
  expect([packet(0, [10], '10.11.14'), Buffer.from('INFO {}\r\n')].map(isMysqlGreeting)).toEqual([
    true,
    false,
  ]);
});

it('names a prepared statement that arrives byte by byte, and passes every byte on', () => {
  const { protocol, queries, replies, sent } = connection();
  protocol.fromClient(packet(0, [0x16], 'DELETE FROM carts WHERE id = ?'));
  protocol.fromServer(packet(1, [0, 7, 0, 0, 0, 0, 0, 0, 0]));
  const execute = packet(0, [0x17, 7, 0, 0, 0], 'secret');
  for (const byte of execute) protocol.fromClient(Buffer.from([byte]));
  protocol.fromServer(packet(1, [0, 1, 0xfc, 0, 4, 3, 0]));
  expect(queries.map(({ text }) => text)).toEqual([
    'connect',
    'prepare',
    'DELETE FROM carts WHERE id = ?',
  ]);
  expect(replies.at(-1)).toEqual({ request: 3, text: 'OK', deferred: true });
  expect(sent.at(-1)).toEqual(execute);
});

it('counts bursts on a compressed connection', () => {
  expect(connection([0x20, 0x02]).queries).toMatchObject([{ topic: 'burst' }]);
});

it('gives the error of a held commit in place of the last packet of a result set', () => {
  const { protocol, queries } = connection();
  const query = packet(0, [0x03], 'INSERT INTO seats VALUES (1) RETURNING id');
  protocol.fromClient(query);
  const split = protocol.split?.(queries.at(-1) as Query, query);
  const ok = packet(1, [0, 0, 0, 3, 0, 0, 0]);
  const eof = (sequence: number, status: number) => packet(sequence, [0xfe, 0, 0, status, 0]);
  const rows = (status: number) => [
    packet(1, [1]),
    packet(2, [3], 'def'),
    eof(3, status),
    packet(4, [1], '1'),
  ];
  const deadlock = (sequence: number) => packet(sequence, [0xff, 0xbd, 0x04], '#40001');
  for (const byte of Buffer.concat([ok, ...rows(3), eof(5, 3)])) {
    split?.fromServer(Buffer.from([byte]));
  }
  expect(split).toMatchObject({ hasRun: true, hasEnded: false });
  split?.fromServer(deadlock(1));
  expect(split?.takeReply()).toEqual(Buffer.concat([...rows(2), deadlock(5)]));
});

it('takes DO for a ping unless it calls a function', () => {
  const uses = ['DO 1', 'DO pay(1)'].map((sql) => describeMysql(sql).traits.use);
  expect(uses).toEqual(['chatter', 'unknown']);
});
