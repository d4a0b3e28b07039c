import { expect, it } from 'vitest';
import { sqlProductOf } from './sql-greeting.ts';

const hex = (text: string, rest = ''): Buffer =>
  Buffer.concat([Buffer.from(text, 'hex'), Buffer.from(rest, 'latin1')]);
const SILENT = Buffer.alloc(0);

it.each([
  ['PostgreSQL', 'a request for TLS', hex('0000000804d2162f'), SILENT],
  ['PostgreSQL', 'a request for GSSAPI', hex('0000000804d21630'), SILENT],
  ['PostgreSQL', 'protocol 3.0', hex('0000001200030000', 'user\0dev\0\0'), SILENT],
  ['PostgreSQL', 'protocol 3.2', hex('0000001200030002', 'user\0dev\0\0'), SILENT],
  [
    'PostgreSQL',
    'direct TLS',
    hex('160301020001', '\x00\x10\x00\x0d\x00\x0b\x0apostgresql'),
    SILENT,
  ],
  ['MySQL', 'version 8', hex('20000001'), hex('490000000a', '8.4.2\0')],
  ['MySQL', 'MariaDB', hex('20000001'), hex('6e0000000a', '5.5.5-10.11.6-MariaDB\0')],
  ['MySQL', 'the X Protocol', hex('0100000001'), hex('050000000b08051a00')],
  ['SQL Server', 'PRELOGIN', hex('1201002f0000010000001a0006'), SILENT],
  ['Oracle', 'CONNECT', hex('004a000001000000013f012c'), SILENT],
])('recognises %s by %s', (product, _, client, server) => {
  expect(sqlProductOf({ client, server })).toBe(product);
});

it.each([
  ['a check for an open port of MySQL', SILENT, hex('490000000a', '8.4.2\0')],
  ['HTTP', hex('', 'GET /postgresql HTTP/1.1\r\n'), SILENT],
  ['HTTPS to a host named postgresql', hex('160301020001', '\x00\x0epostgresql.org\x02h2'), SILENT],
  ['Redis', hex('', '*1\r\n$4\r\nPING\r\n'), hex('', '+PONG\r\n')],
  ["Kafka's request for metadata", hex('000000120003000000000001', '\x00\x04shop'), SILENT],
  ['MongoDB', hex('3a0000000100000000000000d4070000'), SILENT],
  ['AMQP', hex('', 'AMQP\0\0\x09\x01'), SILENT],
  ['SMTP', hex('', 'EHLO shop\r\n'), hex('', '220 ready\r\n')],
  ['the first half of a request for TLS', hex('00000008'), SILENT],
])('leaves %s alone', (_, client, server) => {
  expect(sqlProductOf({ client, server })).toBeUndefined();
});
