/**
 * The interfaces through which the test inspects a server of any kind: to read who holds a lock,
 * and to prove that a fault has worked. Each folder in `kinds/` implements them. Methods that only
 * some kinds support are optional.
 */

import type { ObservedKey } from '../model/stored/conductor-lines.ts';
import type { Millis } from '../model/time.ts';
import type { Link } from './links/links.ts';
import type { Runtime } from './runtime/runtime.ts';

/** A connection that the test itself has to a server. */
export interface Connection extends AsyncDisposable {
  /** Tries once, and resolves with whether the server answers within `limit`. */
  answers(limit?: Millis, signal?: AbortSignal): Promise<boolean>;
  /**
   * Keeps trying until the server answers.
   * @throws InfrastructureError after `limit`
   */
  answered(limit: Millis, signal?: AbortSignal): Promise<void>;
}

/** What became of a probe's command. */
export interface Arrival {
  readonly answered: boolean;
  /** Whether it reached the server. Undefined if the server cannot tell. */
  readonly arrived?: boolean;
}

/** The time of a clock, as a range: some servers report only whole seconds. */
export interface ClockReading {
  readonly from: Millis;
  readonly to: Millis;
}

/** The reading of a clock with a fine resolution. */
export const exactReading = (at: Millis): ClockReading => ({ from: at, to: at });

/**
 * Sends a command whose effect is visible on the server. Resolves after `limit` with whether it was
 * answered, and whether it arrived.
 */
export type ArrivalTest = (limit: Millis) => Promise<Arrival>;

export interface Probe extends Connection {
  /** A number that changes with each reconnection. Undefined while there is no connection. */
  readonly connection: number | undefined;
  /** The server's id for this connection, as `Server.connections` lists it. */
  id?(): Promise<string>;
  /** Prepares a test of the link. Call it before the fault, which could delay the preparation. */
  prepareArrival(): Promise<ArrivalTest>;
  /** Sends this many bytes and receives them again, to measure the link's bandwidth. */
  echo?(bytes: number): Promise<void>;
  /** Sends a write that changes nothing, and rejects with the server's error if that refuses it. */
  write?(): Promise<void>;
}

/** Identifies a server's process: a restart changes the id. */
export interface ServerProcess {
  readonly id: string;
  /** The number of its keys. Undefined if it cannot know that without the other servers. */
  readonly keys?: number;
}

/**
 * The admin link to a server. Each method has a deadline, and throws an InfrastructureError that
 * names the server.
 */
export interface Server extends Connection {
  process(): Promise<ServerProcess>;
  /** Prepares the links to this server for probes. Called once, before any contender connects. */
  prepareLinks?(links: readonly Link[], runtime: Runtime, signal: AbortSignal): Promise<void>;
  /** Reads its wall clock. */
  time(): Promise<ClockReading>;
  /** Reads the owner of a key, and the rest of its lease. The result is null if the key is free. */
  observe(key: string): Promise<ObservedKey>;
  /** Deletes the key that `observe` reads. Undefined for a server of the user. */
  readonly removeKey?: ((key: string) => Promise<void>) | undefined;
  /** The ids of its client connections, without this one. */
  connections?(): Promise<readonly string[]>;
  /**
   * Raises the number that it gives to its next change, and that clients use as a fencing token,
   * such as the revision of etcd. It leaves no key.
   */
  skipToken?(): Promise<void>;
  /** Keeps the server's CPU busy for some milliseconds. */
  doWork?(): Promise<void>;
  /** The CPU time it has used since it started. */
  cpuTime?(): Promise<Millis>;
  readonly persistence?: Persistence;
  /** Undefined for a server of the user. */
  readonly eviction?: Eviction | undefined;
  /**
   * Simulates power loss by removing data from the disk. The server must be dead.
   * @returns what was lost, in words for a report
   */
  loseData?(runtime: Runtime, loss: DiskLoss): Promise<string>;
  /** Makes the server refuse writes from its next start on. It must be dead. */
  makeReadOnly?(runtime: Runtime, node: string): Promise<void>;
  readonly replication?: Replication;
  /** Empties its cache of scripts. */
  forgetScripts?(): Promise<void>;
  /** Whether it is a replica. */
  follows?(): Promise<boolean>;
  /** The keys of all locks that are held. */
  keys?(): Promise<readonly string[]>;
  /**
   * The keys of ordinary data that was written recently. A program may use such a record as its
   * lock, although `keys` does not list it.
   */
  records?(): Promise<readonly string[]>;
  /**
   * Everything that it stores for locks, with values. Each element of a set, a hash or a queue is
   * an entry of its own.
   */
  lockEntries?(): Promise<ReadonlyMap<string, string>>;
  /**
   * The keys that end with a session, each with the id that the proxy records for that session.
   * @throws InfrastructureError while the server has no quorum
   */
  ephemeralKeys?(): Promise<ReadonlyMap<string, string>>;
  /** The session that holds a key. Undefined if none does, or it belongs to another server. */
  session?(key: string): Promise<LockSession | undefined>;
}

