/**
 * The admin link to one Consul server. It reads which session holds a lock, how long that session
 * lasts, and whom the server takes for the leader. Most requests allow stale answers, so that the
 * server can answer while a fault cuts it off from the others.
 */

import { randomUUID } from 'node:crypto';
import { FOR_EVER } from '../../../model/event.ts';
import type { ObservedKey } from '../../../model/stored/conductor-lines.ts';
import type { Millis } from '../../../model/time.ts';
import type { Address } from '../../../model/topology.ts';
import { deleteData } from '../../delete-data.ts';
import type { ElectingMember, LeaderView } from '../../elected-leader.ts';
import { type MetricsApi, MetricsServer } from '../../metrics-server.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import type { LockSession, Server, ServerProcess } from '../../server.ts';
import { shortId } from './calls.ts';
import { millisOf } from './duration.ts';
import { pathOfKey } from './key-path.ts';

/**
 * The deadline for reading keys and sessions. It is short because a server that has just started
 * delays such requests until it knows its leader, which takes up to ten seconds.
 */
const READ_LIMIT: Millis = 500;
const NANOS_PER_MILLI = 1e6;

export const CONSUL_API: MetricsApi = {
  healthRequest: { method: 'GET', path: '/v1/status/leader' },
  metrics: '/v1/agent/metrics?format=prometheus',
  probeRequest: { method: 'GET', path: '/v1/status/peers' },
  probeCounters: [
    'consul_api_http_count{method="GET",path="v1_status_peers"}',
    'consul_http_GET_v1_status_peers_count',
  ],
};

interface Peer {
  readonly Node: string;
  readonly Leader: boolean;
}

interface ConsulKeyValue {
  readonly Key: string;
  /** Missing if the key is not locked. */
  readonly Session?: string;
}

/** The metric that counts renewals of sessions, under its new name and its old one. */
const RENEWAL_COUNTERS = [
  'consul_api_http_count{method="PUT",path="v1_session_renew_"}',
  'consul_http_PUT_v1_session_renew___count',
];

interface SessionInfo {
  /** In Go's format, such as `15s` or `1m30s`. Empty if the session does not expire. */
  readonly TTL: string;
  /** How long Consul blocks the session's locks after it has ended, in nanoseconds. */
  readonly LockDelay: number;
}

export class ConsulServer extends MetricsServer implements Server, ElectingMember {
  readonly #name: string;

  constructor(name: string, address: Address) {
    super(name, address, CONSUL_API);
    this.#name = name;
  }

  async #get(path: string): Promise<unknown> {
    return JSON.parse((await this.ask({ method: 'GET', path: `/v1/${path}` })).body);
  }

  async version(): Promise<string> {
    return ((await this.#get('agent/self')) as { Config: { Version: string } }).Config.Version;
  }

  /**
   * Tests whether the server is ready, by creating a session that expires after a second.
   * @throws if the server is not ready
   */
  async createTestSession(): Promise<true> {
    await this.ask({
      method: 'PUT',
      path: '/v1/session/create',
      body: JSON.stringify({ TTL: '1s', LockDelay: '0s', NodeChecks: [] }),
    });
    return true;
  }

  async leaderView(): Promise<LeaderView> {
    const { Servers: peers } = (await this.#get('operator/raft/configuration?stale')) as {
      readonly Servers: readonly Peer[];
    };
    return { id: this.#name, leader: peers.find(({ Leader }) => Leader)?.Node };
  }

  /**
   * The locked keys with this prefix. A key stays after its release, so unlocked ones are ignored.
   */
  async #lockedKeys(prefix: string, mode = 'stale'): Promise<readonly ConsulKeyValue[]> {
    const request = {
      method: 'GET',
      path: `/v1/${pathOfKey(prefix)}?recurse&${mode}`,
      notFoundBody: '[]',
    } as const;
    const found = JSON.parse(
      (await this.ask(request, READ_LIMIT)).body,
    ) as readonly ConsulKeyValue[];
    return found.filter(({ Session }) => Session !== undefined);
  }

  /** Even the end of a session that never was is an entry in Raft's log. */
  async skipToken(): Promise<void> {
    await this.ask({ method: 'PUT', path: `/v1/session/destroy/${randomUUID()}` });
  }

  async process(): Promise<ServerProcess> {
    return { id: await this.startTime() };
  }

  loseData(runtime: Runtime): Promise<string> {
    return deleteData(runtime, this.#name);
  }

  async #sessionInfo(id: string): Promise<SessionInfo | undefined> {
    const [info] = JSON.parse(
      (await this.ask({ method: 'GET', path: `/v1/session/info/${id}?stale` }, READ_LIMIT)).body,
    ) as readonly SessionInfo[];
    return info;
  }

  /**
   * Reads a key's holder, or null if it is free. Consul does not say how long a session has left,
   * so the remaining time (`pttl`) is known only for one without a TTL, which never expires.
   */
  async observe(key: string): Promise<ObservedKey> {
    const value = (await this.#lockedKeys(key)).find(({ Key }) => Key === key)?.Session;
    if (value === undefined) return null;
    return { value, ...((await this.#sessionInfo(value))?.TTL === '' && { pttl: FOR_EVER }) };
  }

  async ephemeralKeys(): Promise<ReadonlyMap<string, string>> {
    const locked = await this.#lockedKeys('', 'consistent');
    return new Map(locked.map(({ Key, Session = '' }) => [Key, shortId(Session)]));
  }

  async keys(): Promise<readonly string[]> {
    return (await this.#lockedKeys('')).map(({ Key }) => Key);
  }

  /**
   * Describes the session that holds a key. `delay` is how long the lock may stay blocked after the
   * session's TTL has passed. Besides Consul's lock delay it includes one more TTL, because Consul
   * may keep a session for up to twice its TTL.
   */
  async session(key: string): Promise<LockSession | undefined> {
    const seen = await this.observe(key);
    if (seen === null || !('value' in seen)) return undefined;
    const [renewals, session] = await Promise.all([
      this.metric(...RENEWAL_COUNTERS),
      this.#sessionInfo(seen.value),
    ]);
    const ttl = session && millisOf(session.TTL); // 0 if the session never expires
    return (
      session && {
        ttl: ttl || undefined,
        delay: (ttl ?? 0) + session.LockDelay / NANOS_PER_MILLI,
        renewals,
      }
    );
  }
}
