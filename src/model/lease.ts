/** Names the three kinds of lease that a custom lock can have, which a run stores in one field. */

import type { Millis } from './time.ts';

export type Lease =
  /** It takes its lease from LOCK_TTL_MS, so each story chooses one. */
  | { readonly kind: 'requested' }
  /** A server has shown this length, or the preflight has measured it. */
  | { readonly kind: 'fixed'; readonly length: Millis }
  /** It ends with its connection, or never. */
  | { readonly kind: 'none' };

export const AS_REQUESTED: Lease = { kind: 'requested' };
export const NO_LEASE: Lease = { kind: 'none' };
export const fixedAt = (length: Millis): Lease => ({ kind: 'fixed', length });

export interface StoredLease {
  /** The released form of a `Lease`. Use it only through the functions of this file. */
  readonly ownTtl?: Millis | null;
}

export const decodeLease = ({ ownTtl }: StoredLease): Lease => {
  if (ownTtl === undefined) return AS_REQUESTED;
  return ownTtl === null ? NO_LEASE : fixedAt(ownTtl);
};

export const encodeLease = (lease: Lease): StoredLease => {
  if (lease.kind === 'requested') return {};
  return { ownTtl: lease.kind === 'fixed' ? lease.length : null };
};

/** Whether its lock ends by itself after some time. */
export const hasLease = (traits: StoredLease): boolean => decodeLease(traits).kind !== 'none';

/** The lease that it has in every run, whatever the story asks for. */
export const fixedLease = (traits: StoredLease): Millis | undefined => {
  const lease = decodeLease(traits);
  return lease.kind === 'fixed' ? lease.length : undefined;
};
