/**
 * Tells a fixed lease from one that the lock computes from LOCK_TTL_MS. A lock that adds 200 ms to
 * the preflight's 7 s looks like one with a fixed lease of 7.2 s. Only another request shows that
 * `--ttl` has an effect on it.
 */

import type { LockTraits } from '../../../model/custom-lock.ts';
import { encodeLease, fixedAt, fixedLease } from '../../../model/lease.ts';
import type { Millis } from '../../../model/time.ts';
import { LONGEST_LEASE } from './lease-experiments.ts';
import { handTo, release } from './moves.ts';
import { leaseOfInstance } from './observed-keys.ts';
import { type PreflightBed, SECOND_INSTANCE } from './preflight-bed.ts';

type LeaseTraits = Pick<LockTraits, 'ownTtl' | 'leaseInValue' | 'askedTtl'>;

/**
 * Starts the second instance again with the lease of `--ttl`, so it must come last in a preflight.
 * @returns the traits that overrule the seen lease, if the lock then has another
 */
export const leaseComputedFrom = async (
  bed: PreflightBed,
  ttl: Millis | undefined,
  key: string,
  seen: LeaseTraits,
): Promise<LeaseTraits> => {
  const seenLength = fixedLease(seen);
  if (ttl === undefined || seenLength === undefined || seen.leaseInValue) return {};
  // The experiments on such a lease have left the key of a killed holder behind.
  if (seenLength > LONGEST_LEASE) return {};
  await release(bed, SECOND_INSTANCE);
  await bed.contenders.kill(SECOND_INSTANCE, 'the preflight killed it');
  const since = bed.now;
  bed.startSecondInstance(ttl);
  if ((await handTo(bed, SECOND_INSTANCE, LONGEST_LEASE)) === undefined) return {};
  const session = await bed.servers.session(key);
  // `asked: 0` makes `leaseOfInstance` return the length, even if it is close to the request.
  const grant = { instance: SECOND_INSTANCE, since, asked: 0 };
  const lease = encodeLease(
    session?.ttl === undefined
      ? await leaseOfInstance(bed, [await bed.servers.keys()], key, grant)
      : fixedAt(session.ttl),
  );
  const length = fixedLease(lease);
  return length === undefined || length === seenLength ? {} : { ...lease, askedTtl: ttl };
};
