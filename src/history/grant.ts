/**
 * A grant (a successful acquire) and the hold that follows it: what the lines read so far say about
 * both.
 */
import type { Claim } from '../model/contract.ts';
import type { EventOf, NodeAnswer } from '../model/event.ts';
import type { Nanos } from '../model/time.ts';
import { SHORTEST_GAP } from '../model/tolerances.ts';
import type { Snapshot } from './snapshots.ts';

/** A contender removed or extended a key that belonged to another. */
export interface Theft {
  /** The grant that the key belonged to. */
  readonly owner: Grant;
  readonly node: string;
  readonly thief: string;
  /** The request was an extension, and no release. */
  readonly extended: boolean;
  readonly at: Nanos;
  readonly line: number;
}

export interface LeaseExtension {
  /** Absent if only a watch saw it. */
  readonly op?: number;
  readonly sentAt: Nanos;
  /** The end of the lease if the extension took effect. */
  end: Nanos;
  /** The lock reported success. Otherwise too few servers have answered. */
  confirmed: boolean;
  /** When it was confirmed. */
  answeredAt?: Nanos;
  answers: readonly NodeAnswer[];
}

/** A successful acquire. Only holds.ts writes to it. */
export interface Grant {
  readonly contender: string;
  readonly incarnation: number;
  readonly op: number;
  readonly key: string;
  readonly token: string;
  readonly fencing: string | undefined;
  /**
   * When the lock was called. A custom lock that keeps waiting has several attempts in one call.
   */
  readonly askedAt: Nanos;
  readonly invokedAt: Nanos;
  readonly invokeLine: number;
  readonly okAt: Nanos;
  readonly okLine: number;
  readonly answers: readonly NodeAnswer[];
  /** The end of the lease as the lock reports it, if it does. */
  readonly until: Nanos | undefined;
  /**
   * Start of the winning attempt, if the lock reports it. Otherwise the time of `invoke`, or a
   * later one if the observed key is younger.
   */
  start: Nanos;
  /**
   * The lock reports `start`. Otherwise a pause between `invoke` and the first request counts as
   * part of the attempt.
   */
  readonly startReported: boolean;
  /** Lease end at the `ok`: start + ttl, or `until` if that is earlier. `Infinity`: no ttl. */
  firstLeaseEnd: Nanos;
  /** Lease end with all confirmed extensions, or the time of a release during the hold. */
  leaseEnd: Nanos;
  /** Extensions that were not refused. */
  readonly extensions: LeaseExtension[];
  /**
   * The process was paused between the deciding reply and the `ok`; or between `invoke` and the
   * first reply, if the lock does not report its start.
   */
  pausedInAcquire: boolean;
  readonly thefts: Theft[];
  /** The snapshots of its key, until its hold has ended and another grant has followed. */
  readonly snapshots: Snapshot[];
  /** Undefined until its contender enters. */
  hold: Hold | undefined;
  /** When its first release was sent. */
  releaseInvokedAt: Nanos | undefined;
  /** When a release succeeded; otherwise `Infinity`. */
  releaseConfirmedAt: Nanos;
  /** When a release got any answer. */
  releasedAt: Nanos | undefined;
}

/** The time a contender spends in the critical section. */
export interface Hold extends Claim {
  readonly contender: string;
  readonly incarnation: number;
  readonly key: string;
  readonly op: number;
  /** Undefined in logs of other tools, which have only `enter` and `exit`. */
  readonly grant: Grant | undefined;
  /**
   * For a program that entered without a running lease: when it began to acquire the lock. Its
   * lease had expired, or it never had one.
   */
  readonly keylessSince: Nanos | undefined;
  readonly enterAt: Nanos;
  readonly enterLine: number;
  /** The last line that proves the contender inside: its own, or a `kill` line about it. */
  readonly certainLine: number;
  readonly certainAt: Nanos;
  /**
   * `open`: it has not ended, or the history ends first. `death`: the contender died, or its `exit`
   * is missing.
   */
  readonly end: 'open' | 'exit' | 'death';
  /** The contender left because the lock reported that it was lost. */
  readonly lossReported: boolean;
  /**
   * The latest possible end of its lease, as the servers showed it at the `exit`; undefined if they
   * were not asked, or did not tell.
   */
  readonly leaseEnd: Nanos | undefined;
  /**
   * Its `exit` came at an unknown time after the program had left. `killed`: a fault was killing
   * the program, and it hung up first.
   */
  readonly abandoned: 'left' | 'killed' | undefined;
  /** The snapshots that may show its key. For a hold with a grant, those of the grant. */
  readonly snapshots: readonly Snapshot[];
  readonly endAt: Nanos;
  readonly endLine: number;
}

