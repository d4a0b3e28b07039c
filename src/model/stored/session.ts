/**
 * On etcd, ZooKeeper and Consul, a client has a *session*, which etcd calls a lease. An *ephemeral
 * key* belongs to a session, and the servers remove it when that expires. A leader's lock and the
 * registration of a service are such keys.
 */

import { z } from 'zod';
import { millis, nanos, type Stored } from './stored.ts';

export interface Session extends Stored<typeof session> {}
export const session = z.object({
  id: z.string(),
  /** The servers end it at the latest this long after its last renewal. Absent if they never do. */
  timeout: millis.exactOptional(),
});

export interface EphemeralKey extends Stored<typeof ephemeralKey> {}
const ephemeralKey = z.object({
  /** Such as `/services/prices/*`. The rest of a key's name may be the user's data. */
  family: z.string(),
  session: z.string(),
  /** When the test first saw it. */
  since: nanos,
});

/** All ephemeral keys that the servers have now. A run of `recovery` writes it after each change. */
export const ephemeralLine = z.object({
  type: z.literal('ephemeral'),
  keys: z.array(ephemeralKey),
});
