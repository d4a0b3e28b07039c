/** The messages between the conductor's thread and the tap's. */

import type { ClientTraffic } from '../../../model/client-traffic.ts';
import type { Origin } from '../../../model/time.ts';
import type { Address } from '../../../model/topology.ts';
import type { ServerError, TrappedRequest, TrapSpec } from '../../../model/trap.ts';
import type { LinkState } from '../links.ts';
import type { LockKeySpec } from './lock-keys.ts';
import type { TappedServer } from './protocol.ts';

/** The way from one contender to one server. */
export interface Route {
  readonly by: string;
  readonly node: string;
  /** The name of the link, which several contenders may share. */
  readonly link: string;
  readonly linkAddress: Address;
  /** The tap listens on this host. */
  readonly host: string;
  readonly isEncrypted: boolean;
}

export interface TapPlan {
  readonly history: string;
  readonly origin: Origin;
  readonly keys: LockKeySpec;
  readonly servers: readonly TappedServer[];
  readonly routes: readonly Route[];
  /** The bound of the tap's lines, if it is not the usual one. */
  readonly mostBytes?: number | undefined;
}

/** What the conductor's thread may ask of a run's tap. */
export interface TapCalls {
  /** @returns the tap's address for each route */
  open(plan: TapPlan): Promise<readonly Address[]>;
  switchLink(link: string, state: LinkState): Promise<void>;
  watchKeys(keys: readonly string[]): Promise<void>;
  /** Writes the changes that the servers have made so far. */
  catchUp(): Promise<void>;
  trafficOf(contender: string): ClientTraffic;
  setTrap(trap: number, spec: TrapSpec): void;
  closeTrap(trap: number): void;
  failTrap(trap: number, error: ServerError): void;
  liftTrap(trap: number): void;
  /**
   * Writes the last changes, and closes everything.
   * @returns the number of its lines
   */
  close(): Promise<number>;
}

export interface TapCall {
  readonly id: number;
  readonly method: keyof TapCalls;
  readonly parameters: readonly unknown[];
}

export type FromTap =
  | {
      readonly type: 'answer';
      readonly id: number;
      readonly value?: unknown;
      readonly error?: string;
    }
  | { readonly type: 'wrote' }
  | { readonly type: 'sprung'; readonly trap: number; readonly request: TrappedRequest }
  | { readonly type: 'failed'; readonly error: string };
