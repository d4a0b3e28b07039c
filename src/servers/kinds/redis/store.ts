/**
 * Saves and restores the keys of one Redis, in all its databases, with DUMP and RESTORE. The unit
 * of comparison and restoring is a part: one key, named `database:key`.
 */

import { createHash } from 'node:crypto';
import { Redis } from 'ioredis';
import { within } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import type { Endpoint } from '../../../model/topology.ts';
import { checkSize, STATEMENT_LIMIT, type Store, UnrestorableData } from '../../store.ts';
import type { PrimaryKeys } from './key-changes.ts';
import { readKey, textOfBytes } from './key-text.ts';
import { stateCommandsOf } from './state-commands.ts';
import { WATCH_CLIENT } from './watch-client.ts';

export interface RedisStore extends Store<ReadonlyMap<string, Dump>> {
  /**
   * Undefined if the server is a replica, is down, or does not begin to answer within `limit`.
   * @throws UnrestorableData if there are too many keys, or the error with which Redis refuses
   */
  readKeys(limit: Millis): Promise<PrimaryKeys | undefined>;
  /** A text that changes with each command that may change more than keys. */
  stateCommands(): Promise<string>;
}

interface Dump {
  readonly value: Buffer;
  /** The remaining time to live, or 0 if the key does not expire. */
  readonly ttl: Millis;
}

/** Keys are arbitrary bytes, and this encoding turns them into strings without loss. */
const KEY_ENCODING = 'latin1';

/**
 * Keys are read in pipelines of this size. With all keys in one, the last commands could time out
 * while they wait.
 */
const BATCH_SIZE = 1_000;

const keyOf = (part: string): Buffer =>
  Buffer.from(part.slice(part.indexOf(':') + 1), KEY_ENCODING);

/**
 * Reads the keys of each database that this INFO output lists, and returns them by `database:name`.
 * `read` gives undefined for a key that has gone in the meantime.
 */
const readEach = async <T>(
  client: Redis,
  info: string,
  read: (client: Redis, key: Buffer) => Promise<T | undefined>,
  nameOf: (key: Buffer) => string,
): Promise<Map<string, T>> => {
  const values = new Map<string, T>();
  for (const [, db = '', count] of info.matchAll(/^db(\d+):keys=(\d+)/gm)) {
    checkSize(values.size + Number(count), 'keys');
    await client.select(db);
    const add = async (key: Buffer): Promise<void> => {
      const value = await read(client, key);
      if (value) values.set(`${db}:${nameOf(key)}`, value);
    };
    const keys = await client.keysBuffer('*');
    for (let start = 0; start < keys.length; start += BATCH_SIZE) {
      await Promise.all(keys.slice(start, start + BATCH_SIZE).map(add));
    }
  }
  return values;
};

const dumpKey = async (client: Redis, key: Buffer): Promise<Dump | undefined> => {
  const [ttl, value] = await Promise.all([client.pttl(key), client.dumpBuffer(key)]);
  // RESTORE takes 0 for "no expiry", so 1 ms is added, or a key in its last millisecond would live
  // for ever.
  return value ? { value, ttl: ttl < 0 ? 0 : ttl + 1 } : undefined;
};

/** Dumps all keys, by part. A replica yields none, since its keys are its primary's. */
const dumpAll = async (client: Redis): Promise<Map<string, Dump>> => {
  const info = await client.info();
  if (!info.includes('role:master')) return new Map();
  return readEach(client, info, dumpKey, (key) => key.toString(KEY_ENCODING));
};

/**
 * Saves memory by reusing the bytes of an earlier dump if they are equal. A new value is copied,
 * since it is a slice of a larger reply, all of which it would keep in memory.
 */
const sharedWith = (earlier: Dump | undefined, { value, ttl }: Dump): Dump => {
  if (!earlier?.value.equals(value)) return { value: Buffer.from(value), ttl };
  return earlier.ttl === ttl ? earlier : { value: earlier.value, ttl };
};

const readPrimary = async (client: Redis, limit: Millis): Promise<PrimaryKeys | undefined> => {
  const info = await within(limit, 'INFO', client.info());
  if (!info.includes('role:master')) return undefined;
  return {
    keys: await readEach(client, info, readKey, textOfBytes),
    replicationId: /^master_replid:(\w+)/m.exec(info)?.[1],
    replacedId: /^master_replid2:(\w+)/m.exec(info)?.[1],
  };
};

/** Whether a fault can explain the error, as opposed to a missing permission or too many keys. */
const isOutage = (error: Error): boolean =>
  error.name === 'ReplyError'
    ? /^(?:LOADING|CLUSTERDOWN|MASTERDOWN|MOVED)\b/.test(error.message)
    : !(error instanceof UnrestorableData);

/** The time to live is not compared, since it shrinks by itself. */
const isSame = (one: Dump | undefined, other: Dump | undefined): boolean =>
  one !== undefined &&
  other?.value.equals(one.value) === true &&
  (one.ttl === 0) === (other.ttl === 0);

/** Restores the changed keys in one transaction, so that no client sees only some of them. */
const restore = async (
  client: Redis,
  saved: ReadonlyMap<string, Dump>,
  shouldRestore: (name: string) => boolean,
): Promise<void> => {
  const current = await dumpAll(client);
  const changed = [...new Set([...saved.keys(), ...current.keys()])].filter(
    (part) => !isSame(saved.get(part), current.get(part)) && shouldRestore(keyOf(part).toString()),
  );
  if (changed.length === 0) return;
  const transaction = client.multi();
  for (const part of changed) {
    const dump = saved.get(part);
    transaction.select(Number.parseInt(part, 10));
    if (dump) transaction.restore(keyOf(part), dump.ttl, dump.value, 'REPLACE');
    else transaction.del(keyOf(part));
  }
  // If Redis refuses to queue a command, its reply to EXEC does not say why. ioredis has the reason
  // in `previousErrors`.
  const replies = await transaction.exec().catch((error: Error & { previousErrors?: Error[] }) => {
    throw error.previousErrors?.[0] ?? error;
  });
  const failure = replies?.find(([error]) => error)?.[0];
  if (failure) throw failure;
};

export const redisStore = (endpoint: Endpoint): RedisStore => {
  const withClient = async <T>(work: (client: Redis) => Promise<T>): Promise<T> => {
    const client = new Redis({
      ...endpoint,
      connectionName: WATCH_CLIENT, // so that it is not mistaken for a client under test
      commandTimeout: STATEMENT_LIMIT,
      retryStrategy: () => null,
    });
    client.on('error', () => {}); // every command reports its own failure
    return work(client).finally(() => client.disconnect());
  };
  return {
    readKeys: (limit) =>
      withClient((client) => readPrimary(client, limit)).catch((error: Error) =>
        isOutage(error) ? undefined : Promise.reject(error),
      ),
    stateCommands: () => withClient(stateCommandsOf),
    async fingerprints() {
      const dumps = await withClient(dumpAll);
      return new Map(
        [...dumps].map(([part, { value }]) => [
          part,
          createHash('sha1').update(value).digest('hex'),
        ]),
      );
    },
    async save(earlier) {
      const dumps = await withClient(dumpAll);
      return new Map(
        [...dumps].map(([part, dump]) => [part, sharedWith(earlier?.get(part), dump)]),
      );
    },
    restore: (saved, shouldRestore) =>
      withClient((client) => restore(client, saved, shouldRestore)),
  };
};
