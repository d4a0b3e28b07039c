/**
 * The rules of contracts and claims. `blockersOf` combines the two, and says which holders may not
 * be in the critical section together.
 */

import type { Contract } from './stored/contract.ts';

/** A contract as users state it: in flags, the configuration or `testLock`. */
export interface ContractFlags {
  /** A semaphore: how many holders may be inside at once. */
  readonly permits?: number;
  /** A read-write lock: readers may be inside together, and a writer only alone. */
  readonly readWrite?: boolean;
  /** Each holder takes the lock twice, and must keep it after the inner release. */
  readonly reentrant?: boolean;
  /** An election: the leader need not release its record. */
  readonly leader?: boolean;
  /** The work is due once in each period, such as `2s` or `1d`. */
  readonly oncePer?: string;
}

export const MUTEX: Contract = {};

export const isMutex = (contract: Contract): boolean =>
  Object.values(contract).every((promise) => promise === undefined);

/**
 * Whether a second holder is always a violation. Only then does the value of the lock's key
 * identify its holder.
 */
export const hasOneHolder = ({ permits, readWrite, oncePer }: Contract = MUTEX): boolean =>
  !permits && !readWrite && !oncePer;

/** The names of the fields that `statedClaim` reads. */
export const CLAIM_FIELDS: readonly string[] = [
  'permits',
  'shared',
] satisfies (keyof StatedClaim)[];

/**
 * Parses the parts of a contract that a program or module states by itself, such as `permits=3` or
 * `shared`.
 * @returns the claim, or else, as the error, a string with the invalid detail, such as `permits=0`
 */
export const statedClaim = ({
  permits,
  shared,
}: Readonly<Record<string, unknown>>): StatedClaim | string => {
  const count = Number(permits ?? 1);
  if (!Number.isSafeInteger(count) || count < 1) return `permits=${String(permits)}`;
  return {
    ...(count > 1 && { permits: count }),
    ...((shared === true || shared === 'true') && { shared: true }),
  };
};

export interface StatedClaim {
  readonly permits?: number;
  readonly shared?: true;
}

export const contractOfClaim = ({ permits, shared }: StatedClaim): Contract => ({
  ...(permits !== undefined && { permits }),
  ...(shared && { readWrite: true }),
});

/** The contract for a report, such as `a semaphore of 3 permits`. */
export const contractInWords = ({
  permits,
  readWrite,
  reentrant,
  leader,
  oncePer,
}: Contract): string => {
  if (permits) return `a semaphore of ${permits} permits`;
  if (oncePer) return `a lock for work that is due once in each ${oncePer.words}`;
  if (leader) return 'an election';
  return `a ${reentrant ? 'reentrant ' : ''}${readWrite ? 'read-write lock' : 'mutex'}`;
};

/** What a hold or an attempt claims. The empty claim is exclusive. */
export interface Claim {
  readonly shared?: boolean | undefined;
  /**
   * The number of permits that a program has reported for this key. It replaces that of the
   * contract.
   */
  readonly permits?: number | undefined;
  /** The number of the period that its work belongs to. */
  readonly period?: number | undefined;
}

/** Whether two claims on one key compete. Two readers do not, nor does the work of two periods. */
export const conflicts = (a: Claim, b: Claim): boolean =>
  !(a.shared && b.shared) && a.period === b.period;

export const permitsFor = (contract: Contract, claim: Claim): number =>
  claim.permits ?? contract.permits ?? 1;

/**
 * The holders that must keep this claim out: all that conflict with it, if they use up the permits.
 * Empty if there is room for it. `holders` may include the claim itself.
 */
export const blockersOf = <Holder extends Claim>(
  contract: Contract,
  claim: Claim,
  holders: readonly Holder[],
): readonly Holder[] => {
  const rivals = holders.filter((holder) => holder !== claim && conflicts(holder, claim));
  return rivals.length >= permitsFor(contract, claim) ? rivals : [];
};
