/**
 * The admin link to one ZooKeeper server, and its probe. `ZookeeperServer` uses the four-letter
 * admin commands (`srvr`, `mntr`, `dump`, `cons`) to read who holds a lock, whether the server
 * leads, and whether it has restarted. The inherited method `word` sends such a command.
 */

import { until } from '../../../model/deadline.ts';
import type { ObservedKey } from '../../../model/stored/conductor-lines.ts';
import { clockFrom, type Millis, nanosToMillis } from '../../../model/time.ts';
import type { Address } from '../../../model/topology.ts';
import { answeredWithin } from '../../answered-within.ts';
import { deleteData } from '../../delete-data.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import {
  type ArrivalTest,
  type ClockReading,
  exactReading,
  type LockSession,
  type Probe,
  type Server,
  type ServerProcess,
} from '../../server.ts';
import { FourLetterConnection, SessionConnection } from './connection.ts';
import { byNumber, isSequential, pathOfLock } from './queue-order.ts';

/** `epoch` grows with each new leader. It is the upper half of the server's last zxid. */
export interface ServerMode {
  readonly mode: 'leader' | 'follower' | 'standalone';
  readonly epoch: number;
}

interface EphemeralZnode {
  readonly path: string;
  readonly session: string;
}

/**
 * A sequential znode is an entry in the queue of its parent, which is the lock. Any other ephemeral
 * znode is a lock itself.
 */
const lockOf = (path: string): string =>
  isSequential(path) ? path.slice(0, path.lastIndexOf('/')) : path;

/**
 * Identifies the owner: by the name of a sequential znode, which is unique, or by the session of
 * any other.
 */
const ownerOf = ({ path, session }: EphemeralZnode): string =>
  isSequential(path) ? path.slice(path.lastIndexOf('/') + 1) : session;

/** Two computed start times that differ by less than this belong to the same process. */
const START_TOLERANCE: Millis = 200;
/** How long a server may take to serve clients after its start, on a busy machine. */
const SERVING_LIMIT: Millis = 20_000;
const { now } = clockFrom('0');

export class ZookeeperServer extends FourLetterConnection implements Server {
  /** The start times of the processes seen so far. The index serves as a process's id. */
  readonly #starts: Millis[] = [];

  /** Undefined while the server serves no clients. */
  async mode(): Promise<ServerMode | undefined> {
    const answer = await this.word('srvr');
    const [, mode] = /^Mode: (leader|follower|standalone)$/m.exec(answer) ?? [];
    const [, zxid = '0'] = /^Zxid: (0x[\da-f]+)$/m.exec(answer) ?? [];
    return mode === undefined
      ? undefined
      : { mode: mode as ServerMode['mode'], epoch: Number(BigInt(zxid) >> 32n) };
  }

  async version(): Promise<string> {
    return /^Zookeeper version: ([\d.]+)/m.exec(await this.word('srvr'))?.[1] ?? 'unknown';
  }

