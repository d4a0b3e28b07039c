/**
 * Concludes the lease, the renewal and the back-off of an application from the results of its
 * experiments.
 */

import {
  type ApplicationTraits,
  SHORTEST_LEASE,
  takeoverLimitOf,
  USUAL_WORK,
} from '../../../model/application.ts';
import type { LockTraits } from '../../../model/custom-lock.ts';
import type { Tenure } from '../../../model/found-lock.ts';
import { duration } from '../../../model/phrases.ts';
import type { ServiceTraits } from '../../../model/service.ts';
import { type Millis, millis, type Nanos } from '../../../model/time.ts';
import { LONGEST_LEASE } from '../../lock/preflight/lease-experiments.ts';
import type { SeenLock } from './find-lock.ts';
import type { Pace } from './pace.ts';

/** A takeover that is this much later than the next attempt shows a lease. */
const LEASE_MARGIN: Millis = 500;
/** Followers of a leader ask this seldom, or more often. */
const FOLLOWER_INTERVAL: Millis = 2_000;

/** How the hold ended that was kept open beside a rival. */
export type LongWork =
  /** The rival entered. `alone`: how long the holder had worked before the rival started. */
  | { readonly lostAfter: Millis; readonly alone: Millis }
  | { readonly hangsUpAfter: Millis }
  /** The holder kept its lock, with or without requests. */
  | { readonly wasSilent: boolean };

/** An experiment that was not made has no result. */
export interface Results {
  readonly service: ServiceTraits;
  readonly worksOnce: boolean;
  readonly period?: Millis;
  /** Its command has ended, and was started again. */
  readonly hasRerun?: boolean;
  /** The longest pause of a refused copy. */
  readonly longestSleep?: Millis;
  readonly pace?: Pace | undefined;
  readonly seen?: SeenLock | undefined;
  /** When the killed holder had entered, and when another copy did. */
  readonly kill?: { readonly victimAt: Nanos; readonly heirAt: Nanos | undefined };
  readonly longWork?: LongWork | undefined;
}

type Lease = Pick<LockTraits, 'ownTtl' | 'renews'>;

export type Measured = Lease & {
  readonly jobDuration: Millis;
  readonly application: ApplicationTraits;
};

const isLeader = ({ service }: Results): boolean => service.log?.leader !== undefined;

export const intervalOf = (results: Results): Millis =>
  results.period ??
  results.pace?.interval ??
  (isLeader(results) ? FOLLOWER_INTERVAL : SHORTEST_LEASE);

const usualHoldOf = ({ service: { callsWork, log }, pace, period }: Results): Millis =>
  callsWork || log?.leader
    ? USUAL_WORK
    : Math.max(1, pace?.usualHold ?? log?.usualHold ?? (period === undefined ? 0 : USUAL_WORK));

const isLease = (time: Millis, results: Results): boolean =>
  time > Math.max(SHORTEST_LEASE, (isLeader(results) ? 0 : intervalOf(results)) + LEASE_MARGIN);

/** A queue hands a job out again long after its key has expired, and only that counts. */
const expiryOf = ({ seen }: Results): Nanos | undefined =>
  seen?.lock.isQueue ? undefined : seen?.expiredAt;

const leaseOf = (takeover: Millis, results: Results): Lease => {
  const { seen, longWork } = results;
  const hasExpired = expiryOf(results) !== undefined;
  const timed = isLease(takeover, results) && !seen?.endsWithConnection ? takeover : null;
  const ownTtl = hasExpired ? (seen?.lease ?? null) : timed;
  if (!longWork) return { ownTtl, ...(isLeader(results) && { renews: true }) };
  // A lock that lasts without any request has no lease. The takeover was late only because the
  // rival slept.
  if ('wasSilent' in longWork) {
    return { ownTtl: longWork.wasSilent && !hasExpired ? null : ownTtl, renews: true };
  }
  if ('hangsUpAfter' in longWork || hasExpired) return { ownTtl };
  // A rival that enters as soon as it has started shows no lease, unless the takeover did.
  const { lostAfter, alone } = longWork;
  return {
    ownTtl: isLease(ownTtl === null ? lostAfter - alone : lostAfter, results)
      ? Math.min(lostAfter, ownTtl ?? lostAfter)
      : null,
  };
};

const behaviourOf = (results: Results): readonly [Lease, Partial<ApplicationTraits>] => {
  const { seen, kill, longWork, longestSleep = 0 } = results;
  if (!kill) {
    return seen?.lease !== undefined && seen.lease <= LONGEST_LEASE
      ? [{ ownTtl: seen.lease }, { isLeaseSeen: true }]
      : [{ ownTtl: null }, {}];
  }
  const { victimAt, heirAt } = kill;
  const hangUp = longWork && 'hangsUpAfter' in longWork && longWork;
  if (heirAt === undefined) {
    return [
      longWork && 'lostAfter' in longWork ? leaseOf(0, results) : { ownTtl: null, renews: true },
      { takeover: null, ...hangUp },
    ];
  }
  const takeover = Math.ceil(millis(heirAt - victimAt));
  const expiredAt = expiryOf(results);
  const freedAt = seen?.endsWithConnection ? victimAt : (expiredAt ?? heirAt);
  const backOff = Math.max(longestSleep, Math.ceil(millis(heirAt - freedAt)));
  return [
    leaseOf(takeover, results),
    {
      takeover,
      ...(backOff > intervalOf(results) + LEASE_MARGIN && { backOff }),
      ...(expiredAt !== undefined && { isLeaseSeen: true }),
      ...hangUp,
    },
  ];
};

export const conclude = (results: Results): Measured => {
  const { worksOnce, hasRerun, pace } = results;
  const [lease, behaviour] = behaviourOf(results);
  return {
    ...lease,
    jobDuration: usualHoldOf(results),
    application: {
      interval: intervalOf(results),
      ...((worksOnce || hasRerun) && { runsOnce: true }),
      ...(worksOnce && { worksOnce: true }),
      ...(pace?.takesTurns && { takesTurns: true }),
      ...behaviour,
    },
  };
};

const TENURE_WORDS: Readonly<Record<Tenure, string>> = {
  work: '',
  period: ' It stays taken after the work.',
  term: ' A copy keeps it from one piece of work to the next.',
};

export const measuredInWords = (
  measured: Measured,
  { seen, service, worksOnce }: Results,
  askedTtl: Millis,
): string[] => [
  ...(seen ? [`Its lock is ${seen.name}.${worksOnce ? '' : TENURE_WORDS[seen.lock.tenure]}`] : []),
  ...takeoverInWords(measured, service, askedTtl),
];

const takeoverInWords = (
  { ownTtl, renews, application }: Measured,
  { callsWork }: ServiceTraits,
  askedTtl: Millis,
): string[] => {
  const { takeover, hangsUpAfter } = application;
  if (takeover === undefined) return [];
  if (takeover === null) {
    return [
      `No copy took over within ${duration(takeoverLimitOf(askedTtl))} after a holder was killed. ${ownTtl ? `A working holder loses its lock after ${duration(ownTtl)}.` : 'If its lease is longer, state it with --ttl.'}`,
    ];
  }
  const longWork =
    hangsUpAfter !== undefined
      ? ` Its client gives up a call after ${duration(hangsUpAfter)}.`
      : renews
        ? ' A working holder keeps its lock.'
        : !callsWork
          ? ''
          : ` A working holder loses its lock${ownTtl ? ` after ${duration(ownTtl)}` : ' too'}.`;
  return [`Another copy takes over ${duration(takeover)} after a holder is killed.${longWork}`];
};