/**
 * What a server can lose of its data on disk.
 * - `last byte`: the end of its last write, as after a torn write.
 * - `last set`: everything from the last command on that stores a value, such as SET.
 * - `everything`: all data.
 */
export const LOSSES = ['last byte', 'last set', 'everything'] as const;
export type DiskLoss = (typeof LOSSES)[number];

/** A client's session on the server, with which its locks end. */
export interface LockSession {
  /** How long it lives without a heartbeat of its owner. Undefined if it never times out. */
  readonly ttl: Millis | undefined;
  /** How long its lock may stay unavailable to others after that. */
  readonly delay: Millis;
  /** The number of renewals on this server so far. Missing if a connection keeps sessions alive. */
  readonly renewals?: number;
}

export interface Persistence {
  /** Whether it writes to disk at all. */
  isEnabled(): Promise<boolean>;
  /** Causes a write to disk without leaving a key. */
  write(): Promise<void>;
  /** Whether it is flushing data to the disk now. */
  isSyncing(): Promise<boolean>;
}

export interface Eviction {
  /** Whether its policy lets it evict keys when its memory is full. */
  isEnabled(): Promise<boolean>;
  /** Makes it evict each key that has an expiry, and returns how many it has evicted. */
  evictExpiringKeys(): Promise<number>;
}

export interface Replication {
  /** Sends a marker to the replicas without leaving a key. */
  writeMarker(): Promise<void>;
  /** Asked on the primary: the current end of its replication log. */
  position(): Promise<string>;
  /** Asked on a replica: whether it has everything up to that position. */
  hasReached(position: string): Promise<boolean>;
}

/** What a demoted primary does with its clients' connections. */
export type OldConnections = 'close' | 'keep';

/** Failover: which server is the primary or leader, and how another one replaces it. */
export interface Succession {
  /** The word that this kind of server uses, for messages. */
  readonly title: 'primary' | 'leader';
  /**
   * The current primary, confirmed by itself and by a majority of those that elect it; undefined
   * without one.
   * @param failed a primary that is being replaced. It may be frozen, so it need not be asked.
   */
  primary(failed?: string): Promise<string | undefined>;
  /** Nothing monitors the primary, so only `handOver` replaces it. */
  readonly needsOperator?: boolean;
  /** Whether all running servers know this primary, and serve their clients again. */
  isSettledOn?(primary: string): Promise<boolean>;
  /** Changes how long the primary must be down before it is replaced. Undefined is the default. */
  promoteAfter?(time: Millis | undefined): void;
  /** Makes the running former primary a replica, unless the servers do that by themselves. */
  reinstate?(): Promise<void>;
  /** Gives a restarted node the settings for elections that it has forgotten. */
  rejoin?(node: string): Promise<void>;
  /**
   * Says for a report how we know that this is the primary, such as `a majority of sentinels say
   * redis-7, and its ROLE is master`.
   */
  proof(primary: string): string;
  /** Whether the node is a replica or follower of another one. */
  follows(node: string): Promise<boolean>;
  /** Says for a report how we know that a node follows, such as `its ROLE is slave`. */
  readonly followsProof: string;
  /** Why no server was promoted, as the end of a sentence; empty if unknown. */
  whyNoPromotion(): Promise<string>;
  /**
   * Requests a failover. Only a managed Redis and MySQL let the caller decide about the connections.
   * @throws if that is refused
   */
  handOver?(connections?: OldConnections): Promise<void>;
  /**
   * Waits until the servers that elect a primary have lost contact with the node.
   * @returns false if some are still in contact after a while
   */
  isIsolated(node: string, signal: AbortSignal): Promise<boolean>;
}

/**
 * How often to ask who leads. An election takes a second or more, and each question goes to several
 * servers.
 */
export const SUCCESSION_INTERVAL: Millis = 40;
