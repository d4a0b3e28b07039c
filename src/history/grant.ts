/**
 * The types of a grant and of the hold that follows it, with functions that compute when the lease
 * ends.
 */

import type { Claim } from '../model/contract.ts';
import type { EventOf, NodeAnswer } from '../model/event.ts';
import type { Nanos } from '../model/time.ts';
import { SHORTEST_GAP } from '../model/tolerances.ts';
import type { KeyReading } from './key-readings.ts';

/** A contender removed or extended a key that belonged to another. */
export interface Theft {
  /** The grant that the key belonged to. */
  readonly owner: Grant;
  readonly node: string;
  readonly thief: string;
  /** The thief extended the key, and did not remove it. */
  readonly extended: boolean;
  readonly at: Nanos;
  readonly line: number;
}

/** One attempt to extend a lease. */
export interface LeaseExtension {
  /**
   * The number of the operation. Absent if the lock did not report it, and it was only seen on the
   * servers.
   */
  readonly op?: number;
  readonly sentAt: Nanos;
  /** The end of the lease if the extension took effect. */
  end: Nanos;
  /** Whether the lock reported success. If false, too few servers have answered. */
  confirmed: boolean;
  /** When it was confirmed. */
  answeredAt?: Nanos;
  answers: readonly NodeAnswer[];
}

/** A successful acquire. Only holds.ts writes to it. */
export interface Grant {
  readonly contender: string;
  /** 1 for the contender's first process, 2 after a restart, and so on. */
  readonly incarnation: number;
  /** The number of the acquire among the operations of that process. */
  readonly op: number;
  readonly key: string;
  readonly token: string;
  readonly fencing: string | undefined;
  /**
   * When the contender began to ask for the lock. It is earlier than `invokedAt` if the lock kept
   * waiting, and made several attempts.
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
   * Whether the lock reported `start`. If it did not, a pause between `invoke` and the first query
   * counts as part of the attempt.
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
  /**
   * The readings of its key from the servers, until its hold has ended and another grant has
   * followed.
   */
  readonly readings: KeyReading[];
  /** Undefined until its contender enters. */
  hold: Hold | undefined;
  /** When its first release was sent. */
  releaseInvokedAt: Nanos | undefined;
  /** When a release succeeded; otherwise `Infinity`. */
  releaseConfirmedAt: Nanos;
  /** When a release got any answer. */
  releasedAt: Nanos | undefined;
}

/** `Claim` adds what decides whether two holds may coexist, such as being a reader. */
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
  /**
   * The last line that proves that the contender was inside: a line of its own, or a `kill` line
   * about it.
   */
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
   * Set if the `exit` was written at an unknown time after the program had left. `killed`: a fault
   * was killing the program, and its connection closed first.
   */
  readonly abandoned: 'left' | 'killed' | undefined;
  /** The readings that may show its key. For a hold with a grant, those of the grant. */
  readonly readings: readonly KeyReading[];
  readonly endAt: Nanos;
  readonly endLine: number;
}

/**
 * The latest possible end of the lease, as of `moment`. Extensions that were sent after `moment` do
 * not count.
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
 * The times of the first and the last reply to the acquire. If no replies are recorded, each is a
 * bound: the first reply came no later than the `ok`, and the last no earlier than the `invoke`. So
 * `first` is then deliberately after `last`.
 */
export const replyTimesOf = ({
  answers,
  invokedAt,
  okAt,
}: Grant): { readonly first: Nanos; readonly last: Nanos } => {
  if (answers.length === 0) return { first: okAt, last: invokedAt };
  const times = answers.map(({ at }) => at);
  return { first: Math.min(...times), last: Math.max(...times) };
};

/** Whether this pause of the process (a `gap` line) hides when the attempt began or was decided. */
export const isPausedBy = (grant: Grant, gap: EventOf<'gap'>): boolean => {
  const { first, last } = replyTimesOf(grant);
  // A shorter overlap may only come from the sampling interval of the monitor that detects pauses.
  const overlaps = (from: Nanos, to: Nanos): boolean =>
    Math.min(gap.to, to) - Math.max(gap.from, from) > SHORTEST_GAP / 2;
  const hidesDecision = overlaps(last, grant.okAt);
  const hidesStart = !grant.startReported && overlaps(grant.invokedAt, first);
  return hidesDecision || hidesStart;
};

/** When the lock decided to grant, and the lease end at that moment. */
export interface GrantDecision {
  readonly at: Nanos;
  readonly leaseEnd: Nanos;
}

/**
 * The earliest or the latest moment at which the lock can have decided to grant. The latest is its
 * `ok`. If its process was paused during the acquire, it may have decided as early as the last
 * reply, and its lease may have begun as late as the first reply.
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
  const { first, last } = replyTimesOf(grant);
  // An unreported `start` may be too early by the pause, so count the lease from the first reply.
  const leaseEndFromFirstReply = firstLeaseEnd + first - start;
  return {
    at: last,
    leaseEnd: startReported ? firstLeaseEnd : Math.min(until, leaseEndFromFirstReply),
  };
};

export const grantingNodes = ({ answers }: Pick<Grant, 'answers'>): string[] =>
  answers.flatMap(({ node, said }) => (said === 'granted' ? [node] : []));
