import { expect, it } from 'vitest';
import { ProtocolReader } from './protocol-reader.ts';

const GET = 'GET /a HTTP/1.1\r\nHost: x\r\n\r\n';

const read = (chunks: string[], greeting = '') => {
  const reader = new ProtocolReader();
  reader.readServer(Buffer.from(greeting));
  return chunks.map((chunk) => reader.readClient(Buffer.from(chunk, 'latin1')));
};

it.each([
  [
    ['*2\r\n$5\r\nHELLO\r\n$1\r\n3\r\n', '*1\r\n$4\r\nPING\r\n'],
    ['Redis', undefined],
  ],
  [
    ['*1\r', '\n$7\r\nFLUSHDB\r\n'],
    [undefined, 'Redis'],
  ],
  [
    ['\x40\x01\0\0\x01\0\0\0', '\0\0\0\0\xd4\x07\0\0'],
    [undefined, 'MongoDB'],
  ],
  [['SET a 1\r\n'], ['Redis']],
  [['set a 0 0 1\r\nx\r\n'], [undefined]],
  [
    [GET, GET, 'PO', 'ST /buy HTTP/1.1\r\n'],
    ['HTTP read', undefined, undefined, 'HTTP write'],
  ],
  [[`${GET}DELETE /a HTTP/1.1\r\n`], ['HTTP write']],
  [['OPTIONS / HTTP/1.1\r\nAccess-Control-Request-Method: POST \r\n\r\n'], ['HTTP read']],
  [
    ['\x16\x03\x01', '\x0apostgresql'],
    ['TLS', 'PostgreSQL'],
  ],
])('reads %j as %j', (chunks, protocols) => {
  expect(read(chunks)).toEqual(protocols);
});

it('does not take a mail server for Redis', () => {
  expect(read(['AUTH PLAIN\r\n'], '+OK POP3 ready\r\n')).toEqual([undefined]);
});
