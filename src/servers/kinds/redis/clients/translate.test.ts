/**
 * The replies of sentinels and cluster nodes that seven clients read, with our links in the place
 * of announced addresses.
 */
import { isIP } from 'node:net';
import { describe, expect, it } from 'vitest';
import type { Address } from '../../../../model/topology.ts';
import { addressTranslator } from './translate.ts';

const LINKS: Readonly<Record<string, Address>> = {
  'redis-6:6406': { host: '127.0.0.1', port: 41_006 },
  'redis-7:6407': { host: '127.0.0.1', port: 41_007 },
  '127.0.0.1:6407': { host: '127.0.0.1', port: 41_007 },
};
/** Sentinels announce an address that all share, or that of their network namespace. */
const mapAddress = (host: string, port: string): Address | undefined =>
  LINKS[`${host}:${port}`] ??
  (port === '26401' && isIP(host) !== 0 ? { host: '127.0.0.1', port: 42_001 } : undefined);

const bulk = (text: string): string => `$${text.length}\r\n${text}\r\n`;
const array = (...texts: readonly string[]): string =>
  `*${texts.length}\r\n${texts.map(bulk).join('')}`;

const REPLIES = [
  [array('redis-6', '6406'), array('127.0.0.1', '41006')],
  [
    `*1\r\n%2\r\n${['ip', 'redis-7', 'port', '6407'].map(bulk).join('')}`,
    `*1\r\n%2\r\n${['ip', '127.0.0.1', 'port', '41007'].map(bulk).join('')}`,
  ],
  [
    array('ip', '127.13.0.4', 'port', '26401', 'quorum', '2'),
    array('ip', '127.0.0.1', 'port', '42001', 'quorum', '2'),
  ],
  [
    `>3\r\n${['message', '+switch-master', 'locks redis-6 6406 redis-7 6407'].map(bulk).join('')}`,
    `>3\r\n${['message', '+switch-master', 'locks 127.0.0.1 41006 127.0.0.1 41007'].map(bulk).join('')}`,
  ],
  [
    bulk('master0:name=locks,address=redis-6:6406,slaves=2'),
    bulk('master0:name=locks,address=127.0.0.1:41006,slaves=2'),
  ],
  // Replies of cluster nodes about each other.
  [
    `*3\r\n:0\r\n:5460\r\n*2\r\n${bulk('redis-6')}:6406\r\n`,
    `*3\r\n:0\r\n:5460\r\n*2\r\n${bulk('127.0.0.1')}:41006\r\n`,
  ],
  [
    `*8\r\n${bulk('port')}:6407\r\n${['ip', '127.0.0.1', 'endpoint', '127.0.0.1', 'role', 'master'].map(bulk).join('')}`,
    `*8\r\n${bulk('port')}:41007\r\n${['ip', '127.0.0.1', 'endpoint', '127.0.0.1', 'role', 'master'].map(bulk).join('')}`,
  ],
  ['-MOVED 8718 127.0.0.1:6407\r\n', '-MOVED 8718 127.0.0.1:41007\r\n'],
  [
    bulk('4f 127.0.0.1:6407@26407 master - 0 0 2 connected'),
    bulk('4f 127.0.0.1:41007@26407 master - 0 0 2 connected'),
  ],
  ['+PONG\r\n', '+PONG\r\n'],
  ['*-1\r\n', '*-1\r\n'],
  ['$-1\r\n', '$-1\r\n'],
  ['*0\r\n', '*0\r\n'],
  ['_\r\n', '_\r\n'],
  ['|1\r\n+ttl\r\n:3\r\n:42\r\n', '|1\r\n+ttl\r\n:3\r\n:42\r\n'],
  [array('other-6', '6406', 'redis-60', '6406'), array('other-6', '6406', 'redis-60', '6406')],
] as const;

describe('a reply', () => {
  it.each(REPLIES)('%j gets the addresses of our links', (reply, wanted) => {
    expect(addressTranslator(mapAddress)()(Buffer.from(reply)).toString()).toBe(wanted);
  });

  it('keeps long and binary strings beside an address', () => {
    const other = '\xff\xc3\xa9\x80'.repeat(100_000);
    const reply = Buffer.from(`*2\r\n$-1\r\n${array('redis-6', '6406', other)}`, 'latin1');
    const translate = addressTranslator(mapAddress)();
    const out = Buffer.concat([
      translate(reply.subarray(0, 300_000)),
      translate(reply.subarray(300_000)),
    ]);
    expect(out.toString('latin1') === `*2\r\n$-1\r\n${array('127.0.0.1', '41006', other)}`).toBe(
      true,
    );
  });

  it('passes unchanged if it is no RESP', () => {
    const translate = addressTranslator(mapAddress)();
    expect(
      ['HTTP/1.1 400', ' redis-6:6406']
        .map((text) => translate(Buffer.from(text)).toString())
        .join(''),
    ).toBe('HTTP/1.1 400 redis-6:6406');
  });

  it('is the same however the stream is split', () => {
    const all = Buffer.from(REPLIES.map(([reply]) => reply).join(''));
    const wanted = REPLIES.map(([, changed]) => changed).join('');
    for (let at = 0; at <= all.length; at += 1) {
      const translate = addressTranslator(mapAddress)();
      const out = Buffer.concat([translate(all.subarray(0, at)), translate(all.subarray(at))]);
      expect(out.toString(), `cut at ${at}`).toBe(wanted);
    }
  });
});