  /** Reads `mntr`, and returns a function that looks up one of its values. */
  async #readMetrics(): Promise<(name: string) => number> {
    // `wordWhileServing` throws unless the answer contains its second argument. We read `zk_uptime`
    // and `zk_ephemerals_count`, and the latter comes later, so it shows that both have arrived.
    const answer = await this.wordWhileServing('mntr', 'zk_ephemerals_count');
    return (name) => Number(new RegExp(`^${name}\\t([\\d.]+)$`, 'm').exec(answer)?.[1] ?? 0);
  }

  /** Identifies the process by its start time, which we derive from its uptime. */
  async process(): Promise<ServerProcess> {
    // On a busy machine the first answer to a command may take seconds.
    const metric = await until(SERVING_LIMIT, `${this.name} serving`, () =>
      this.#readMetrics().catch(() => undefined),
    );
    const start = nanosToMillis(now()) - metric('zk_uptime');
    const knownIndex = this.#starts.findIndex(
      (knownStart) => Math.abs(knownStart - start) < START_TOLERANCE,
    );
    if (knownIndex < 0) this.#starts.push(start);
    return {
      id: String(knownIndex < 0 ? this.#starts.length - 1 : knownIndex),
      keys: metric('zk_ephemerals_count'),
    };
  }

  /** The start of a session has a zxid too. */
  async skipToken(): Promise<void> {
    await using connection = new SessionConnection(this.name, this.address);
    await connection.open();
  }

  /** Reads the server's clock: it opens a session, and `cons` reports when that has connected. */
  async time(): Promise<ClockReading> {
    await using connection = new SessionConnection(this.name, this.address);
    const { session } = await connection.open();
    const answer = await this.word('cons');
    return exactReading(
      Number(new RegExp(`sid=0x${session.id.toString(16)},.*?est=(\\d+)`).exec(answer)?.[1]),
    );
  }

  async #ephemeralZnodes(): Promise<readonly EphemeralZnode[]> {
    // `dump` has a line such as `0x1a2b:` for each session, followed by its indented paths.
    let session = '';
    return (await this.wordWhileServing('dump', 'Connections dump:'))
      .split('\n')
      .flatMap((line) => {
        session = /^(0x[\da-f]+):$/.exec(line)?.[1] ?? session;
        return line.startsWith('\t/') ? [{ path: line.trim(), session }] : [];
      });
  }

  async lockEntries(): Promise<ReadonlyMap<string, string>> {
    return new Map((await this.#ephemeralZnodes()).map(({ path, session }) => [path, session]));
  }

  ephemeralKeys(): Promise<ReadonlyMap<string, string>> {
    return this.lockEntries();
  }

  async #holderOf(key: string): Promise<EphemeralZnode | undefined> {
    const lock = pathOfLock(key);
    const queue = (await this.#ephemeralZnodes()).filter(({ path }) => lockOf(path) === lock);
    return queue.sort((left, right) => byNumber(left.path, right.path))[0];
  }

  /** Reads a lock's holder, without a remaining time: only the leader knows when a session ends. */
  async observe(key: string): Promise<ObservedKey> {
    const holder = await this.#holderOf(key);
    return holder === undefined ? null : { value: ownerOf(holder) };
  }

  async keys(): Promise<readonly string[]> {
    return [...new Set((await this.#ephemeralZnodes()).map(({ path }) => lockOf(path)))];
  }

  /**
   * The timeout of the holder's session. Only the server to which the holder is connected knows it,
   * so the result is undefined on the others. The lock is free as soon as the session ends, so
   * `delay` is 0.
   */
  async session(key: string): Promise<LockSession | undefined> {
    const [holder, connections] = await Promise.all([this.#holderOf(key), this.word('cons')]);
    const timeout = new RegExp(`sid=${holder?.session},.*?to=(\\d+)`).exec(connections)?.[1];
    return timeout === undefined ? undefined : { ttl: Number(timeout), delay: 0 };
  }

  loseData(runtime: Runtime): Promise<string> {
    return deleteData(runtime, this.name);
  }

  /** The number of packets received over a session. */
  async packets(session: bigint): Promise<number> {
    const line = (await this.word('cons'))
      .split('\n')
      .find((candidate) => candidate.includes(`sid=0x${session.toString(16)},`));
    return Number(/recved=(\d+)/.exec(line ?? '')?.[1] ?? 0);
  }
}

export class ZookeeperProbe extends SessionConnection implements Probe {
  readonly #server: ZookeeperServer;

  constructor(name: string, address: Address, server: ZookeeperServer) {
    super(name, address);
    this.#server = server;
  }

  /**
   * Returns a function that tests whether a ping reaches the server, even if its reply is lost. It
   * has arrived if the server's count of this session's packets has grown.
   */
  async prepareArrival(): Promise<ArrivalTest> {
    const connection = await this.open();
    const { id } = connection.session;
    const before = await this.#server.packets(id);
    return async (limit) => {
      const answered = await answeredWithin(limit, connection.ask('ping'));
      return { answered, arrived: (await this.#server.packets(id)) > before };
    };
  }
}
