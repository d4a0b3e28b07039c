/**
 * Keeps the keys of one Redis primary in memory. An update reads only the keys that the server has
 * announced as changed through CLIENT TRACKING. It also reads streams, the keys of modules and
 * expired keys, because Redis may not announce their changes. If any announcement may be missing,
 * as after a restart or before Redis 6, it reads all keys.
 */

import type { Redis } from 'ioredis';
import pLimit from 'p-limit';
import type { Millis } from '../../../model/time.ts';
import { checkSize } from '../../store.ts';
import { KEY_ENCODING, KeyTracker } from './key-tracker.ts';

export interface KeyContent<Value> {
  readonly type: string;
  readonly value: Value;
}

export interface MirroredKey<Value> extends KeyContent<Value> {
  /** On the server's clock. It is infinite if the key does not expire. */
  readonly expiresAt: Millis;
}

/** A state never changes, and a later one shares the keys that were not read again. */
export interface KeyState<Value> {
  /** By part, which is `database:key`. */
  readonly keys: ReadonlyMap<string, MirroredKey<Value>>;
  /** On the server's clock. */
  readonly at: Millis;
}

/** Gives undefined if the key does not exist. `earlier` is its previous value in the mirror. */
type ReadKey<Value> = (
  client: Redis,
  key: Buffer,
  earlier: Value | undefined,
) => Promise<KeyContent<Value> | undefined>;

/**
 * Keys are read in pipelines of this size. With all keys in one, the last commands could time out
 * while they wait.
 */
const BATCH_SIZE = 1_000;
/** What PTTL answers for a key that does not exist. */
const NO_KEY = -2;
/** Redis does not announce changes of a stream's consumer groups, and a module need not either. */
const ANNOUNCED_TYPES = new Set(['string', 'list', 'set', 'zset', 'hash']);
/** The lines of INFO that change with a restart, and if the server has been a replica. */
const IDENTITY = /^(?:run_id|master_replid):\w+/gm;
/** The counts of the commands that can replace keys without an announcement. */
const SILENT_COMMANDS = /^cmdstat_(?:swapdb|debug):calls=\d+/gm;
/** A field of a hash is hidden once it has expired, but announced only when it is deleted. */
const EXPIRING_FIELDS = /(?:subexpiry|keys_with_volatile_items)=[1-9]/;

export const databaseOf = (part: string): number => Number.parseInt(part, 10);

export const keyOf = (part: string): Buffer =>
  Buffer.from(part.slice(part.indexOf(':') + 1), KEY_ENCODING);

/** What was left of a key's life in this state. Undefined if it does not expire. */
export const ttlOf = (
  { expiresAt }: MirroredKey<unknown>,
  { at }: KeyState<unknown>,
): Millis | undefined => (Number.isFinite(expiresAt) ? Math.max(0, expiresAt - at) : undefined);

/** RESTORE takes 0 for "no expiry", so 1 ms is added for a key in its last millisecond. */
export const ttlToRestore = (key: MirroredKey<unknown>, state: KeyState<unknown>): Millis =>
  (ttlOf(key, state) ?? -1) + 1;

const timeOf = async (client: Redis): Promise<Millis> => {
  const [seconds, micros] = await client.time();
  return 1_000 * Number(seconds) + Math.floor(Number(micros) / 1_000);
};

/** @throws UnrestorableData if there are too many keys */
const databasesIn = (keyspace: string): number[] => {
  const lines = [...keyspace.matchAll(/^db(\d+):keys=(\d+)/gm)];
  const keyCount = lines.reduce((sum, [, , count]) => sum + Number(count), 0);
  checkSize(keyCount, 'keys');
  return lines.map(([, database]) => Number(database));
};

const listParts = async (client: Redis, databases: readonly number[]): Promise<string[]> => {
  const lists = databases.map(async (database) => {
    const [, keys] = await Promise.all([client.select(database), client.keysBuffer('*')]);
    return keys.map((key) => `${database}:${key.toString(KEY_ENCODING)}`);
  });
  return (await Promise.all(lists)).flat();
};

