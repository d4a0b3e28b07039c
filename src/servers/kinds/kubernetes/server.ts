/**
 * The admin link to a Kubernetes API server. It reads Lease objects, which are the locks of
 * Kubernetes: which ones exist, who holds each, and for how long.
 */
import type { ObservedKey } from '../../../model/stored/conductor-lines.ts';
import { clockFrom, newOrigin } from '../../../model/time.ts';
import type { Address } from '../../../model/topology.ts';
import { type MetricsApi, MetricsServer } from '../../metrics-server.ts';
import type { LockSession, Server, ServerProcess } from '../../server.ts';
import { type Lease, leaseKeyOf, leasePathOf, observeLease, SECOND } from './lease.ts';

/**
 * The token that docker-compose.yml configures. It is no secret. It exists only because the API
 * server restricts anonymous clients.
 */
export const TOKEN = 'redlock-chaos';

export const KUBERNETES_API: MetricsApi = {
  selfSigned: true,
  headers: { authorization: `Bearer ${TOKEN}` },
  healthRequest: { method: 'GET', path: '/readyz' },
  metrics: '/metrics',
  probeRequest: { method: 'GET', path: '/livez' },
  probeCounters: [
    'apiserver_request_total{code="200",component="",dry_run="",group="",resource="",scope="",subresource="/livez",verb="GET",version=""}',
  ],
};

/** Lists the Leases of all namespaces, except the one that the API server keeps for itself. */
const ALL_LEASES =
  '/apis/coordination.k8s.io/v1/leases?labelSelector=!apiserver.kubernetes.io/identity';

interface Look {
  readonly version: string | undefined;
  readonly askedAt: number;
  /** When the test last asked for the Lease, and got an earlier version than this one. */
  readonly unwrittenAt: number | undefined;
}

export class ApiServer extends MetricsServer implements Server {
  readonly #clock = clockFrom(newOrigin());
  /** By the key. */
  readonly #lastLooks = new Map<string, Look>();

  constructor(name: string, address: Address) {
    super(name, address, KUBERNETES_API);
  }

  /** Reads an object. `found` is null for status 404, and `date` is the reply's Date header. */
  async #get<T>(path: string): Promise<{ readonly found: T | null; readonly date: string }> {
    const { body, date } = await this.ask({ method: 'GET', path, notFoundBody: 'null' });
    return { found: JSON.parse(body) as T | null, date };
  }

  async version(): Promise<string> {
    const { found } = await this.#get<{ readonly gitVersion: string }>('/version');
    return found?.gitVersion.replace(/^v/, '') ?? 'unknown';
  }

  async process(): Promise<ServerProcess> {
    return { id: await this.startTime() };
  }

  async observe(key: string): Promise<ObservedKey> {
    const askedAt = this.#clock.date().getTime();
    const { found, date } = await this.#get<Lease>(leasePathOf(key));
    const version = found?.metadata.resourceVersion;
    const last = this.#lastLooks.get(key);
    const unwrittenAt = last?.version === version ? last?.unwrittenAt : last?.askedAt;
    this.#lastLooks.set(key, { version, askedAt, unwrittenAt });
    const here = this.#clock.date().getTime();
    return found && observeLease(found, { here, server: Date.parse(date), unwrittenAt });
  }

  async keys(): Promise<readonly string[]> {
    const { found } = await this.#get<{ readonly items: readonly Lease[] }>(ALL_LEASES);
    return (found?.items ?? []).filter(({ spec }) => spec.holderIdentity).map(leaseKeyOf);
  }

  /**
   * Describes how a Lease ends if its holder dies, in the form that the test uses for sessions on
   * other servers. Undefined if it has no holder.
   * - `ttl`: the Lease's duration.
   * - `delay`: how much longer the lock may stay unavailable. That is one more duration, because a
   *   waiting client counts from when it first sees the last renewal, and it may poll seldom.
   * - `renewals`: a number that grows with each renewal, as the resource version does.
   */
  async session(key: string): Promise<LockSession | undefined> {
    const { found } = await this.#get<Lease>(leasePathOf(key));
    const { holderIdentity, leaseDurationSeconds } = found?.spec ?? {};
    if (!found || !holderIdentity) return undefined;
    const ttl = leaseDurationSeconds && leaseDurationSeconds * SECOND;
    return { ttl, delay: ttl ?? 0, renewals: Number(found.metadata.resourceVersion) };
  }
}
