/**
 * Saves and restores the keys of one Redis, in all its databases, with DUMP and RESTORE. The unit
 * of comparison and restoring is a part: one key, named `database:key`. One mirror keeps the dumps
 * of the keys, and another their texts, so that only changed keys are fetched.
 */

import { hash } from 'node:crypto';
import { Redis } from 'ioredis';
import { within } from '../../../model/deadline.ts';
import type { StoredKey } from '../../../model/table-changes.ts';
import type { Millis } from '../../../model/time.ts';
import type { Endpoint } from '../../../model/topology.ts';
import { STATEMENT_LIMIT, type Store, UnrestorableData } from '../../store.ts';
import { loadCopy, type RedisCopy, removeKeysOf, watchScripts } from './copy.ts';
import type { PrimaryKeys } from './key-changes.ts';
import {
  databaseOf,
  type KeyContent,
  KeyMirror,
  type KeyState,
  keyOf,
  type MirroredKey,
  ttlOf,
  ttlToRestore,
} from './key-mirror.ts';
import { readKey, textOfBytes } from './key-text.ts';
import { PLAIN_HANDSHAKE } from './plain-handshake.ts';
import { stateCommandsOf } from './state-commands.ts';
import { WATCH_CLIENT } from './watch-client.ts';

export interface CopyWatch extends Disposable {
  /**
   * Undefined if the server has not changed.
   * @throws UnrestorableData if a copy would miss a part of the change
   */
  copy(): Promise<RedisCopy | undefined>;
}

export interface RedisStore extends Store<Dumps> {
  readonly holds: 'keys';
  /**
   * Undefined if the server is a replica, is down, or does not begin to answer within `limit`.
   * @throws UnrestorableData if there are too many keys, or the error with which Redis refuses
   */
  readKeys(limit: Millis): Promise<PrimaryKeys | undefined>;
  /** False if it does not answer. */
  isPrimary(): Promise<boolean>;
  /** Begins to watch a primary, so that what happens to it from now on can be copied. */
  watchForCopy(): Promise<CopyWatch>;
  loadCopy(copy: RedisCopy): Promise<void>;
  removeKeysOf(copy: RedisCopy): Promise<void>;
  /** Takes two results of `save`. */
  keysChangedBetween(before: unknown, after: unknown): string[];
}

type Dumps = KeyState<Buffer>;

/** What `save` gives for an empty server. */
export const NO_KEYS: Dumps = { keys: new Map(), at: 0 };

const dumpKey = async (
  client: Redis,
  key: Buffer,
  earlier: Buffer | undefined,
): Promise<KeyContent<Buffer> | undefined> => {
  const [type, dump] = await Promise.all([client.type(key), client.dumpBuffer(key)]);
  if (!dump) return undefined;
  // Saved states share equal bytes. A new dump is copied, since it is a slice of a larger reply,
  // all of which it would keep in memory.
  return { type, value: earlier?.equals(dump) ? earlier : Buffer.from(dump) };
};

/** Nearly all names are in ASCII, and need no decoding. */
const textOfPart = (part: string): string =>
  /[\x80-\xff]/.test(part) ? `${databaseOf(part)}:${textOfBytes(keyOf(part))}` : part;

