/**
 * `startServers`, the public function that gives a user's test suite real servers (Redis, etcd,
 * PostgreSQL and others) and methods to break them, such as `kill('primary')`. The servers are
 * owned by a child process (`server-host/main.ts`), and each method here sends that process one
 * order.
 */
/// <reference lib="esnext.disposable" preserve="true" />
import { INFRA_RULE, REDIS_VERSION } from '../../model/options/rules.ts';
import type { FaultSpec } from '../../model/scenario.ts';
import type { Address, TopologyKind } from '../../model/topology.ts';
import type { FaultOrder, ServersDescription, StartOrder } from '../server-host/protocol.ts';
import { checkOptions, refusingExtraNames, SIGNAL } from './check-arguments.ts';

/**
 * A server's name, several names, or a word that selects servers by their current state. `primary`
 * is also the leader of etcd, ZooKeeper or Consul.
 */
export type ServerSelector =
  | 'primary'
  | 'replicas'
  | 'a replica'
  | 'all'
  | 'minority'
  | 'majority'
  | (string & {})
  | readonly string[];

/** What ioredis takes: `new Redis(servers.options)`. */
export interface RedisOptions extends Address {}

export interface SentinelOptions {
  readonly sentinels: { host: string; port: number }[];
  /** The name by which sentinels know the primary. */
  readonly name: string;
  /** From the addresses that sentinels report to those of Toxiproxy. */
  readonly natMap: Record<string, { host: string; port: number }>;
  readonly updateSentinels: false;
}

/** What pg takes: `new Client(servers.options)`. */
export interface PostgresOptions extends Address {
  readonly user: string;
  readonly database: string;
}

interface ClientOptions {
  readonly single: RedisOptions;
  readonly managed: RedisOptions;
  readonly sentinel: SentinelOptions;
  readonly postgresql: PostgresOptions;
  readonly 'postgresql-single': PostgresOptions;
  readonly 'postgresql-pooled': PostgresOptions;
}

/**
 * What every kind of server offers. Each method resolves once its fault has taken effect, and
 * rejects if it had no effect.
 */
interface AnyServers extends AsyncDisposable {
  /**
   * For clients that take one address. With Sentinel and PostgreSQL it leads each new connection to
   * the current primary, and with Consul to a server that answers. For etcd, Redis Cluster and
   * Redlock use `urls`: this is only the first of them.
   */
  readonly url: string;
  /** The URL of each server that stores data. */
  readonly urls: readonly string[];
  /**
   * Variables for programs, such as `REDIS_URL`, `REDIS_SENTINELS`, `ETCD_ENDPOINTS` or
   * `DATABASE_URL`.
   */
  readonly env: Readonly<Record<string, string>>;
  /** Each server, with its direct address, which bypasses Toxiproxy. */
  readonly nodes: ServersDescription['nodes'];
  /** Ends servers at once, as SIGKILL does. `heal` starts them again. */
  kill(servers: ServerSelector): Promise<void>;
  /**
   * Stops servers without ending them: connections stay open, and nothing is answered until `heal`.
   */
  pause(servers: ServerSelector): Promise<void>;
  /** Ends servers and starts them again, with what they have on disk. */
  restart(servers: ServerSelector): Promise<void>;
  /** Cuts clients off from servers until `heal`. Connections stay open, and nothing passes. */
  cut(servers: ServerSelector): Promise<void>;
  /**
   * Any other fault of servers or links, as in a scenario file: `{ kind: 'latency', nodes:
   * 'primary', latency: 200 }`, in milliseconds.
   */
  inject(fault: FaultSpec): Promise<void>;
  /** Ends all faults, and starts killed servers again. */
  heal(): Promise<void>;
  /** Removes the servers. `await using` does so by itself. */
  stop(): Promise<void>;
}

interface ServersWithPrimary {
  /**
   * Waits until another server has taken the place of the primary, or leader. Resolves to its name.
   * @throws if none has within 50 s
   */
  promoted(): Promise<string>;
}

