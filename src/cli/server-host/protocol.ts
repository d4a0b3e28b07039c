/**
 * What can be asked of the process that keeps servers for tests, and its description of them, as
 * `up --json` prints it.
 */
import type { FaultSpec, NodeSelector } from '../../model/scenario.ts';
import type { NodeRole, TopologyKind } from '../../model/topology.ts';

export interface StartRequest {
  readonly start: {
    readonly on: TopologyKind;
    readonly infra: 'auto' | 'docker' | 'local';
    /** The servers stay until `redlock-chaos down`, also after the process that asked for them. */
    readonly stays: boolean;
    readonly composeFile?: string;
    readonly publishAddress?: string;
  };
}

/** Each is answered when it has taken effect, with what shows it. */
export type FaultRequest =
  | { readonly inject: FaultSpec }
  | { readonly restart: NodeSelector }
  | { readonly heal: 'all' }
  | { readonly await: 'promotion' };

export type HostRequest = StartRequest | FaultRequest;

export interface ServersDescription {
  /** For `redlock-chaos down`. */
  readonly name: string;
  readonly on: TopologyKind;
  readonly infra: 'docker' | 'local';
  /**
   * For clients that take one URL. With Sentinel and PostgreSQL it leads each new connection to the
   * current primary.
   */
  readonly url: string;
  /** Each server that keeps data. */
  readonly urls: readonly string[];
  /** The same as environment variables, as programs expect them. */
  readonly env: Readonly<Record<string, string>>;
  /** What the usual client for Node.js takes, where that is an object. */
  readonly options?: object;
  readonly nodes: readonly {
    readonly name: string;
    readonly role: NodeRole;
    /** The server itself, past Toxiproxy: no fault of a link shows here. */
    readonly address: string;
  }[];
  /** The control addresses of the Toxiproxies between clients and servers. */
  readonly toxiproxies: readonly string[];
  /** Where faults can be asked for over HTTP. Its path is a secret. Only with `up`. */
  readonly control?: string;
}