const readPrimary = async (
  client: Redis,
  texts: KeyMirror<string>,
  limit: Millis,
): Promise<PrimaryKeys | undefined> => {
  const info = await within(limit, 'INFO', client.info());
  if (!info.includes('role:master')) return undefined;
  const state = await texts.read(client, info);
  const keys = new Map<string, StoredKey>();
  for (const [part, key] of state.keys) {
    const { value } = key;
    const ttl = ttlOf(key, state);
    keys.set(textOfPart(part), ttl === undefined ? { value } : { value, ttl });
  }
  return {
    keys,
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
const isSame = (one: MirroredKey<Buffer>, other: MirroredKey<Buffer> | undefined): boolean =>
  one === other ||
  (other?.value.equals(one.value) === true &&
    Number.isFinite(one.expiresAt) === Number.isFinite(other.expiresAt));

const changedParts = (saved: Dumps, current: Dumps): string[] => {
  const parts: string[] = [];
  for (const [part, dump] of saved.keys)
    if (!isSame(dump, current.keys.get(part))) parts.push(part);
  for (const part of current.keys.keys()) if (!saved.keys.has(part)) parts.push(part);
  return parts;
};

/** Restores the changed keys in one transaction, so that no client sees only some of them. */
const restore = async (client: Redis, saved: Dumps, changed: readonly string[]): Promise<void> => {
  if (changed.length === 0) return;
  const transaction = client.multi();
  for (const part of changed) {
    const dump = saved.keys.get(part);
    transaction.select(databaseOf(part));
    if (dump) transaction.restore(keyOf(part), ttlToRestore(dump, saved), dump.value, 'REPLACE');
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
  const connect = (): Redis => {
    const client = new Redis({
      ...endpoint,
      ...PLAIN_HANDSHAKE,
      connectionName: WATCH_CLIENT, // so that it is not mistaken for a client under test
      commandTimeout: STATEMENT_LIMIT,
      retryStrategy: () => null,
    });
    client.on('error', () => {}); // every command reports its own failure
    return client;
  };
  const withClient = async <T>(work: (client: Redis) => Promise<T>): Promise<T> => {
    const client = connect();
    return work(client).finally(() => client.disconnect());
  };
  const dumps = new KeyMirror(connect, dumpKey);
  const texts = new KeyMirror(connect, readKey);
  // A replica yields no keys, since they are its primary's.
  const dumpAll = async (client: Redis): Promise<Dumps> => {
    const info = await client.info();
    return info.includes('role:master') ? dumps.read(client, info) : NO_KEYS;
  };
  const watchForCopy = async (first: Redis): Promise<CopyWatch> => {
    const before = await dumpAll(first);
    const commandsBefore = await stateCommandsOf(first);
    const watch = await watchScripts(endpoint, first);
    const copy = async (client: Redis): Promise<RedisCopy | undefined> => {
      for (const [command, count] of await stateCommandsOf(client)) {
        if (count !== commandsBefore.get(command)) {
          throw new UnrestorableData(`run ${command}, whose effect the test cannot copy`);
        }
      }
      const after = await dumpAll(client);
      const scripts = await watch.read(client);
      if (changedParts(before, after).length === 0 && scripts.length === 0) return undefined;
      // Such a server may not be the test's own, and the copy would have keys of others.
      if (before.keys.size > 0) throw new UnrestorableData('keys that were there before');
      return { dumps: after, scripts };
    };
    return { copy: () => withClient(copy), [Symbol.dispose]: () => watch[Symbol.dispose]() };
  };
  return {
    holds: 'keys',
    readKeys: (limit) =>
      withClient((client) => readPrimary(client, texts, limit)).catch((error: Error) =>
        isOutage(error) ? undefined : Promise.reject(error),
      ),
    isPrimary: () =>
      withClient((client) => client.info('replication')).then(
        (info) => info.includes('role:master'),
        () => false,
      ),
    watchForCopy: () => withClient(watchForCopy),
    loadCopy: (copy) => withClient((client) => loadCopy(client, copy)),
    removeKeysOf: (copy) => withClient((client) => removeKeysOf(client, copy)),
    async fingerprints() {
      const { keys } = await withClient(dumpAll);
      return new Map([...keys].map(([part, { value }]) => [part, hash('sha1', value)]));
    },
    keysChangedBetween: (before: Dumps, after: Dumps) =>
      changedParts(before, after).map((part) => keyOf(part).toString()),
    save: () => withClient(dumpAll),
    restore: (saved, shouldRestore) =>
      withClient(async (client) => {
        const changed = changedParts(saved, await dumpAll(client));
        const chosen = changed.filter((part) => shouldRestore(keyOf(part).toString()));
        await restore(client, saved, chosen);
      }),
    [Symbol.dispose]() {
      dumps[Symbol.dispose]();
      texts[Symbol.dispose]();
    },
  };
};
