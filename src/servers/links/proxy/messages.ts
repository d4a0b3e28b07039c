/**
 * The messages between the main thread and the proxy's thread. `proxy.ts` sends these calls, and
 * `proxy-host.ts` answers them.
 */

import type { ClientTraffic } from '../../../model/client-traffic.ts';
import type { Origin } from '../../../model/time.ts';
import type { Address } from '../../../model/topology.ts';
import type { ProxyControl, ServerError, TrappedQuery, TrapSpec } from '../../../model/trap.ts';
import type { LinkState } from '../links.ts';
import type { TlsSign } from '../tls-watch.ts';
import type { CommandSign } from './command-sign.ts';
import type { LockKeySpec } from './lock-keys.ts';
import type { ProxiedServer } from './protocol.ts';

/** The path from one contender to one server. The proxy opens a listener for each. */
export interface Route {
  /** The contender's name. */
  readonly by: string;
  readonly node: string;
  /** The name of the link, which several contenders may share. */
  readonly link: string;
  readonly linkAddress: Address;
  /** The proxy listens on this host. */
  readonly host: string;
  readonly isEncrypted: boolean;
}

export interface ProxyPlan {
  readonly history: string;
  /** The zero point of the run's clock, which all its processes share. */
  readonly origin: Origin;
  readonly keys: LockKeySpec;
  readonly servers: readonly ProxiedServer[];
  readonly routes: readonly Route[];
  /** The most bytes that the proxy may add to the history, if that differs from the default. */
  readonly mostBytes?: number | undefined;
}

/** What the main thread may ask of a run's proxy. */
export interface ProxyCalls {
  /**
   * Starts listening.
   * @returns the proxy's address for each route
   */
  open(plan: ProxyPlan): Promise<readonly Address[]>;
  /**
   * Starts listening for a contender's calls to the work address, whose server is at `server`.
   * `call` is the value of `--call`, a pattern such as `/invoices/{key}`.
   * @returns the address that the contender must call
   */
  proxyWork(contender: string, server: Address, call: string | undefined): Promise<Address>;
  /** Tells the proxy how to treat new connections over a link that goes down or comes back. */
  switchLink(link: string, state: LinkState): Promise<void>;
  switchConnections: ProxyControl['switchConnections'];
  silenceJobFetches: ProxyControl['silenceJobFetches'];
  /** Adds keys to those whose changes on the servers are recorded. */
  watchKeys(keys: readonly string[]): Promise<void>;
  /** Writes the changes that the servers have made so far. */
  catchUp(): Promise<void>;
  /** Lets `mostBytes` count from now on, unless that limit has been reached. */
  renewSizeLimit(): void;
  trafficOf(contender: string): ClientTraffic;
  setTrap(trap: number, spec: TrapSpec): void;
  /** Closes the connections in the trap's scope, and drops what it holds. */
  closeTrap(trap: number): void;
  /** Answers the held query with an error. */
  failTrap(trap: number, error: ServerError): void;
  /** Answers the held query with an error that has this message, if its protocol can. */
  rejectTrap(trap: number, message: string): void;
  /** Passes on what the trap holds, and ends it. */
  liftTrap(trap: number): void;
  /**
   * Writes the last changes, and closes everything.
   * @returns the number of lines that the proxy has written
   */
  close(): Promise<number>;
}

export interface ProxyCall {
  readonly id: number;
  readonly method: keyof ProxyCalls;
  readonly parameters: readonly unknown[];
}

/**
 * What the proxy sends back: the answer to a call, or the news that it has written lines, that a
 * trap has sprung, that it has seen a new sign of TLS or of a command, or that it cannot write.
 */
export type FromProxy =
  | {
      readonly type: 'answer';
      readonly id: number;
      readonly value?: unknown;
      readonly error?: string;
    }
  | { readonly type: 'wrote' }
  | { readonly type: 'sprung'; readonly trap: number; readonly query: TrappedQuery }
  | { readonly type: 'tls'; readonly node: string; readonly sign: TlsSign }
  | { readonly type: 'command'; readonly sign: CommandSign }
  | { readonly type: 'failed'; readonly error: string };
