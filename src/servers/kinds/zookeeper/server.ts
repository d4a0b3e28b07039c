/** Asks one ZooKeeper server. */

import { until } from '../../../model/deadline.ts';
import type { ObservedKey } from '../../../model/event.ts';
import { clockFrom, type Millis, millis } from '../../../model/time.ts';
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

/** The server's role, and the leader's epoch: the upper half of the id of its last transaction. */
export interface ServerMode {
  readonly mode: 'leader' | 'follower' | 'standalone';
  readonly epoch: number;
}

/** An ephemeral znode. */
interface LockNode {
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
const ownerOf = ({ path, session }: LockNode): string =>
  isSequential(path) ? path.slice(path.lastIndexOf('/') + 1) : session;

/** The start time that a process reports may vary by this much. */
const SAME_START: Millis = 200;
/** How long a server may take after its start, on a busy machine. */
const SERVING_LIMIT: Millis = 20_000;
const { now } = clockFrom('0');

export class ZookeeperServer extends FourLetterConnection implements Server {
  readonly #starts: Millis[] = [];

  /** Undefined while it serves no clients. */
  async mode(): Promise<ServerMode | undefined> {
    const answer = await this.word('srvr');
    const [, mode] = /^Mode: (leader|follower|standalone)$/m.exec(answer) ?? [];
    const [, changes = '0'] = /^Zxid: (0x[\da-f]+)$/m.exec(answer) ?? [];
    return mode === undefined
      ? undefined
      : { mode: mode as ServerMode['mode'], epoch: Number(BigInt(changes) >> 32n) };
  }

  async version(): Promise<string> {
    return /^Zookeeper version: ([\d.]+)/m.exec(await this.word('srvr'))?.[1] ?? 'unknown';
  }

  async #monitored(): Promise<(name: string) => number> {
    // Of the two values that we read, this one comes later.
    const answer = await this.wordWhileServing('mntr', 'zk_ephemerals_count');
    return (name) => Number(new RegExp(`^${name}\\t([\\d.]+)$`, 'm').exec(answer)?.[1] ?? 0);
  }

  /** ZooKeeper reports its uptime, from which we derive the start. */
  async process(): Promise<ServerProcess> {
    // On a busy machine the first answer to a word may take seconds.
    const value = await until(SERVING_LIMIT, `${this.name} serving`, () =>
      this.#monitored().catch(() => undefined),
    );
    const start = millis(now()) - value('zk_uptime');
    const known = this.#starts.findIndex((other) => Math.abs(other - start) < SAME_START);
    if (known < 0) this.#starts.push(start);
    return {
      id: String(known < 0 ? this.#starts.length - 1 : known),
      keys: value('zk_ephemerals_count'),
    };
  }

  /** ZooKeeper reports when a session connected, by its own clock. */
  async time(): Promise<ClockReading> {
    await using visit = new SessionConnection(this.name, this.address);
    const { session } = await visit.open();
    const answer = await this.word('cons');
    return exactReading(
      Number(new RegExp(`sid=0x${session.id.toString(16)},.*?est=(\\d+)`).exec(answer)?.[1]),
    );
  }

  /** All ephemeral znodes with their sessions. */
  async #places(): Promise<readonly LockNode[]> {
    let session = '';
    return (await this.wordWhileServing('dump', 'Connections dump:'))
      .split('\n')
      .flatMap((line) => {
        session = /^(0x[\da-f]+):$/.exec(line)?.[1] ?? session;
        return line.startsWith('\t/') ? [{ path: line.trim(), session }] : [];
      });
  }

  async lockEntries(): Promise<ReadonlyMap<string, string>> {
    return new Map((await this.#places()).map(({ path, session }) => [path, session]));
  }

  /** The holder: the first znode in the queue. */
  async #first(key: string): Promise<LockNode | undefined> {
    const lock = pathOfLock(key);
    const inLine = (await this.#places()).filter(({ path }) => lockOf(path) === lock);
    return inLine.sort((one, other) => byNumber(one.path, other.path))[0];
  }

  /** Without a lease: only the leader knows when a session ends. */
  async observe(key: string): Promise<ObservedKey> {
    const first = await this.#first(key);
    return first === undefined ? null : { value: ownerOf(first) };
  }

  async keys(): Promise<readonly string[]> {
    return [...new Set((await this.#places()).map(({ path }) => lockOf(path)))];
  }

  /** Known only by the server to which the owner is connected. */
  async session(key: string): Promise<LockSession | undefined> {
    const [first, connections] = await Promise.all([this.#first(key), this.word('cons')]);
    const timeout = new RegExp(`sid=${first?.session},.*?to=(\\d+)`).exec(connections)?.[1];
    return timeout === undefined ? undefined : { ttl: Number(timeout), delay: 0 };
  }

  loseData(runtime: Runtime): Promise<string> {
    return deleteData(runtime, this.name);
  }

  /** The number of packets received over a session. */
  async packets(session: bigint): Promise<number> {
    const line = (await this.word('cons'))
      .split('\n')
      .find((one) => one.includes(`sid=0x${session.toString(16)},`));
    return Number(/recved=(\d+)/.exec(line ?? '')?.[1] ?? 0);
  }
}

export class ZookeeperProbe extends SessionConnection implements Probe {
  readonly #server: ZookeeperServer;

  constructor(name: string, address: Address, server: ZookeeperServer) {
    super(name, address);
    this.#server = server;
  }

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
