/**
 * On etcd, ZooKeeper and Consul, a client has a *session*, which etcd calls a lease. An *ephemeral
 * key* belongs to a session, and the servers remove it when that expires. A leader's lock and the
 * registration of a service are such keys.
 */

import type { Millis, Nanos } from './time.ts';

export interface Session {
  readonly id: string;
  /** The servers end it at the latest this long after its last renewal. Absent if they never do. */
  readonly timeout?: Millis;
}

export interface EphemeralKey {
  /** Such as `/services/prices/*`. The rest of a key's name may be the user's data. */
  readonly family: string;
  readonly session: string;
  /** When the test first saw it. */
  readonly since: Nanos;
}

/** All ephemeral keys that the servers have now. A run of `recovery` writes it after each change. */
export interface EphemeralLine {
  readonly type: 'ephemeral';
  readonly keys: readonly EphemeralKey[];
}