interface ServersWithHandover {
  /**
   * Makes another server the primary, even if the old one is gone. The exception is etcd, which
   * needs its old leader for a handover, and otherwise elects a new one by itself.
   */
  failOver(): Promise<void>;
}

interface ServersWithReplication {
  /**
   * Stops the primary's writes from reaching the replicas, until `heal`. Clients and sentinels
   * notice nothing.
   */
  cutReplication(): Promise<void>;
}

/** Running servers of one kind. Methods that the kind does not support are missing. */
export type StartedServers<On extends TopologyKind = TopologyKind> = AnyServers &
  (On extends keyof ClientOptions ? { readonly options: ClientOptions[On] } : unknown) &
  (On extends 'sentinel' | 'managed' | 'cluster' | 'etcd' | 'zookeeper' | 'consul' | 'postgresql'
    ? ServersWithPrimary
    : unknown) &
  (On extends 'sentinel' | 'managed' | 'cluster' | 'etcd' | 'postgresql'
    ? ServersWithHandover
    : unknown) &
  (On extends 'sentinel' | 'managed' | 'cluster' | 'postgresql' ? ServersWithReplication : unknown);

export interface StartServersOptions {
  /** Where they run. Default: in Docker if an engine answers, else as processes of this machine. */
  readonly infra?: 'auto' | 'docker' | 'local';
  /** The version of Redis, such as `'8.4'`, or of Valkey, such as `'valkey:9'`. */
  readonly redisVersion?: string;
  /**
   * Removes the servers when it is aborted. Pass the test's own signal, so that nothing is left
   * after a timeout.
   */
  readonly signal?: AbortSignal;
}

/**
 * Starts real servers behind Toxiproxy: `await using servers = await startServers('sentinel')`.
 * They are removed at the end of the block, and if this process ends in any other way.
 * @throws if a server does not start, or its program is not installed
 */
export const startServers = async <On extends TopologyKind>(
  on: On,
  startOptions: StartServersOptions = {},
): Promise<StartedServers<On>> => {
  checkOptions<StartServersOptions>('startServers', startOptions, {
    infra: INFRA_RULE,
    redisVersion: REDIS_VERSION,
    signal: SIGNAL,
  });
  const { infra = 'auto', redisVersion, signal } = startOptions;
  signal?.throwIfAborted();
  const { ChildProgram } = await import('../../servers/runtime/child-program.ts');
  const host = new ChildProgram('src/cli/server-host/main');
  // `release` closes the channel to the child, which then removes its servers and exits.
  const release = (): void => host.release();
  signal?.addEventListener('abort', release, { once: true });
  const stop = async (): Promise<void> => {
    signal?.removeEventListener('abort', release);
    await host[Symbol.asyncDispose]();
  };
  const call = async <Answer>(order: StartOrder | FaultOrder): Promise<Answer> => {
    try {
      return await host.call<Answer>(order);
    } catch (error) {
      signal?.throwIfAborted();
      throw error;
    }
  };
  const inject = (fault: FaultSpec): Promise<void> => call({ inject: fault });
  const methods = {
    kill: (nodes) => inject({ kind: 'kill', nodes }),
    pause: (nodes) => inject({ kind: 'pause', nodes }),
    cut: (nodes) => inject({ kind: 'cut', nodes, direction: 'both' }),
    restart: (nodes) => call({ restart: nodes }),
    inject,
    heal: () => call({ heal: 'all' }),
    stop,
    [Symbol.asyncDispose]: stop,
    promoted: () => call({ await: 'promotion' }),
    failOver: () => inject({ kind: 'planned-failover' }),
    cutReplication: () => inject({ kind: 'cut-replication' }),
  } satisfies Partial<StartedServers<'sentinel'>>;
  try {
    const { url, urls, env, options, nodes } = await call<ServersDescription>({
      start: { on, infra, redisVersion, stays: false },
    });
    // The object has all methods, and only its type hides the methods that these servers do not
    // support.
    return {
      url,
      urls,
      env,
      options,
      nodes,
      ...refusingExtraNames(methods),
    } as unknown as StartedServers<On>;
  } catch (error) {
    await stop();
    throw error;
  }
};
