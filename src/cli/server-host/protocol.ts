/**
 * The messages between the server host and its parent (`startServers` or `up --on`). The parent
 * sends one `StartOrder`, gets a `ServersDescription` back, and may then send `FaultOrder`s.
 * `up --json` prints that description.
 */
import type { FaultSpec, NodeSelector } from '../../model/scenario.ts';
import type { NodeRole, TopologyKind } from '../../model/topology.ts';

export interface StartOrder {
  readonly start: {
    readonly on: TopologyKind;
    readonly infra: 'auto' | 'docker' | 'local';
    /** Whether the servers outlive the parent process, until `redlock-chaos down`. */
    readonly stays: boolean;
    readonly topologyFile?: string;
    readonly redisVersion?: string | undefined;
    readonly publishAddress?: string;
  };
}

/** Each order is answered once it has taken effect, with a line of evidence. */
export type FaultOrder =
  | { readonly inject: FaultSpec }
  | { readonly restart: NodeSelector }
  | { readonly heal: 'all' }
  | { readonly await: 'promotion' };

export type HostOrder = StartOrder | FaultOrder;

export interface ServersDescription {
  /** The name to pass to `redlock-chaos down`. */
  readonly name: string;
  readonly on: TopologyKind;
  readonly infra: 'docker' | 'local';
  /**
   * For clients that take one URL. With Sentinel and PostgreSQL it leads each new connection to the
   * current primary.
   */
  readonly url: string;
  /** The URL of each server that stores data. */
  readonly urls: readonly string[];
  /** The addresses as environment variables, such as `REDIS_URL`. */
  readonly env: Readonly<Record<string, string>>;
  /** The options object for the usual Node.js client, if it takes one. */
  readonly options?: object;
  readonly nodes: readonly {
    readonly name: string;
    readonly role: NodeRole;
    /** The direct address. It bypasses Toxiproxy, so network faults do not affect it. */
    readonly address: string;
  }[];
  /** The control addresses of the Toxiproxies between clients and servers. */
  readonly toxiproxies: readonly string[];
  /** Where faults can be asked for over HTTP. Its path is a secret. Only with `up`. */
  readonly control?: string;
}
