/**
 * What the conductor can ask a server, of any kind. Methods that only some kinds support are
 * optional.
 */

import type { ObservedKey } from '../model/event.ts';
import type { Millis } from '../model/time.ts';
import type { Link } from './links/links.ts';
import type { Runtime } from './runtime/runtime.ts';

/** A connection of the conductor, not of a contender. */
export interface Connection extends AsyncDisposable {
  /** Whether it answers now. */
  answers(limit?: Millis, signal?: AbortSignal): Promise<boolean>;
  /**
   * Resolves when it answers.
   * @throws InfrastructureError after `limit`
   */
  answered(limit: Millis, signal?: AbortSignal): Promise<void>;
}

export interface Arrival {
  readonly answered: boolean;
  /** Undefined if the server does not tell. */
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

/** A connection over a contenders' link, which shows what a fault does to that link. */
export interface Probe extends Connection {
  /** The number of the current connection; undefined without one. */
  readonly connection: number | undefined;
  /** The server's id for this connection, as in `connections`. */
  id?(): Promise<string>;
  /** Must be called before a fault, which may delay what is read here. */
  prepareArrival(): Promise<ArrivalTest>;
  /** Sends so many bytes, and receives them again. */
  echo?(bytes: number): Promise<void>;
}

/** Identifies a server's process: a restart changes the id. */
export interface ServerProcess {
  readonly id: string;
  /** The number of its keys. Missing if it cannot know that without the other servers. */
  readonly keys?: number;
}

/** A notification of Redis about a key: `set`, `del`, `expired`, … */
export interface KeyEvent {
  readonly key: string;
  readonly what: string;
}

export interface KeyEvents extends AsyncDisposable {
  /** All events since the start, in order. */
  events(): Promise<readonly KeyEvent[]>;
}

/**
 * Reached over the admin link, without a proxy. Each method has a deadline, and throws an
 * InfrastructureError that names the server.
 */
export interface Server extends Connection {
  process(): Promise<ServerProcess>;
  /** Makes its links fit for probes. Called once, before any contender connects. */
  prepareLinks?(links: readonly Link[], runtime: Runtime, signal: AbortSignal): Promise<void>;
  /** Reads its wall clock. */
  time(): Promise<ClockReading>;
  /** Reads the owner of a key, and the rest of its lease. */
  observe(key: string): Promise<ObservedKey>;
  /** The ids of its client connections, without this one. */
  connections?(): Promise<readonly string[]>;
  /** Keeps it busy for some milliseconds. */
  doWork?(): Promise<void>;
  /** The CPU time it has used since it started. */
  cpuTime?(): Promise<Millis>;
  readonly persistence?: Persistence;
  /**
   * Simulates power loss while it is dead.
   * @returns what was lost, in words
   */
  loseData?(runtime: Runtime, loss: DiskLoss): Promise<string>;
  readonly replication?: Replication;
  /** Whether it is a replica. */
  follows?(): Promise<boolean>;
  /** The keys of all locks that are held. */
  keys?(): Promise<readonly string[]>;
  /** The keys of recent data that does not look like a lock, and may be one. */
  records?(): Promise<readonly string[]>;
  /**
   * Everything that it stores for locks, with values. Each element of a set, a hash or a queue is
   * an entry of its own.
   */
  lockEntries?(): Promise<ReadonlyMap<string, string>>;
  /**
   * How often clients have waited until their writes were on its replicas (WAIT), or on a disk
   * (WAITAOF).
   */
  waits?(until: WaitTarget): Promise<number>;
  /** Records what happens to keys from now on. */
  keyEvents?(): Promise<KeyEvents>;
  /** The session that holds a key; undefined if it belongs to another server. */
  session?(key: string): Promise<LockSession | undefined>;
}

/**
 * `last byte`: a torn write. `last set`: everything from the last SET on. `everything`: all data.
 */
export const LOSSES = ['last byte', 'last set', 'everything'] as const;
export type DiskLoss = (typeof LOSSES)[number];

export type WaitTarget = 'replicas' | 'disk';

export interface LockSession {
  /** How long it lives without a sign of its owner. Undefined: until it is ended explicitly. */
  readonly ttl: Millis | undefined;
  /** How long its lock stays blocked after that. */
  readonly delay: Millis;
  /** The number of renewals on this server so far. Missing if a connection keeps sessions alive. */
  readonly renewals?: number;
}

/** How a server stores its data on disk. */
export interface Persistence {
  /** Whether it writes to disk at all. */
  isEnabled(): Promise<boolean>;
  /** Causes a write to disk without leaving a key. */
  write(): Promise<void>;
  /** Whether it is flushing data to the disk now. */
  isSyncing(): Promise<boolean>;
}

/** Replication from a primary to its replicas. */
export interface Replication {
  /** Sends a marker to the replicas without leaving a key. */
  writeMarker(): Promise<void>;
  /** On the primary: the end of its log. */
  position(): Promise<string>;
  /** On a replica: whether it has everything up to that position. */
  hasReached(position: string): Promise<boolean>;
}

/** A primary or leader, and how another server replaces it. */
export interface Succession {
  /** The name of the role. */
  readonly title: 'primary' | 'leader';
  /**
   * The current primary, confirmed by itself and by a majority of those that elect it; undefined
   * without one.
   */
  primary(): Promise<string | undefined>;
  /**
   * How it is known to be the primary: `a majority of sentinels say redis-7, and its ROLE is
   * master`.
   */
  proof(primary: string): string;
  /** Whether the node now follows another. */
  follows(node: string): Promise<boolean>;
  /** How it is known to follow another. */
  readonly followsProof: string;
  /** Why no server was promoted, as the end of a sentence; empty if unknown. */
  whyNoPromotion(): Promise<string>;
  /**
   * Requests a failover.
   * @throws if that is refused
   */
  handOver?(): Promise<void>;
  /**
   * Waits until the servers that elect a primary hear nothing of the node.
   * @returns false if some still do after a while
   */
  isIsolated(node: string, signal: AbortSignal): Promise<boolean>;
}

/**
 * How often to ask who leads. An election takes a second or more, and each question goes to several
 * servers.
 */
export const SUCCESSION_INTERVAL: Millis = 40;
