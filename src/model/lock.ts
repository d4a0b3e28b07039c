/**
 * The interface through which the test uses any lock, whether it is built in or custom. A
 * `LockDefinition` describes a lock. Each contender calls its `connect` to get a `Lock`, and then
 * acquires and releases that in a loop.
 *
 * An operation has three kinds of outcome: it succeeded, it was refused, or its effect is unknown.
 * Its `answers` say what each server replied, and go into the history of the run.
 */

import type { CustomLock, ReportedTraits } from './custom-lock.ts';
import type { StorageMode } from './stored/begin-line.ts';
import type { Cancellable, NodeAnswer } from './stored/contender-lines.ts';
import type { Contract } from './stored/contract.ts';
import type { Clock, Millis, Nanos } from './time.ts';
import type { LockServers, TopologyKind } from './topology.ts';

/** What a lock gets when a contender connects it. */
export interface LockContext {
  readonly servers: LockServers;
  /** The lease to ask for. */
  readonly ttl: Millis;
  readonly clock: Clock;
  /** Absent for a mutex. */
  readonly contract?: Contract | undefined;
  /** The contender is a reader of a read-write lock. */
  readonly shared?: boolean;
  /** Lock options of the run, as given by `--lock-option name=value`. */
  readonly options: Readonly<Record<string, string>>;
}

export interface Granted {
  readonly outcome: 'granted';
  /** Identifies this grant in `release` and `extend`. It is usually the value of the key. */
  readonly token: string;
  /**
   * When the successful attempt began, before its first query. Required for a lock that retries
   * inside `acquire`.
   */
  readonly start?: Nanos;
  /** Until when the lease is safe to use, as the lock itself computes it, on `context.clock`. */
  readonly until?: Nanos;
  /**
   * The latest end of the lease, as the servers show it. A lease that still runs after this time
   * was renewed.
   */
  readonly latestEnd?: Nanos;
  /** Fencing token: a non-negative integer in decimal. */
  readonly fencing?: string;
  readonly answers: readonly NodeAnswer[];
  /** The holder is a reader. */
  readonly shared?: true;
  /** Set where the holder may leave the critical section by itself. */
  readonly holder?: HolderStatus;
  /** When the holder entered, if the servers were asked about the grant after that. */
  readonly enteredAt?: Nanos;
  /**
   * The servers show no running lease, and the holder enters all the same. The history then records
   * the outcome of the acquire as unknown. If the servers showed for certain that the holder has no
   * lease, `since` is the time at which the acquire began.
   */
  readonly unknownLease?: { readonly reason: string; readonly since?: Nanos };
}

/** Tells whether a holder that may leave by itself is still in the critical section. */
export interface HolderStatus {
  /** The holder is a program, not the contender: it may have left while the contender runs. */
  readonly program: boolean;
  /** Aborted when the holder leaves, or reports that it has lost the lock. */
  readonly leaveSignal: AbortSignal;
  /** Whether it has left by itself, by everything that it has reported so far. */
  hasLeft(): Promise<boolean>;
  /** Sets the listener for each renewal that the holder reports. */
  onRenewal?(listener: () => void): void;
  /** Sets the listener for what it reports between the end of its release and its next attempt. */
  onLateReport?(listener: (said: 'lost' | 'renewed') => void): void;
}

/** The lock was refused. Nothing of the attempt should be left on the servers. */
export interface Refused {
  readonly outcome: 'refused';
  /** The lock still waits: the next `acquire` continues the same attempt. */
  readonly waits?: true;
  readonly reason: string;
  readonly answers: readonly NodeAnswer[];
}

/** There was no answer, or the connection broke. The key may have been set. */
export interface Unanswered {
  readonly outcome: 'unknown';
  /** A release was cancelled, and not repeated. */
  readonly cancelled?: true;
  readonly reason: string;
  readonly answers: readonly NodeAnswer[];
}

/**
 * The outcome of a release or an extension. `refused`: it had no effect on a majority (or on the
 * one server).
 */
export type ReleaseOrExtension =
  | { readonly outcome: 'done'; readonly until?: Nanos; readonly answers: readonly NodeAnswer[] }
  | Refused
  | Unanswered;

/** The answer of the protected data: the value that was read, or that a write has replaced. */
export interface Stored {
  readonly outcome: 'done';
  readonly value: string;
}

/**
 * The protected resource, where it is in the same database as the lock. It is used between grant
 * and release. A write is stored when the release is confirmed, and lost when the release is
 * refused.
 */
