import { once } from 'node:events';
import { duplexPair } from 'node:stream';
import { type ConnectionOptions, connect } from 'node:tls';
import { expect, it } from 'vitest';
import { isWholeOpening, openingOf } from './opening.ts';

const GET = 'GET /a HTTP/1.1\r\nHost: API.example.com:8080\r\n\r\n';
const bytesOf = (text: string): Buffer => Buffer.from(text, 'latin1');

const helloOf = async (options: ConnectionOptions): Promise<Buffer> => {
  const [socket, server] = duplexPair();
  const client = connect({ ...options, socket });
  const [hello] = await once(server, 'data');
  client.on('error', () => {}).destroy();
  return hello;
};

it.each([
  ['*2\r\n$5\r\nHELLO\r\n$1\r\n3\r\n', 'Redis', undefined],
  ['\x40\x01\0\0\x01\0\0\0\0\0\0\0\xd4\x07\0\0', 'MongoDB', undefined],
  [GET, 'HTTP read', 'api.example.com'],
  [`${GET}DELETE /a HTTP/1.1\r\n`, 'HTTP write', 'api.example.com'],
  ['OPTIONS / HTTP/1.1\r\nAccess-Control-Request-Method: POST \r\n\r\n', 'HTTP read', undefined],
  ['AMQP\0\0\x09\x01', undefined, undefined],
  ['', undefined, undefined],
])('reads %j as %s', (text, protocol, host) => {
  expect(openingOf(bytesOf(text))).toEqual({ protocol, host });
});

it.each([
  [{ servername: 'Api.Example.com', ALPNProtocols: ['h2'] }, 'TLS', 'api.example.com'],
  [{ servername: 'db.example.com', ALPNProtocols: ['postgresql'] }, 'PostgreSQL', 'db.example.com'],
  [{}, 'TLS', undefined],
])('reads the hello of a TLS client with %j', async (options, protocol, host) => {
  expect(openingOf(await helloOf(options))).toEqual({ protocol, host });
});

it('waits for the rest of an opening that may still name its host, and reads any part of it', async () => {
  for (const whole of [await helloOf({ servername: 'example.com' }), bytesOf(GET)]) {
    expect(isWholeOpening(whole)).toBe(true);
    for (let size = 5; size < whole.length; size += 1) {
      expect(isWholeOpening(whole.subarray(0, size))).toBe(false);
      expect(openingOf(whole.subarray(0, size)).protocol).toBeDefined();
    }
  }
});
