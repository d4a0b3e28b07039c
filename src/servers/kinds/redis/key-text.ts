/** Reads a key as a text that is equal for equal contents, however Redis has encoded them. */

import { isUtf8 } from 'node:buffer';
import { hash } from 'node:crypto';
import type { Redis } from 'ioredis';
import { registersOf } from './hyperloglog.ts';
import type { KeyContent } from './key-mirror.ts';

export const textOfBytes = (bytes: Buffer): string =>
  isUtf8(bytes) ? bytes.toString() : `0x${bytes.toString('hex')}`;

const digestOf = (type: string, bytes: Uint8Array): string => `${type}:${hash('sha1', bytes)}`;

const textOfString = (bytes: Buffer): string => {
  const registers = registersOf(bytes);
  return registers ? digestOf('hyperloglog', registers) : textOfBytes(bytes);
};

/** JSON has no number for `inf` and `-inf`, so they stay strings. */
const scoreOf = (bytes: Buffer): number | string =>
  bytes.includes('inf') ? bytes.toString() : Number(bytes.toString());

/** Turns `[name, value, name, value, …]` into JSON with sorted names. */
const jsonObjectOf = (
  reply: readonly Buffer[],
  parse: (bytes: Buffer) => number | string = textOfBytes,
): string => {
  const members = reply.flatMap((name, index) => {
    const value = reply[index + 1];
    if (index % 2 === 1 || !value) return [];
    return `${JSON.stringify(textOfBytes(name))}:${JSON.stringify(parse(value))}`;
  });
  return `{${members.sort().join()}}`;
};

/**
 * Returns null if the key has gone. An empty collection counts as gone, because Redis deletes a
 * collection with its last member. Only a stream can exist while it is empty.
 */
const readValue = async (client: Redis, key: Buffer, type: string): Promise<string | null> => {
  // The command must be in upper case. Otherwise ioredis turns the reply to HGETALL into an object,
  // and decodes its field names as text.
  const readMembers = async (command: string, ...range: string[]): Promise<Buffer[] | null> => {
    const reply = (await client.callBuffer(command, key, ...range)) as Buffer[];
    return reply.length > 0 ? reply : null;
  };
  switch (type) {
    case 'none':
      return null;
    case 'string': {
      const bytes = await client.getBuffer(key);
      return bytes && textOfString(bytes);
    }
    case 'hash': {
      const fields = await readMembers('HGETALL');
      return fields && jsonObjectOf(fields);
    }
    case 'list': {
      const items = await readMembers('LRANGE', '0', '-1');
      return items && JSON.stringify(items.map(textOfBytes));
    }
    case 'set': {
      const members = await readMembers('SMEMBERS');
      return members && JSON.stringify(members.map(textOfBytes).sort());
    }
    case 'zset': {
      const members = await readMembers('ZRANGE', '0', '-1', 'WITHSCORES');
      return members && jsonObjectOf(members, scoreOf);
    }
    case 'stream': {
      const entries = await client.xrangeBuffer(key, '-', '+');
      return `[${entries.map(([, fields]) => jsonObjectOf(fields)).join()}]`;
    }
    default: {
      const dump: Buffer | null = await client.dumpBuffer(key);
      return dump && digestOf(type, dump);
    }
  }
};

/**
 * Undefined if the key has gone. Keys that are read concurrently share the same two round trips.
 */
export const readKey = async (
  client: Redis,
  key: Buffer,
): Promise<KeyContent<string> | undefined> => {
  const type = await client.type(key);
  try {
    const value = await readValue(client, key, type);
    return value === null ? undefined : { type, value };
  } catch (error) {
    // The application has just replaced the key with one of another type.
    if (String(error).includes('WRONGTYPE')) return await readKey(client, key);
    throw error;
  }
};