export interface OwnResource {
  /**
   * Optimistic concurrency without a lock. The token is the version that was read. A write is
   * stored at once, or refused if the version has changed. Nothing is released.
   */
  readonly compares?: true;
  read(key: string, token: string): Promise<Stored | Refused | Unanswered>;
  write(key: string, token: string, value: string): Promise<Stored | Refused | Unanswered>;
}

/** The earliest and the latest possible end of a lease. */
export interface LeaseBounds {
  readonly until: Nanos;
  readonly latestEnd: Nanos;
}

/** The wait for each grant of a free lock that one instance took again and again. */
export interface LockTimes {
  readonly waits: readonly Millis[];
  readonly length: Millis;
}

/** What a free lock costs an instance that does no work. */
export interface LockSpeed {
  readonly medianWait: Millis;
  readonly p99Wait: Millis;
  readonly grantsPerSecond: number;
  /** The test has timed a program from outside, so two lines between them count in each turn. */
  readonly includesMessages?: true;
}

/** A connected lock, in a contender's process. */
export interface Lock extends AsyncDisposable {
  /**
   * Resolves when the program of a custom lock asks for the lock. Absent where the contender
   * decides.
   */
  lockRequested?(signal: AbortSignal): Promise<void>;
  /** One attempt. It must settle, so each of its queries needs a timeout. */
  acquire(key: string, signal: AbortSignal): Promise<Granted | Refused | Unanswered>;
  release(key: string, token: string): Promise<ReleaseOrExtension>;
  /**
   * One attempt of a custom lock, without the reads of its key that `acquire` and `release` add.
   * Resolves to the release, or to undefined after a refusal.
   */
  readonly acquireUnobserved?: (
    signal: AbortSignal,
  ) => Promise<(() => Promise<unknown>) | undefined>;
  /** Only a program has this. It resolves to undefined unless that has said `timeable`. */
  readonly timeItself?: (length: Millis, signal: AbortSignal) => Promise<LockTimes | undefined>;
  /** Makes the lease last the whole ttl from now on. Absent where the lock does not support it. */
  extend?(key: string, token: string): Promise<ReleaseOrExtension>;
  /**
   * The lease as the servers show it; undefined if they do not tell. For a lock that may extend its
   * lease by itself.
   */
  currentLease?(token: string): Promise<LeaseBounds | undefined>;
  /**
   * Cancels the pending operation, if it is of this kind. If `release` is passed during a hold, the
   * coming release is cancelled as soon as it begins. `onCancel` is called just before the lock is
   * told to cancel.
   * @returns whether there was something to cancel
   */
  cancel?(operation: Cancellable | undefined, onCancel: (operation: Cancellable) => void): boolean;
  /**
   * The same lock for the other threads or tasks of this process, from the second on. They are
   * closed with this one.
   */
  readonly siblings?: readonly Lock[];
  /** Absent for most locks. Their holders update the ledger. */
  readonly resource?: OwnResource;
  /** Only for a custom lock. */
  readonly traits?: ReportedTraits;
}

export interface LockOption<T = unknown> {
  /** What it is, with its default. */
  readonly meaning: string;
  /**
   * Its value, or its default.
   * @throws UsageError for an invalid value
   */
  read(options: LockContext['options']): T;
}

/** A lock of the catalogue, or a custom lock. */
export interface LockDefinition {
  readonly name: string;
  /** One sentence for `redlock-chaos list`. */
  readonly sentence: string;
  readonly topologies: readonly TopologyKind[];
  /** Whether its grants expire after the ttl. */
  readonly lease: boolean;
  /** What it promises. Absent for a mutex. */
  readonly contract?: Contract;
  /** Its grants have fencing tokens. */
  readonly fenced?: true;
  /** How it stores the resource, if that is in the lock's own database. */
  readonly stores?: StorageMode;
  /** The mistake of a known-broken lock, which scenarios must catch. */
  readonly broken?: string;
  /** The options that `--lock-option` can set, by name. Any other is a usage error. */
  readonly options: Readonly<Record<string, LockOption>>;
  /** The shortest ttl with which it can grant the lock. */
  readonly leastTtl?: (options: Readonly<Record<string, string>>) => Millis;
  /** Its leases must be whole seconds. */
  readonly wholeSeconds?: true;
  /** The lock's keys on each server for one resource. The test reads them to see who holds it. */
  keys(resource: string): readonly string[];
  /** Other keys that it never deletes, such as a counter of fencing tokens. */
  permanentKeys?(key: string): readonly string[];
  /** Set for a custom lock, which contenders connect themselves. */
  readonly customLock?: CustomLock;
  /** Resolves once every connection is made. */
  connect(context: LockContext): Promise<Lock>;
}
