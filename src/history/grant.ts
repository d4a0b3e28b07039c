/** The type of a grant, with functions that compute when its lease ends. */

import type { EventOf, Outcome } from '../model/event.ts';
import type { NodeAnswer } from '../model/stored/contender-lines.ts';
import type { Nanos } from '../model/time.ts';
import { SHORTEST_GAP } from '../model/tolerances.ts';
import type { Hold } from './hold.ts';
import type { KeyReading } from './key-readings.ts';
import type { Moment } from './time-span.ts';

/** The lock has told its holder that an extension has succeeded. */
export interface Confirmation extends Moment {
  /** The line after which that extension certainly began. */
  readonly beganAfter: number;
  readonly isReported: boolean;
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

/** A successful acquire. Only grants.ts and turns.ts write to it. */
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
  askedAt: Nanos;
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
  readonly confirmations: Confirmation[];
  /** The extensions that were refused (`fail`), or whose outcome is unknown (`info`). */
  readonly failedExtensions: (Outcome & Moment)[];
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
