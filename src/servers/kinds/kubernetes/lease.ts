/**
 * Interprets a Lease object of Kubernetes as a lock: who holds it (`value`), and how many
 * milliseconds it has left (`pttl`). https://kubernetes.io/docs/concepts/architecture/leases/
 */
import { FOR_EVER } from '../../../model/event.ts';
import type { ObservedKey } from '../../../model/stored/conductor-lines.ts';
import type { Millis } from '../../../model/time.ts';

export const SECOND: Millis = 1_000;
const DEFAULT_NAMESPACE = 'default';

export interface Lease {
  readonly metadata: {
    readonly name: string;
    readonly namespace: string;
    readonly resourceVersion: string;
    /** The server's record of the last write of each client. */
    readonly managedFields?: readonly { readonly time?: string }[];
  };
  readonly spec: {
    readonly holderIdentity?: string;
    readonly leaseDurationSeconds?: number;
    readonly renewTime?: string;
  };
}

/** The test's key for a Lease: `orders`, or `shop/orders` outside the default namespace. */
export const leaseKeyOf = ({ metadata: { namespace, name } }: Lease): string =>
  namespace === DEFAULT_NAMESPACE ? name : `${namespace}/${name}`;

export const leasePathOf = (key: string): string => {
  const [name, namespace = DEFAULT_NAMESPACE] = key.split('/').map(encodeURIComponent).reverse();
  return `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases/${name}`;
};

/** Wall clocks, in milliseconds since 1970. */
interface Clocks {
  /** The clock of this machine, on which the holders run. */
  readonly here: Millis;
  /** The clock of the API server, rounded down to a second. */
  readonly server: Millis;
  /** By the clock `here`: when the Lease was last seen in an earlier version. */
  readonly unwrittenAt?: Millis | undefined;
}

/**
 * The time since the last renewal. There are two estimates, and the smaller one counts.
 *
 * The holder writes `renewTime` before it sends its query. That time is too old if the query was
 * delayed, since waiting clients count from the write. It is also wrong if the holder has confused
 * time zones. So the server's own record of the write gives an upper limit. A client may erase
 * that record, and then only the test's last look at an earlier version does.
 */
const ageOf = (
  { metadata: { managedFields = [] }, spec: { renewTime = '' } }: Lease,
  { here, server, unwrittenAt = Number.NEGATIVE_INFINITY }: Clocks,
): Millis => {
  const writtenAt = Math.max(
    ...managedFields.flatMap(({ time }) => (time === undefined ? [] : Date.parse(time))),
  );
  // The server's clock was rounded down, so its true time may be up to a second later.
  const ageByServer = Math.min(Math.max(0, server + SECOND - writtenAt), here - unwrittenAt);
  const ageByHolder = here - Date.parse(renewTime);
  // A `renewTime` in the future is useless, and so is a missing one, which gives NaN.
  return ageByHolder >= 0 ? Math.min(ageByHolder, ageByServer) : ageByServer;
};

/**
 * Returns null if the Lease has no holder. Kubernetes never ends a Lease: after its duration it has
 * no time left, but its holder may renew it until another takes it.
 */
export const observeLease = (lease: Lease, clocks: Clocks): ObservedKey => {
  const { holderIdentity: value, leaseDurationSeconds } = lease.spec;
  if (!value) return null;
  if (leaseDurationSeconds === undefined) return { value, pttl: FOR_EVER };
  const duration = leaseDurationSeconds * SECOND;
  return { value, pttl: Math.max(0, duration - ageOf(lease, clocks)), lease: duration };
};
