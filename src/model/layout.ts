/**
 * The types with which a kind of server, such as Redis or etcd, describes itself. Each folder of
 * src/servers/kinds exports such a layout from its layout.ts.
 *
 * A layout lists what its servers can be, such as a primary or a sentinel (`NodeRole`), and their
 * arrangements, which are the topologies that a lock can run on.
 */

export interface NodeRoleDefinition {
  /**
   * The name of such a server in messages, singular and plural. Absent if messages do not mention
   * such servers.
   */
  readonly words?: readonly [one: string, many: string];
  /** It keeps the lock's keys. */
  readonly storesKeys?: true;
  /** It can take the place of the primary, or has done so. */
  readonly canLead?: true;
  /**
   * Servers in this role tell each other their real addresses, so native/preload.c redirects their
   * connections through links.
   */
  readonly isRedirected?: true;
}

/** How many servers must grant a lock, and which must be up for that. Each history stores it. */
export interface QuorumRule {
  /**
   * `one`: the answer of one server is enough. `majority`: a majority of independent servers must
   * grant the lock.
   */
  readonly grants: 'one' | 'majority';
  /** Which servers must be up for the lock to work: the only one, a primary, or a majority. */
  readonly needs: 'one' | 'primary' | 'majority';
}

/**
 * What only some servers can do. Each arrangement lists its abilities, and each fault or scenario
 * lists the ones that it needs.
 */
export type Ability =
  /** We speak their protocol: they show the lock's keys, and whether a command has arrived. */
  | 'protocol'
  /** Sentinels watch over a primary. */
  | 'sentinels'
  /** A primary replicates its writes to other servers. */
  | 'replication'
  /** The servers are Redis, so checks that need Redis commands are possible. */
  | 'redis'
  /** Faults can erase all data of a server. */
  | 'erasure'
  /** Another server can take the place of the primary or leader. */
  | 'succession'
  /** The primary or leader hands over to another server on demand. */
  | 'handover'
  /** Clients know one address, which leads each new connection to the current primary. */
  | 'moving-address'
  /** Servers reach each other through links, so that a fault can cut one off from the others. */
  | 'server-links'
  /** One server decides alone, and clients talk to it directly. */
  | 'sole-server'
  /** The servers elect a leader, and a majority stores each write before it is confirmed. */
  | 'consensus'
  /** A lock may belong to a connection instead of having a lease. */
  | 'connection-locks'
  /** Clients have sessions or leases, and keys can end with those. */
  | 'sessions'
  /** Locks commonly keep their waiters in a queue on the servers. */
  | 'queues';

/**
 * What a server lacks after it was killed and started again.
 * - `sessions`: its data is on disk, but a lock that belongs to a connection ends.
 * - `memory`: all data, unless it was told to write an append-only file.
 * - `unknown`: the user supplies the server, so it may lose anything.
 */
export type RestartLoss = 'nothing' | 'sessions' | 'memory' | 'unknown';

/** What it means to clients that another server takes the place of the primary or leader. */
export interface FailoverTraits {
  /** Who may serve clients afterwards. A follower of etcd forwards their writes, for example. */
  readonly servedBy: 'primary' | 'any-server';
  /** With `latest-writes`, the new primary may lack writes that the old one has confirmed. */
  readonly loses: 'nothing' | 'latest-writes';
  /**
   * When even the latest writes are kept.
   * - `handover`: a planned failover pauses writes until the replica has caught up.
   * - `synchronous`: the servers were started so that each commit waits for the standby.
   */
  readonly keepsWritesWith?: 'handover' | 'synchronous';
}

/**
 * The errors with which a server tells a client that it has missed a failover, by their names in
 * Redis. Any other error may be the application's own, such as that of a script which refuses an
 * order.
 */
export type FailoverError = 'READONLY' | 'NOSCRIPT' | 'MOVED';

export interface FailoverErrorText {
  readonly error: FailoverError;
  /** Matches the text that the proxy records for such a reply. */
  readonly pattern: RegExp;
  /** Matches the text of the query, if the reply has other meanings after other queries. */
  readonly query?: RegExp;
}

export interface Arrangement<Role extends string = string> extends QuorumRule {
  /** Its name in reports. */
  readonly words: string;
  readonly roles: readonly Role[];
  /** Of the compose file's servers with this role, only the first is started. */
  readonly onlyOne?: Role;
  readonly abilities: readonly Ability[];
  /** A lone server becomes this for a failover. Neither `--on` nor a scenario's story can name it. */
  readonly isOnlyForFailover?: true;
  readonly restartLoses: RestartLoss;
  /** Present if, and only if, it has the ability `succession`. */
  readonly failover?: FailoverTraits;
  /**
   * Each server has its own links to the others, so that a fault can cut off any of them. This
   * takes longer to start.
   */
  readonly hasOwnLinks?: true;
  /**
   * In milliseconds: how long the servers block a lock after its session has ended, unless the
   * client sets that.
   */
  readonly lockDelay?: number;
}

/**
 * Plain data, so that planning, checkers and reports can read it without loading a client library.
 */
export interface Layout<Role extends string = string, Topology extends string = string> {
  readonly roles: Readonly<Record<Role, NodeRoleDefinition>>;
  /** By the name that `--on` and scenarios use. */
  readonly arrangements: Readonly<Record<Topology, Arrangement<NoInfer<Role>>>>;
  readonly failoverErrors?: readonly FailoverErrorText[];
  /** Where to download programs that distributions do not package. */
  readonly downloads?: Readonly<Record<string, string>>;
}

/** Returns the layout unchanged. It exists so that TypeScript infers the names in it. */
export const defineLayout = <Role extends string, Topology extends string>(
  layout: Layout<Role, Topology>,
): Layout<Role, Topology> => layout;