/** An announcement does not name the key's database, so the key is looked for in each. */
const outdatedParts = (
  { keys, at }: KeyState<unknown>,
  announced: ReadonlySet<string>,
  databases: readonly number[],
): string[] => {
  const parts = new Set(
    databases.flatMap((database) => [...announced].map((name) => `${database}:${name}`)),
  );
  for (const [part, { type, expiresAt }] of keys) {
    const mayHaveGone = expiresAt <= at || !databases.includes(databaseOf(part));
    if (mayHaveGone || !ANNOUNCED_TYPES.has(type)) parts.add(part);
  }
  return [...parts];
};

export class KeyMirror<Value> implements Disposable {
  readonly #connect: () => Redis;
  readonly #readKey: ReadKey<Value>;
  readonly #oneAtATime = pLimit(1);
  #tracker: KeyTracker | undefined;
  #keys: KeyState<Value>['keys'] = new Map();
  /** The server at the previous update. Undefined if that has failed, and so lost announcements. */
  #previous: { readonly identity: string; readonly silentCommands: string } | undefined;
  #isDisposed = false;

  constructor(connect: () => Redis, readKey: ReadKey<Value>) {
    this.#connect = connect;
    this.#readKey = readKey;
  }

  /**
   * @param info what the server has just answered to INFO
   * @throws UnrestorableData if there are too many keys
   */
  read(client: Redis, info: string): Promise<KeyState<Value>> {
    const update = () => this.#update(client, String(info.match(IDENTITY)));
    return this.#oneAtATime(() =>
      // A cluster refuses a key whose slot has moved away. The second update lists the keys anew.
      update().catch((error: Error) =>
        /^(?:MOVED|ASK)\b/.test(error.message) ? update() : Promise.reject(error),
      ),
    );
  }

  async #update(client: Redis, identity: string): Promise<KeyState<Value>> {
    const previous = this.#previous;
    this.#previous = undefined;
    const announced = previous?.identity === identity ? await this.#tracker?.take() : undefined;
    if (!announced) await this.#trackAnew();
    // The databases are listed only now, so that none is missing in which an announced key is.
    const [keyspace, statistics, at] = await Promise.all([
      client.info('keyspace'),
      client.info('commandstats'),
      timeOf(client),
    ]);
    const databases = databasesIn(keyspace);
    const silentCommands = String(statistics.match(SILENT_COMMANDS));
    const isAllAnnounced =
      announced && previous?.silentCommands === silentCommands && !EXPIRING_FIELDS.test(keyspace);
    const parts = isAllAnnounced
      ? outdatedParts({ keys: this.#keys, at }, announced, databases)
      : await listParts(client, databases);
    this.#keys = await this.#withParts(client, isAllAnnounced ? this.#keys : new Map(), parts);
    this.#previous = { identity, silentCommands };
    return { keys: this.#keys, at };
  }

  async #trackAnew(): Promise<void> {
    if (this.#isDisposed) return;
    this.#tracker?.[Symbol.dispose]();
    this.#tracker = new KeyTracker(this.#connect());
    await this.#tracker.start();
  }

  async #withParts(client: Redis, known: KeyState<Value>['keys'], parts: readonly string[]) {
    if (parts.length === 0) return known;
    const keys = new Map(known);
    const readPart = async (part: string, time: Promise<Millis>): Promise<void> => {
      const key = keyOf(part);
      const [now, ttl, content] = await Promise.all([
        time,
        client.pttl(key),
        this.#readKey(client, key, this.#keys.get(part)?.value),
      ]);
      const expiresAt = ttl < 0 ? Number.POSITIVE_INFINITY : now + ttl;
      if (content && ttl !== NO_KEY) keys.set(part, { ...content, expiresAt });
      else keys.delete(part);
    };
    for (const database of new Set(parts.map(databaseOf))) {
      await client.select(database);
      const ofDatabase = parts.filter((part) => databaseOf(part) === database);
      for (let start = 0; start < ofDatabase.length; start += BATCH_SIZE) {
        // The time is asked first, so that no key expires sooner than we think.
        const time = timeOf(client);
        const batch = ofDatabase.slice(start, start + BATCH_SIZE);
        await Promise.all(batch.map((part) => readPart(part, time)));
      }
    }
    return keys;
  }

  [Symbol.dispose](): void {
    this.#isDisposed = true;
    this.#tracker?.[Symbol.dispose]();
  }
}
