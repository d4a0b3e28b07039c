/**
 * Saves and restores the keys of one Redis, in all its databases, with DUMP and RESTORE. A test of
 * the application's data uses it to start each trial (one race or fault) from the same state. The
 * unit of comparison and restoring is a part: one key, named `database:key`.
 */

import { createHash } from 'node:crypto';
import { Redis } from 'ioredis';
import type { Millis } from '../../../model/time.ts';
import type { Endpoint } from '../../../model/topology.ts';
import { checkSize, STATEMENT_LIMIT, type Store } from '../../store.ts';
import { WATCH_CLIENT } from './watch-client.ts';

interface Dump {
  readonly value: Buffer;
  /** The remaining time to live, or 0 if the key does not expire. */
  readonly ttl: Millis;
}

/** Keys are arbitrary bytes, and this encoding turns them into strings without loss. */
const KEY_ENCODING = 'latin1';

const keyOf = (part: string): Buffer =>
  Buffer.from(part.slice(part.indexOf(':') + 1), KEY_ENCODING);

/** Dumps all keys, by part. A replica yields none, since its keys are its primary's. */
const dumpAll = async (client: Redis): Promise<Map<string, Dump>> => {
  const dumps = new Map<string, Dump>();
  const info = await client.info();
  if (!info.includes('role:master')) return dumps;
  for (const [, db = '', count] of info.matchAll(/^db(\d+):keys=(\d+)/gm)) {
    checkSize(dumps.size + Number(count), 'keys');
    await client.select(db);
    const dump = async (key: Buffer): Promise<void> => {
      const [ttl, value] = await Promise.all([client.pttl(key), client.dumpBuffer(key)]);
      if (value) {
        // RESTORE takes 0 for "no expiry", so a key in its last millisecond must get at least 1.
        dumps.set(`${db}:${key.toString(KEY_ENCODING)}`, { value, ttl: ttl < 0 ? 0 : ttl + 1 });
      }
    };
    await Promise.all((await client.keysBuffer('*')).map(dump));
  }
  return dumps;
};

/** Restores the changed keys in one transaction, so that no client sees only some of them. */
const restore = async (
  client: Redis,
  saved: ReadonlyMap<string, Dump>,
  includes: (name: string) => boolean,
): Promise<void> => {
  const current = await dumpAll(client);
  const changed = [...new Set([...saved.keys(), ...current.keys()])].filter((part) => {
    const value = current.get(part)?.value;
    const isSame = value !== undefined && saved.get(part)?.value.equals(value);
    return !isSame && includes(keyOf(part).toString());
  });
  if (changed.length === 0) return;
  const transaction = client.multi();
  for (const part of changed) {
    const dump = saved.get(part);
    transaction.select(Number.parseInt(part, 10));
    if (dump) transaction.restore(keyOf(part), dump.ttl, dump.value, 'REPLACE');
    else transaction.del(keyOf(part));
  }
  // If Redis refuses to queue a command, its reply to EXEC does not say why.
  const replies = await transaction.exec().catch((error: Error & { previousErrors?: Error[] }) => {
    throw error.previousErrors?.[0] ?? error;
  });
  const failure = replies?.find(([error]) => error)?.[0];
  if (failure) throw failure;
};

export const redisStore = (endpoint: Endpoint): Store => {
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
    async fingerprints() {
      const dumps = await withClient(dumpAll);
      return new Map(
        [...dumps].map(([part, { value }]) => [
          part,
          createHash('sha1').update(value).digest('hex'),
        ]),
      );
    },
    async save() {
      const saved = await withClient(dumpAll);
      return (includes) => withClient((client) => restore(client, saved, includes));
    },
  };
};
