/** Says which Redis services of the user's compose file get a replica, and why a server gets none. */

export interface StackRedis {
  /** The names of the file's Redis services. It may have none. */
  readonly servers: readonly string[];
  /** The user has asked for their failovers, with `--on managed`. */
  readonly failsOver: boolean;
}

/** Each of these gets a replica in runs of its own. */
export const failingServersOf = (stack: StackRedis | undefined): readonly string[] =>
  stack?.failsOver ? stack.servers : [];

/** Why a server of the file gets no failover. */
export const whyNoReplicaIn = ({ servers, failsOver }: StackRedis): string =>
  servers.length > 0 && !failsOver
    ? 'the Redis of your compose file has no replica; add --on managed to give it one'
    : 'of the servers of a compose file, the test fails over only Redis';
