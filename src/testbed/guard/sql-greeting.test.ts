import { expect, it } from 'vitest';
import { sqlProductOf } from './sql-greeting.ts';

const hex = (text: string, rest = ''): Buffer =>
  Buffer.concat([Buffer.from(text, 'hex'), Buffer.from(rest, 'latin1')]);

it.each([
  ['PostgreSQL', 'a request for TLS', hex('0000000804d2162f')],
  ['PostgreSQL', 'a request for GSSAPI', hex('0000000804d21630')],
  ['PostgreSQL', 'protocol 3.0', hex('0000001200030000', 'user\0dev\0\0')],
  ['PostgreSQL', 'protocol 3.2', hex('0000001200030002', 'user\0dev\0\0')],
  ['PostgreSQL', 'direct TLS', hex('160301020001', '\x00\x10\x00\x0d\x00\x0b\x0apostgresql')],
  ['SQL Server', 'PRELOGIN', hex('1201002f0000010000001a0006')],
  ['Oracle', 'CONNECT', hex('004a000001000000013f012c')],
])('recognises %s by %s', (product, _, client) => {
  expect(sqlProductOf(client)).toBe(product);
});

it.each([
  ['HTTP', hex('', 'GET /postgresql HTTP/1.1\r\n')],
  ['HTTPS to a host named postgresql', hex('160301020001', '\x00\x0epostgresql.org\x02h2')],
  ['Redis', hex('', '*1\r\n$4\r\nPING\r\n')],
  ["Kafka's request for metadata", hex('000000120003000000000001', '\x00\x04shop')],
  ['MongoDB', hex('3a0000000100000000000000d4070000')],
  ['AMQP', hex('', 'AMQP\0\0\x09\x01')],
  ['SMTP', hex('', 'EHLO shop\r\n')],
  ['the first half of a request for TLS', hex('00000008')],
])('leaves %s alone', (_, client) => {
  expect(sqlProductOf(client)).toBeUndefined();
});
