/**
 * Feeds the recorded bytes of a connection to one of the proxy's parsers, without a server or a
 * socket, and returns the queries and replies that the parser has found, as text.
 */
import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { clockFrom } from '../../../model/time.ts';
import { type LockKeySpec, LockKeys } from './lock-keys.ts';
import type { OpenKindProxy, Query, Reply } from './protocol.ts';

type Side = 'client' | 'server';
/** The chunks of one connection in their order, each with its sender. */
export type Traffic = readonly (readonly [Side, Buffer])[];

/**
 * Loads the traffic of one client from a JSON file. The file has recordings of real clients and
 * servers: for each client's name, its chunks in base64.
 */
export const captured = (file: URL, client: string): Traffic =>
  (JSON.parse(readFileSync(file, 'utf8'))[client] as [Side, string][]).map(([side, bytes]) => [
    side,
    Buffer.from(bytes, 'base64'),
  ]);

const traitsInWords = ({ traits }: Query): string =>
  [traits?.use, traits?.takesLock, traits?.releasesLock && 'releases']
    .filter(Boolean)
    .map((trait) => ` [${trait}]`)
    .join('');

const outcomeInWords = ({ error, refused }: Reply): string =>
  `${error ? 'error: ' : ''}${refused ? 'refused: ' : ''}`;

/** The key of the lock, or else what the proxy knows in a trial of the data. */
type Keys = string | LockKeySpec;
export const IN_TRIAL: Keys = { exact: [], patterns: ['*'], mode: 'data' };

/** Feeds the traffic in chunks of at most `size` bytes. */
const replayInChunks = (
  open: OpenKindProxy,
  key: Keys,
  traffic: Traffic,
  size: number,
): string[] => {
  const lines: string[] = [];
  const passed: Record<Side, Buffer[]> = { client: [], server: [] };
  let lastId = 0;
  const kind = open({
    servers: [{ name: 'a', role: 'other' }],
    keys: new LockKeys(typeof key === 'string' ? { exact: [key] } : key),
    clock: clockFrom('0'),
    write() {},
  });
  const protocol = kind.protocol?.({
    by: 'c1',
    node: 'a',
    connection: 1,
    newId: () => ++lastId,
    toServer(bytes, query) {
      passed.client.push(bytes);
      if (query) {
        const marks = `${query.listens ? ' (listens)' : ''}${key === IN_TRIAL ? traitsInWords(query) : ''}`;
        lines.push(`${query.id} ${query.topic}: ${query.text}${marks}`);
      }
    },
    toClient(bytes, reply) {
      passed.server.push(bytes);
      if (reply) {
        lines.push(`  ${reply.request ?? '-'} ${outcomeInWords(reply)}${reply.text}`);
      }
    },
  });
  const sides = {
    client: (chunk: Buffer) => protocol?.fromClient(chunk),
    server: (chunk: Buffer) => protocol?.fromServer(chunk),
  };
  for (const [side, bytes] of traffic) {
    for (let at = 0; at < bytes.length; at += size) {
      try {
        sides[side](bytes.subarray(at, at + size));
      } catch {
        expect(protocol?.unread(side)).toEqual(bytes.subarray(at, at + size));
        return [...lines, 'unreadable'];
      }
    }
  }
  for (const side of ['client', 'server'] as const) {
    const sent = traffic.flatMap(([sender, bytes]) => (sender === side ? [bytes] : []));
    expect(Buffer.concat(passed[side]).equals(Buffer.concat(sent))).toBe(true);
  }
  return lines;
};

/**
 * Checks that all bytes pass unchanged, and that the messages do not depend on how the bytes are
 * split.
 * @returns a line for each message
 */
export const replay = (open: OpenKindProxy, key: Keys, traffic: Traffic): string => {
  const whole = replayInChunks(open, key, traffic, Number.POSITIVE_INFINITY);
  for (const size of [1, 2, 7, 64]) expect(replayInChunks(open, key, traffic, size)).toEqual(whole);
  return whole.join('\n');
};
