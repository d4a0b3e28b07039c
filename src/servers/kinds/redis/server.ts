/** Asks one Redis server. */

import { randomBytes } from 'node:crypto';
import { messageOf } from '../../../model/errors.ts';
import type { ObservedKey } from '../../../model/event.ts';
import type { Millis } from '../../../model/time.ts';
import type { Endpoint } from '../../../model/topology.ts';
import { answeredWithin } from '../../answered-within.ts';
import type { Node } from '../../cluster.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import {
  type Arrival,
  type ArrivalTest,
  type ClockReading,
  type DiskLoss,
  exactReading,
  type KeyEvents,
  type Persistence,
  type Probe,
  type Replication,
  type Server,
  type ServerProcess,
  type WaitTarget,
} from '../../server.ts';
import { loseLastWrites } from './append-only-file.ts';
import { RedisConnection } from './connection.ts';
import { RedisKeyEvents } from './key-events.ts';
import { WATCH_CLIENT } from './watch-client.ts';

/** Takes a few milliseconds on a current machine, and ends in time even if Redis is throttled. */
const WORK = 'local x = 0 for i = 1, 500000 do x = x + i end return x';
/** PTTL's reply for a missing key. */
const GONE = -2;
const MORE_REPLICAS = 1_000;
const MARKER = 'redlock-chaos:marker';
/** One script, since a separate deletion would be a second write. If the disk is busy, Redis postpones writes for two seconds from the first one. */
const WRITE = "redis.call('SET', KEYS[1], '1') redis.call('DEL', KEYS[1])";

/** How to read values that are no strings, by type. */
const CONTENTS: Readonly<Record<string, readonly [command: string, ...words: string[]]>> = {
  hash: ['HGETALL'],
  list: ['LRANGE', '0', '-1'],
  set: ['SMEMBERS'],
  zset: ['ZRANGE', '0', '-1'],
};

export class RedisServer extends RedisConnection implements Server {
  readonly #name: string;
  readonly #endpoint: Endpoint;

  constructor(name: string, endpoint: Endpoint) {
    super(name, endpoint);
    this.#name = name;
    this.#endpoint = endpoint;
  }

  /** Sentinel closes all connections to a server whose role it changes, so a request that was lost with its connection is sent once more. */
  async info(section: string): Promise<string> {
    const { connection } = this;
    const reply = await this.call('INFO', section).catch((error: unknown) => {
      if (connection === undefined || connection === this.connection) throw error;
      return this.call('INFO', section);
    });
    return String(reply);
  }

  async process(): Promise<ServerProcess> {
    // A sentinel has no DBSIZE.
    const [info, keys] = await Promise.all([this.info('server'), this.call('DBSIZE').catch(() => 0)]);
    return { id: /run_id:(\S+)/.exec(info)?.[1] ?? '', keys: Number(keys) };
  }

  async time(): Promise<ClockReading> {
    const [seconds, micros] = (await this.call('TIME')) as [string, string];
    return exactReading(Number(seconds) * 1_000 + Number(micros) / 1_000);
  }

  async observe(key: string): Promise<ObservedKey> {
    const value = this.call('GET', key).catch((error: unknown) => {
      if (!messageOf(error).includes('WRONGTYPE')) throw error;
      return this.#content(key);
    });
    const [content, pttl] = await Promise.all([value, this.call('PTTL', key)]);
    // The key may have expired between the two commands.
    return content === null || pttl === GONE ? null : { value: String(content), pttl: Number(pttl) };
  }

  /** The value of a key that is no string. */
  async #content(key: string): Promise<string | null> {
    const type = String(await this.call('TYPE', key));
    if (type === 'none') return null;
    return (await this.#words(key, type))?.join(' ') ?? type;
  }