/**
 * The latest possible end of the lease, as of `moment`. Later extensions cannot have kept it alive.
 */
export const possibleLeaseEnd = ({ firstLeaseEnd, extensions }: Grant, moment: Nanos): Nanos =>
  leaseEndWith(extensions, moment, firstLeaseEnd);

/**
 * The end of a lease with the extensions sent by `moment`; without extensions it ends at
 * `unextended`.
 */
export const leaseEndWith = (
  extensions: readonly LeaseExtension[],
  moment: Nanos,
  unextended: Nanos,
): Nanos =>
  extensions.reduce(
    (latest, { sentAt, end }) => (sentAt <= moment ? Math.max(latest, end) : latest),
    unextended,
  );

/**
 * The end of the lease as its holder knew it at `moment`: with the extensions and the release that
 * were confirmed by then.
 */
export const leaseEndAt = (
  { firstLeaseEnd, extensions, releaseConfirmedAt }: Grant,
  moment: Nanos,
): Nanos => {
  const end =
    extensions.findLast(
      ({ confirmed, sentAt, answeredAt = sentAt }) => confirmed && answeredAt <= moment,
    )?.end ?? firstLeaseEnd;
  return releaseConfirmedAt <= moment ? Math.min(end, releaseConfirmedAt) : end;
};

/**
 * Times of the first and the last reply. Without recorded replies, `first` is the latest possible
 * time and `last` the earliest, so `first` is after `last`: callers need these extremes.
 */
export const replies = ({
  answers,
  invokedAt,
  okAt,
}: Grant): { readonly first: Nanos; readonly last: Nanos } => {
  if (answers.length === 0) return { first: okAt, last: invokedAt };
  const times = answers.map(({ at }) => at);
  return { first: Math.min(...times), last: Math.max(...times) };
};

/** Whether a pause of the process hides when the attempt began or was decided. */
export const isPausedBy = (grant: Grant, gap: EventOf<'gap'>): boolean => {
  const { first, last } = replies(grant);
  // A shorter pause may be an artefact of the gap monitor's ticks.
  const within = (from: Nanos, to: Nanos): boolean =>
    Math.min(gap.to, to) - Math.max(gap.from, from) > SHORTEST_GAP / 2;
  return within(last, grant.okAt) || (!grant.startReported && within(grant.invokedAt, first));
};

/** When the lock decided to grant, and the lease end at that moment. */
export interface GrantDecision {
  readonly at: Nanos;
  readonly leaseEnd: Nanos;
}

/**
 * The lock decides with its `ok` at the latest. If its process was paused during the acquire, it
 * may have decided as early as the last reply, and its lease may have begun as late as the first
 * one.
 */
export const decisionOf = (grant: Grant, when: 'earliest' | 'latest'): GrantDecision => {
  const {
    okAt,
    firstLeaseEnd,
    pausedInAcquire,
    startReported,
    start,
    until = Number.POSITIVE_INFINITY,
  } = grant;
  if (when === 'latest' || !pausedInAcquire) return { at: okAt, leaseEnd: firstLeaseEnd };
  const { first, last } = replies(grant);
  return {
    at: last,
    leaseEnd: startReported ? firstLeaseEnd : Math.min(until, firstLeaseEnd + first - start),
  };
};

/** The nodes that granted the lock. */
export const grantingNodes = ({ answers }: Pick<Grant, 'answers'>): string[] =>
  answers.flatMap(({ node, said }) => (said === 'granted' ? [node] : []));
