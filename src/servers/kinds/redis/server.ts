/**
 * The admin link to one Redis server, and its probe. It reads who holds a lock, in whatever data
 * type the lock is stored.
 */

import { randomBytes } from 'node:crypto';
import { decodeLock, fieldsOf } from '../../../history/stored-lock.ts';
import { messageOf } from '../../../model/errors.ts';
import { FOR_EVER } from '../../../model/event.ts';
import type { ObservedKey } from '../../../model/stored/conductor-lines.ts';
import { sum } from '../../../model/sum.ts';
import { clockFrom, type Millis, newOrigin } from '../../../model/time.ts';
import type { Endpoint } from '../../../model/topology.ts';
import { answeredWithin } from '../../answered-within.ts';
import type { Node } from '../../cluster.ts';
import { pairsOf } from '../../pairs-of.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import {
  type Arrival,
  type ArrivalTest,
  type ClockReading,
  type DiskLoss,
  exactReading,
  type Persistence,
  type Probe,
  type Replication,
  type Server,
  type ServerProcess,
} from '../../server.ts';
import { loseLastWrites } from './append-only-file.ts';
import { RedisConnection } from './connection.ts';
import { evictionOf } from './eviction.ts';
import { WATCH_CLIENT } from './watch-client.ts';

/**
 * A script that keeps the CPU busy for a few milliseconds on a current machine. It is short enough
 * not to time out when a fault throttles Redis.
 */
const BUSY_SCRIPT = 'local x = 0 for i = 1, 500000 do x = x + i end return x';
const PTTL_OF_MISSING_KEY = -2;
/** A script that runs one command in the database ARGV[1]. */
const READ_IN_DATABASE = "redis.call('SELECT', ARGV[1]) return redis.call(unpack(ARGV, 2))";
/** A hash with more fields than this is not a lock, so their expiry times are not read. */
const MAX_FIELDS = 1_000;
const MORE_REPLICAS_THAN_EXIST = 1_000;
const DISK_WRITE_KEY = 'redlock-chaos:marker';
/**
 * Causes a write to disk, and leaves no key. It is one script, since a separate deletion would be a
 * second write. If the disk is busy, Redis postpones writes for two seconds from the first one.
 */
const WRITE_SCRIPT = "redis.call('SET', KEYS[1], '1') redis.call('DEL', KEYS[1])";

/** The command that reads a value, for each type other than strings. */
const READ_COMMANDS: Readonly<Record<string, readonly [command: string, ...words: string[]]>> = {
  hash: ['HGETALL'],
  list: ['LRANGE', '0', '-1'],
  set: ['SMEMBERS'],
  zset: ['ZRANGE', '0', '-1'],
};

export class RedisServer extends RedisConnection implements Server {
  readonly #name: string;
  readonly #endpoint: Endpoint;
  /** True for a server of the user, whose other databases we must not read. */
  readonly #isExternal: boolean;
  readonly #clock = clockFrom(newOrigin());

  constructor(name: string, endpoint: Endpoint, isExternal = false) {
    super(name, endpoint);
    this.#isExternal = isExternal;
    this.#name = name;
    this.#endpoint = endpoint;
  }

  /**
   * Reads a section of INFO. Sentinel closes all connections to a server that it promotes or
   * demotes, so a query that was lost with its connection is sent once more.
   */
  async info(section: string): Promise<string> {
    const { connection } = this;
    const reply = await this.call('INFO', section).catch((error: unknown) => {
      const wasConnectionLost = connection !== undefined && connection !== this.connection;
      if (!wasConnectionLost) throw error;
      return this.call('INFO', section);
    });
    return String(reply);
  }

  async forgetScripts(): Promise<void> {
    await this.call('SCRIPT', 'FLUSH');
  }