  async #words(key: string, type: string): Promise<readonly string[] | undefined> {
    const [command, ...words] = CONTENTS[type] ?? [];
    return command === undefined ? undefined : [await this.call(command, key, ...words)].flat().map(String);
  }

  async follows(): Promise<boolean> {
    return ((await this.call('ROLE')) as [string])[0] === 'slave';
  }

  /** KEYS blocks Redis, so this is only for servers with few keys. */
  async keys(): Promise<readonly string[]> {
    return (await this.call('KEYS', '*')) as string[];
  }

  async lockEntries(): Promise<ReadonlyMap<string, string>> {
    const places = await Promise.all((await this.keys()).map((key) => this.#placesIn(key)));
    return new Map(places.flat());
  }

  async #placesIn(key: string): Promise<readonly (readonly [place: string, value: string])[]> {
    const type = String(await this.call('TYPE', key));
    const words = await this.#words(key, type);
    if (words === undefined) return [[key, String(await this.call('GET', key).catch(() => type))]];
    if (type !== 'hash') return words.map((word) => [`${key} ${word}`, '']);
    return words.flatMap((field, index) => (index % 2 === 0 ? [[`${key} ${field}`, words[index + 1] ?? ''] as const] : []));
  }

  async waits(until: WaitTarget): Promise<number> {
    const calls = until === 'disk' ? /^cmdstat_waitaof:calls=(\d+)/m : /^cmdstat_wait:calls=(\d+)/m;
    return Number(calls.exec(await this.info('commandstats'))?.[1] ?? 0);
  }

  keyEvents(): Promise<KeyEvents> {
    return RedisKeyEvents.open(this, this.#endpoint);
  }

  async connections(): Promise<readonly string[]> {
    const [lines, own] = await Promise.all([this.call('CLIENT', 'LIST'), this.call('CLIENT', 'ID')]);
    const clients = [...String(lines).matchAll(/^id=(\d+).*? name=(\S*)/gm)];
    return clients.flatMap(([, id = '', name]) => (id === String(own) || name === WATCH_CLIENT ? [] : [id]));
  }

  async doWork(): Promise<void> {
    await this.call('EVAL', WORK, 0);
  }

  async cpuTime(): Promise<Millis> {
    const info = await this.info('cpu');
    return [...info.matchAll(/^used_cpu_(?:user|sys):([\d.]+)/gm)].reduce((sum, [, seconds]) => sum + 1_000 * Number(seconds), 0);
  }

  readonly persistence: Persistence = {
    isEnabled: async () => {
      const [, appendOnly] = (await this.call('CONFIG', 'GET', 'appendonly')) as [string, string];
      return appendOnly !== 'no';
    },
    write: async () => {
      await this.call('EVAL', WRITE, 1, MARKER);
    },
    isSyncing: async () => /^aof_pending_bio_fsync:[1-9]/m.test(await this.info('persistence')),
  };

  /** The ids and offsets of the replication stream, and of the one before the last failover. */
  async #streams(): Promise<ReadonlyMap<string, string>> {
    const lines = (await this.info('replication')).matchAll(/^(\w+):(\w+)/gm);
    return new Map([...lines].map(([, name = '', value = '']) => [name, value]));
  }

  loseData(runtime: Runtime, loss: DiskLoss): Promise<string> {
    return loseLastWrites(runtime, this.#name, loss);
  }

  readonly replication: Replication = {
    /** WAIT for more replicas than exist sends them a GETACK, which is part of the stream. PUBLISH would not work in a cluster. */
    writeMarker: async () => {
      await this.call('WAIT', MORE_REPLICAS, 1);
    },
    position: async () => {
      const replicationInfo = await this.#streams();
      return `${replicationInfo.get('master_replid')}:${replicationInfo.get('master_repl_offset')}`;
    },
    hasReached: async (written) => {
      const [stream, offset] = written.split(':');
      const replicationInfo = await this.#streams();
      if (stream === replicationInfo.get('master_replid')) return Number(replicationInfo.get('slave_repl_offset')) >= Number(offset);
      // After a failover the stream has a new id, and its offset continues that of the old one.
      return stream === replicationInfo.get('master_replid2') && Number(replicationInfo.get('second_repl_offset')) > Number(offset);
    },
  };
}

/** The server of a node that is known to be a Redis. */
export const redisOf = ({ server }: Node): RedisServer => server as RedisServer;

export class RedisProbe extends RedisConnection implements Probe {
  readonly #server: RedisServer;

  constructor(name: string, endpoint: Endpoint, server: RedisServer) {
    // Proofs need a connection that stood before their command.
    super(name, endpoint, 'always');
    this.#server = server;
  }

  async id(): Promise<string> {
    return String(await this.call('CLIENT', 'ID'));
  }

  /** Sets the connection's name, which the server lists. */
  async prepareArrival(): Promise<ArrivalTest> {
    return (limit) => this.#arrival(limit);
  }

  async #arrival(limit: Millis): Promise<Arrival> {
    const name = `probe-${randomBytes(6).toString('hex')}`;
    const answered = await answeredWithin(limit, this.call('CLIENT', 'SETNAME', name));
    return { answered, arrived: String(await this.#server.call('CLIENT', 'LIST')).includes(`name=${name}`) };
  }

  async echo(bytes: number): Promise<void> {
    await this.call('ECHO', 'x'.repeat(bytes));
  }
}
