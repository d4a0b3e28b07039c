/**
 * The admin link to one member of etcd, over its JSON gateway. It reads who holds a lock, how long
 * its lease has left, and whom the member takes for the leader. Most reads are serializable
 * (answered from local data), so that they work while a fault cuts the member off.
 */

import { fromBase64, toBase64 } from '../../../model/base64.ts';
import { FOR_EVER } from '../../../model/event.ts';
import type { ObservedKey } from '../../../model/stored/conductor-lines.ts';
import type { Millis } from '../../../model/time.ts';
import type { Address } from '../../../model/topology.ts';
import type { ElectingMember, LeaderView } from '../../elected-leader.ts';
import { WRITE_TEST_PREFIX } from '../../links/proxy/lock-keys.ts';
import { type MetricsApi, MetricsServer } from '../../metrics-server.ts';
import type { Server, ServerProcess } from '../../server.ts';
import { inHex } from './calls.ts';

/**
 * The deadline for asking how long a lease has left. It is short because a member without a leader
 * cannot know that, and does not answer for seven seconds.
 */
const LEASE_LIMIT: Millis = 200;
const SECOND: Millis = 1_000;

/** etcd's notation for the range of all keys. */
const EVERY_KEY = { key: toBase64('\0'), range_end: toBase64('\0'), serializable: true };

export const ETCD_API: MetricsApi = {
  healthRequest: {
    method: 'POST',
    path: '/v3/kv/range',
    body: JSON.stringify({ key: toBase64('\0'), serializable: true, count_only: true }),
  },
  metrics: '/metrics',
  // To see whether a query has arrived, a probe asks for a hash of the data, and the test reads
  // etcd's count of such calls (`probeCounters`). No lock asks for a hash, so only probes count.
  probeRequest: { method: 'POST', path: '/v3/maintenance/hash', body: '{}' },
  probeCounters: [
    'grpc_server_started_total{grpc_method="Hash",grpc_service="etcdserverpb.Maintenance",grpc_type="unary"}',
  ],
};

/**
 * Matches the suffix of a key that stands for one attempt to lock: a time or a UUID below the
 * lock's name, where a read-write lock also puts `read` or `write`.
 */
const ATTEMPT_SUFFIX =
  /(?<=.)(?:\/(?:read|write)\w*)?\/(?:\d{13,}|[\da-f]{8}(?:-?[\da-f]{4}){6})$/i;

/**
 * The name of the lock to which a key belongs. A key without a lease is taken as it is. A key in a
 * queue loses its suffix, which is an `ATTEMPT_SUFFIX` or the id of its lease, in hexadecimal
 * (etcd's own recipe) or decimal. So `orders/694d` with the lease 0x694d belongs to `orders`.
 */
const lockOf = ({ key, lease = '' }: EtcdKeyValue): string => {
  const name = fromBase64(key);
  const lastSegment = name.slice(name.lastIndexOf('/') + 1);
  if (lease === '') return name;
  return [lease, BigInt(lease).toString(16)].includes(lastSegment)
    ? name.slice(0, -lastSegment.length - 1)
    : name.replace(ATTEMPT_SUFFIX, '');
};

interface EtcdKeyValue {
  readonly key: string;
  readonly value?: string;
  readonly lease?: string;
}

export class EtcdServer extends MetricsServer implements Server, ElectingMember {
  constructor(name: string, address: Address) {
    super(name, address, ETCD_API);
  }

  /**
   * Calls the gateway, with a path such as `kv/range`.
   * @throws InfrastructureError
   */
  async call(
    path: string,
    body: object = {},
    limit?: Millis,
  ): Promise<Readonly<Record<string, unknown>>> {
    return JSON.parse(
      (await this.ask({ method: 'POST', path: `/v3/${path}`, body: JSON.stringify(body) }, limit))
        .body,
    );
  }

  async skipToken(): Promise<void> {
    const key = toBase64(`${WRITE_TEST_PREFIX}token`);
    await this.call('kv/put', { key });
    await this.call('kv/deleterange', { key });
  }

  async leaderView(): Promise<LeaderView> {
    const { header, leader } = (await this.call('maintenance/status')) as {
      header: { member_id: string };
      leader?: string;
    };
    return { id: header.member_id, leader };
  }

  async process(): Promise<ServerProcess> {
    const [id, { count = 0 }] = await Promise.all([
      this.startTime(),
      this.call('kv/range', { ...EVERY_KEY, count_only: true }),
    ]);
    return { id, keys: Number(count) };
  }

  /** Reads a lock's holder. If the lock is a queue (`key/…`), that is its oldest entry. */
  async observe(key: string): Promise<ObservedKey> {
    const range = {
      key: toBase64(key),
      // `0` is the character after `/`, so the range includes everything below `key/`.
      range_end: toBase64(`${key}0`),
      serializable: true,
      sort_target: 'CREATE',
      sort_order: 'ASCEND',
    };
    const entries =
      ((await this.call('kv/range', range))['kvs'] as EtcdKeyValue[] | undefined) ?? [];
    const oldest = entries.find(
      (entry) => entry.key === toBase64(key) || fromBase64(entry.key).startsWith(`${key}/`),
    );
    if (!oldest) return null;
    // etcd's own lock service stores no value, so the lease identifies the owner.
    const value = fromBase64(oldest.value ?? '') || (oldest.lease ?? '');
    if (oldest.lease === undefined) return { value, pttl: FOR_EVER };
    const leaseTimes = await this.call('lease/timetolive', { ID: oldest.lease }, LEASE_LIMIT).catch(
      () => undefined,
    );
    if (!leaseTimes) return { value };
    return {
      value,
      pttl: Math.max(0, SECOND * Number(leaseTimes['TTL'] ?? 0)),
      lease: SECOND * Number(leaseTimes['grantedTTL'] ?? 0),
    };
  }

  async lockEntries(): Promise<ReadonlyMap<string, string>> {
    const entries =
      ((await this.call('kv/range', EVERY_KEY))['kvs'] as EtcdKeyValue[] | undefined) ?? [];
    return new Map(entries.map(({ key, value = '' }) => [fromBase64(key), fromBase64(value)]));
  }

  async ephemeralKeys(): Promise<ReadonlyMap<string, string>> {
    const { kvs = [] } = await this.call('kv/range', { ...EVERY_KEY, serializable: false });
    return new Map(
      (kvs as EtcdKeyValue[]).flatMap(({ key, lease }) =>
        lease === undefined ? [] : [[fromBase64(key), inHex(BigInt(lease))]],
      ),
    );
  }

  /** The names of the locks. All keys of a queue count as one lock. */
  async keys(): Promise<readonly string[]> {
    const entries =
      ((await this.call('kv/range', EVERY_KEY))['kvs'] as EtcdKeyValue[] | undefined) ?? [];
    return [...new Set(entries.map(lockOf))];
  }
}