  async process(): Promise<ServerProcess> {
    const [info, databases] = await Promise.all([this.info('server'), this.#databases()]);
    return {
      id: /run_id:(\S+)/.exec(info)?.[1] ?? '',
      keys: databases.reduce((sum, { size }) => sum + size, 0),
    };
  }

  /** The databases that have keys. */
  async #databases(): Promise<readonly { readonly db: number; readonly size: number }[]> {
    const lines = (await this.info('keyspace')).matchAll(/^db(\d+):keys=(\d+)/gm);
    return [...lines].map(([, db, size]) => ({ db: Number(db), size: Number(size) }));
  }

  /**
   * Runs a command in a database. Another database is read through a script, whose SELECT does not
   * change the database of the connection.
   */
  #read(db: number, ...words: [command: string, ...string[]]): Promise<unknown> {
    return db === (this.#endpoint.db ?? 0)
      ? this.call(...words)
      : this.call('EVAL', READ_IN_DATABASE, 0, db, ...words);
  }

  async time(): Promise<ClockReading> {
    const [seconds, micros] = (await this.call('TIME')) as [string, string];
    return exactReading(Number(seconds) * 1_000 + Number(micros) / 1_000);
  }

  /** Reads a lock in the first database that has its key, beginning with the connection's own. */
  async observe(key: string): Promise<ObservedKey> {
    const own = this.#endpoint.db ?? 0;
    const inOwnDatabase = await this.#observeIn(own, key);
    if (inOwnDatabase || this.#isExternal) return inOwnDatabase;
    const databases = await this.#databases();
    const inOtherDatabases = await Promise.all(
      databases.flatMap(({ db }) => (db === own ? [] : this.#observeIn(db, key))),
    );
    return inOtherDatabases.find((state) => state !== null) ?? null;
  }

  get removeKey(): Server['removeKey'] {
    if (this.#isExternal) return undefined;
    return async (key) => {
      for (const { db } of await this.#databases()) await this.#read(db, 'DEL', key);
    };
  }

  get eviction(): Server['eviction'] {
    return this.#isExternal ? undefined : evictionOf(this);
  }

  async #observeIn(db: number, key: string): Promise<ObservedKey> {
    // `stringValue` is null for a missing key, and undefined for a key of another type.
    const [stringValue, pttl] = await Promise.all([
      this.#read(db, 'GET', key).catch((error: unknown) => {
        if (!messageOf(error).includes('WRONGTYPE')) throw error;
      }),
      this.#read(db, 'PTTL', key),
    ]);
    // The key may have expired between the two commands.
    if (stringValue === null || pttl === PTTL_OF_MISSING_KEY) return null;
    if (stringValue !== undefined) {
      // Some locks keep their key while they are free, with a value such as `{"owner":""}`.
      return decodeLock(fieldsOf(String(stringValue)), this.#clock.wall()).isFree
        ? null
        : { value: String(stringValue), pttl: Number(pttl) };
    }
    return this.#observeCollection(db, key, pttl);
  }

  /**
   * Reads a key that is not a string. `pttl` is the reply to PTTL.
   *
   * The result's `value` identifies the holder, so it leaves out scores, times and counters, which
   * may change with each renewal. If anything is left out, `content` has it all.
   */
  async #observeCollection(db: number, key: string, pttl: unknown): Promise<ObservedKey> {
    const type = String(await this.#read(db, 'TYPE', key));
    const words = await this.#elementsOf(db, key, type);
    if (type === 'none' || words?.length === 0) return null;
    const timeLeft =
      words && type === 'hash' && pttl === FOR_EVER
        ? await this.#ttlOfFields(db, key, words)
        : Number(pttl);
    const value = words?.join(' ') ?? type;
    if (type === 'zset') {
      return {
        value,
        pttl: timeLeft,
        content: [await this.#read(db, 'ZRANGE', key, '0', '-1', 'WITHSCORES')].flat(2).join(' '),
      };
    }
    if (!words || type !== 'hash') return { value, pttl: timeLeft };
    const fields = Object.fromEntries(pairsOf(words));
    // `owner` is the text of the fields without their times and counters.
    const { owner, isFree } = decodeLock(fields, this.#clock.wall());
    return isFree
      ? null
      : {
          value: owner,
          pttl: timeLeft,
          ...(owner !== value && { content: JSON.stringify(fields) }),
        };
  }

  /**
   * The time until the last field of a hash expires, which also ends the hash. Fields can expire
   * since Redis 7.4. On older versions HPTTL fails, and the hash lasts for ever.
   */
  async #ttlOfFields(db: number, key: string, words: readonly string[]): Promise<Millis> {
    const fields = words.filter((_, index) => index % 2 === 0);
    if (fields.length > MAX_FIELDS) return FOR_EVER;
    const times = (await this.#read(
      db,
      'HPTTL',
      key,
      'FIELDS',
      String(fields.length),
      ...fields,
    ).catch(() => [FOR_EVER])) as number[];
    return times.includes(FOR_EVER) ? FOR_EVER : Math.max(0, ...times);
  }

  /** The contents of a hash, list, set or sorted set as a flat list. Undefined for other types. */
  async #elementsOf(db: number, key: string, type: string): Promise<readonly string[] | undefined> {
    const [command, ...words] = READ_COMMANDS[type] ?? [];
    return command === undefined
      ? undefined
      : [await this.#read(db, command, key, ...words)].flat().map(String);
  }

  async follows(): Promise<boolean> {
    return ((await this.call('ROLE')) as [string])[0] === 'slave';
  }

  /** KEYS blocks Redis, so this is only for servers with few keys. */
  async keys(): Promise<readonly string[]> {
    return [...new Set((await this.#keysWithDatabase()).map(({ key }) => key))];
  }

  async #keysWithDatabase(): Promise<readonly { readonly db: number; readonly key: string }[]> {
    const keysIn = async ({ db }: { db: number }) =>
      ((await this.#read(db, 'KEYS', '*')) as string[]).map((key) => ({ db, key }));
    const databases = this.#isExternal ? [{ db: this.#endpoint.db ?? 0 }] : await this.#databases();
    return (await Promise.all(databases.map(keysIn))).flat();
  }

  /** Everything that is stored, with one entry for each string, field or member. */
  async lockEntries(): Promise<ReadonlyMap<string, string>> {
    const entries = await Promise.all(
      (await this.#keysWithDatabase()).map(({ db, key }) => this.#entriesIn(db, key)),
    );
    return new Map(entries.flat());
  }

  /** Splits a key into entries with values. A field or member is named `key element`. */
  async #entriesIn(
    db: number,
    key: string,
  ): Promise<readonly (readonly [place: string, value: string])[]> {
    const type = String(await this.#read(db, 'TYPE', key));
    const words = await this.#elementsOf(db, key, type);
    if (words === undefined) {
      return [[key, String(await this.#read(db, 'GET', key).catch(() => type))]];
    }
    if (type !== 'hash') return words.map((word) => [`${key} ${word}`, '']);
    return pairsOf(words).map(([field, value]) => [`${key} ${field}`, value]);
  }

  /**
   * The ids of the clients' connections, without this one and those that watch keys for the test.
   */
  async connections(): Promise<readonly string[]> {
    const [lines, own] = await Promise.all([
      this.call('CLIENT', 'LIST'),
      this.call('CLIENT', 'ID'),
    ]);
    const clients = [...String(lines).matchAll(/^id=(\d+).*? name=(\S*)/gm)];
    return clients.flatMap(([, id = '', name]) =>
      id === String(own) || name === WATCH_CLIENT ? [] : [id],
    );
  }

  async doWork(): Promise<void> {
    await this.call('EVAL', BUSY_SCRIPT, 0);
  }

  async cpuTime(): Promise<Millis> {
    const info = await this.info('cpu');
    return sum(
      [...info.matchAll(/^used_cpu_(?:user|sys):([\d.]+)/gm)].map(
        ([, seconds]) => 1_000 * Number(seconds),
      ),
    );
  }

  readonly persistence: Persistence = {
    isEnabled: async () => {
      const [, appendOnly] = (await this.call('CONFIG', 'GET', 'appendonly')) as [string, string];
      return appendOnly !== 'no';
    },
    write: async () => {
      await this.call('EVAL', WRITE_SCRIPT, 1, DISK_WRITE_KEY);
    },
    isSyncing: async () => /^aof_pending_bio_fsync:[1-9]/m.test(await this.info('persistence')),
  };

  /**
   * The fields of `INFO replication`. They have the id and offset of the replication stream, and of
   * the one before the last failover.
   */
  async #replicationInfo(): Promise<ReadonlyMap<string, string>> {
    const lines = (await this.info('replication')).matchAll(/^(\w+):(\w+)/gm);
    return new Map([...lines].map(([, name = '', value = '']) => [name, value]));
  }

  loseData(runtime: Runtime, loss: DiskLoss): Promise<string> {
    return loseLastWrites(runtime, this.#name, loss);
  }

  readonly replication: Replication = {
    /**
     * A WAIT for more replicas than exist makes the primary send them a GETACK, which advances the
     * replication stream. PUBLISH would not do that in a cluster.
     */
    writeMarker: async () => {
      await this.call('WAIT', MORE_REPLICAS_THAN_EXIST, 1);
    },
    position: async () => {
      const replicationInfo = await this.#replicationInfo();
      return `${replicationInfo.get('master_replid')}:${replicationInfo.get('master_repl_offset')}`;
    },
    hasReached: async (position) => {
      const [stream, offset] = position.split(':');
      const replicationInfo = await this.#replicationInfo();
      if (stream === replicationInfo.get('master_replid')) {
        return Number(replicationInfo.get('slave_repl_offset')) >= Number(offset);
      }
      // The position may be from before a failover. `master_replid2` is the id of that earlier
      // stream, and `second_repl_offset` is the first offset that this server did not get from it.
      return (
        stream === replicationInfo.get('master_replid2') &&
        Number(replicationInfo.get('second_repl_offset')) > Number(offset)
      );
    },
  };
}

/** The server of a node that is known to be a Redis. */
export const redisOf = ({ server }: Node): RedisServer => server as RedisServer;

export class RedisProbe extends RedisConnection implements Probe {
  readonly #server: RedisServer;

  constructor(name: string, endpoint: Endpoint, server: RedisServer) {
    // It reconnects at once, since the proof of a fault needs a connection that was open before.
    super(name, endpoint, 'always');
    this.#server = server;
  }

  async id(): Promise<string> {
    return String(await this.call('CLIENT', 'ID'));
  }

  /**
   * Returns a function that tests whether a command reaches the server, even if its reply is lost.
   * The command sets the connection's name, for which we then look over the direct connection.
   */
  async prepareArrival(): Promise<ArrivalTest> {
    return (limit) => this.#arrival(limit);
  }

  async #arrival(limit: Millis): Promise<Arrival> {
    const name = `probe-${randomBytes(6).toString('hex')}`;
    const answered = await answeredWithin(limit, this.call('CLIENT', 'SETNAME', name));
    return {
      answered,
      arrived: String(await this.#server.call('CLIENT', 'LIST')).includes(`name=${name}`),
    };
  }

  /** The key does not exist, so a primary stores and replicates nothing. */
  async write(): Promise<void> {
    await this.call('DEL', DISK_WRITE_KEY);
  }

  async echo(bytes: number): Promise<void> {
    await this.call('ECHO', 'x'.repeat(bytes));
  }
}
