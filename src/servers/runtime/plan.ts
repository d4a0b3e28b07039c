/** The types of the plan that a runtime starts for one run. */

import type { RedisVersion } from '../../model/redis-version.ts';
import type { Servers } from '../../model/scenario.ts';
import type {
  Credentials,
  Endpoint,
  NodeRole,
  Product,
  TopologyKind,
} from '../../model/topology.ts';
import type { SetupWait, Stack } from './stack/stack.ts';

/**
 * The port of every Toxiproxy's control API. It is not the usual 8474, because another program may
 * listen there on all addresses, and so on the loopback addresses of local mode.
 */
export const CONTROL_PORT = 18474;

export interface NamespacePlan {
  /**
   * The name of the compose service that owns it. If several namespaces were merged, it is that of
   * the first.
   */
  readonly name: string;
  /** Its host names for other namespaces: its own, and those of the namespaces merged into it. */
  readonly aliases: readonly string[];
  /**
   * Host names for the processes of this namespace only (`extra_hosts`). The addresses may contain
   * variables.
   */
  readonly hosts: Readonly<Record<string, string>>;
  /** Ports that this machine must reach. */
  readonly ports: readonly number[];
  readonly links: readonly LinkPlan[];
  /**
   * Ports that Toxiproxy passes on without any fault. They carry the admin links to the servers of
   * a stack.
   */
  readonly forwards?: readonly ForwardPlan[];
  /** The namespace's idle container. Local mode needs none. */
  readonly owner: ServicePlan;
  /** Absent if it would have neither links nor forwards to carry. */
  readonly toxiproxy?: ServicePlan;
}

export interface LinkPlan {
  /**
   * The source and the target with `>` between them, such as `contenders>redis-1` or
   * `replicas>redis-6`. If two nodes have several links, a third part says what each is for.
   */
  readonly name: string;
  readonly from: string;
  readonly to: string;
  /** The port on which Toxiproxy listens. */
  readonly port: number;
  /** `host:port` of the node, as seen from this namespace. */
  readonly upstream: string;
  /** Credentials, if it leads to an external server. */
  readonly access?: Credentials;
}

export interface ForwardPlan extends Pick<LinkPlan, 'name' | 'port' | 'upstream'> {
  /** It refuses connections until it is redirected. */
  readonly startsClosed?: boolean;
}

/** A link without Toxiproxy. `namespace` and `port` are those at which the server listens. */
export type DirectLinkPlan = Pick<LinkPlan, 'name' | 'from' | 'to'> &
  Pick<NodePlan, 'namespace' | 'port'>;

/**
 * A container, or a process in local mode. Its strings may contain variables such as
 * `${NAME:-default}`, which are filled in for each namespace.
 */
export interface ServicePlan {
  readonly name: string;
  readonly image: string;
  /** The user has chosen its version, so no image of `images build` may stand in for it. */
  readonly needsExactImage?: true;
  readonly entrypoint?: readonly string[];
  readonly command: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /**
   * Its `configs`, for an image without a shell that could write them. Local mode puts them into
   * the working folder.
   */
  readonly files?: readonly { readonly path: string; readonly content: string }[];
  readonly user?: string;
  readonly workingDir?: string;
  readonly stopSignal?: string;
  readonly capDrop: readonly string[];
  readonly capAdd?: readonly string[];
  readonly securityOpt: readonly string[];
  readonly pidsLimit?: number;
  /** Bytes. */
  readonly memLimit?: number;
  readonly labels: Readonly<Record<string, string>>;
  /**
   * A command of the user, which local mode runs as their shell would. A `server` may go on in the
   * background, a `task` ends with its shell.
   */
  readonly userCommand?: 'server' | 'task';
}

export interface NodePlan {
  readonly name: string;
  readonly role: NodeRole;
  readonly namespace: string;
  /** The port on which the server itself listens. */
  readonly port: number;
  readonly service: ServicePlan;
  /** Whether the server runs with the preload library. */
  readonly processControls: boolean;
  /** A program that must be installed, if `role` does not say which. */
  readonly program?: string;
  /** Set if it is one of our own databases that `data-server.ts` has planned. */
  readonly database?: Product;
  /**
   * Set if the node is a service of the stack. Then `port` is that of a forward to the server, and
   * `service` only provides the image for the idle containers.
   */
  readonly stack?: Stack;
  /** The name of its service in `stack`. */
  readonly stackService?: string;
  /** The login that the test's own connections need. */
  readonly access?: Credentials;
  /** How to wait for the setups of `stack`. */
  readonly setupWait?: SetupWait;
}

/** A server that the user already runs. Faults act on the links to it, never on the server. */
export interface ExternalNode {
  readonly name: string;
  readonly role: NodeRole;
  readonly endpoint: Endpoint;
}

/**
 * A server that has a replica only in some runs. It gets the nodes of this topology, so no two
 * servers of a run can have the same one.
 */
export interface ServerPlan {
  readonly name: string;
  readonly topology: TopologyKind;
}

export interface ClusterPlan {
  readonly namespaces: readonly NamespacePlan[];
  readonly nodes: readonly NodePlan[];
  readonly directLinks?: readonly DirectLinkPlan[];
  /** The server of `--data`, unless it has a replica in this run. */
  readonly dataNode?: NodePlan;
  /** Their nodes are among `nodes`. All others belong to the default server. */
  readonly namedServers?: readonly ServerPlan[];
  readonly externalNodes: readonly ExternalNode[];
  /**
   * Whether contenders' links can be taken down. That needs permanent filters (toxics) in
   * Toxiproxy, which take CPU time for each connection and each packet.
   */
  readonly outages: boolean;
  /** The scenario's settings that are applied after the servers have started. */
  readonly settings: Servers;
  /** The process of `--setup`, which ends when it has prepared the servers. */
  readonly setupCommand?: NodePlan;
  /** The version that `--redis-version` asks for. */
  readonly redisVersion?: RedisVersion;
  /** The path of the compose file, for compose's labels and for messages. */
  readonly file: string;
}
