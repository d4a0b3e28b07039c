/**
 * The public types for testing your own lock as a JavaScript module. The module exports a
 * `ConnectOwnLock` function. The test calls it once in each process that competes for the lock, and
 * then acquires and releases the returned `OwnLock` while it injects faults.
 */

import type { Contract } from './stored/contract.ts';
import type { Millis } from './time.ts';

/**
 * What the module's function gets. Its addresses lead through this contender's own proxies, where
 * the faults are injected.
 */
export interface OwnLockContext {
  /**
   * The URL of each server, such as `redis://127.0.0.1:41234`, or `http://127.0.0.1:41234` for
   * etcd.
   */
  readonly nodes: readonly string[];
  /**
   * The URL of the only server. With Sentinel, each new connection to it reaches the current
   * primary.
   */
  readonly url: string;
  /** Empty without Sentinel. */
  readonly sentinels: readonly { readonly host: string; readonly port: number }[];
  /** The name by which sentinels know the primary. */
  readonly group?: string;
  /** The lease to ask for, in milliseconds. */
  readonly ttl: Millis;
  /** The value of `--permits`. */
  readonly permits?: number;
  /** The length of the period of `--once-per`, in milliseconds. */
  readonly period?: Millis;
  /** `c1`, `c2`, … */
  readonly contender: string;
}

/**
 * What a lock may report about a grant. All fields are optional: missing ones are read from the
 * servers.
 */
export interface GrantDetails {
  /** The value of its key. */
  readonly token?: string;
  /** A number that grows with each grant, for a resource that checks it. */
  readonly fencing?: string | number | bigint;
  /** For how many milliseconds from now the lease is safe to use, by the lock's own account. */
  readonly validity?: Millis;
  /** Aborted when the lock says that it is lost. */
  readonly lost?: AbortSignal;
}

/** What `acquire` returns if somebody else has the lock. It is never passed to `release`. */
type Refusal = undefined | null | false;

/**
 * The signal that cancels an acquire. It also tells a read-write lock whether to acquire as a
 * reader: `acquire(key, { shared })`.
 */
export type AcquireSignal = AbortSignal & { readonly shared: boolean };

export interface OwnLock<Grant = unknown> {
  /**
   * Makes one attempt, and returns the grant, which may be any value. `undefined`, `null`, `false`
   * or an error means that the lock was not granted. `signal` cancels the attempt.
   */
  acquire(key: string, signal: AcquireSignal): Promise<Grant | Refusal> | Grant | Refusal;
  /** `signal` cancels the release. If a cancelled release throws, the test calls it again. */
  release(grant: Grant, signal: AbortSignal): Promise<unknown> | unknown;
  /**
   * Makes the lease last the whole ttl from now on. An error, `false` or `0` means that the lock is
   * lost.
   */
  extend?(grant: Grant): Promise<unknown> | unknown;
  /** Reports details of a grant to the test. */
  tell?(grant: Grant): GrantDetails;
  /** How many callers may use this object at once. Default: any number. */
  readonly askers?: number;
  /** Closes its connections. */
  close?(): Promise<unknown> | unknown;
}

export type ConnectOwnLock<Grant = unknown> = (
  context: OwnLockContext,
) => Promise<OwnLock<Grant>> | OwnLock<Grant>;

/** A module after it has been loaded. */
export interface OwnLockModule {
  readonly connect: ConnectOwnLock;
  /** The arrangements of servers that it is for, as its author says. */
  readonly on?: readonly string[];
  /** What its exports `permits` and `shared` promise. */
  readonly contract: Contract;
}
