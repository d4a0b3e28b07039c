/**
 * Works out an application's lease, renewal and back-off from the results of experiments.ts, and
 * words them for the user. For example, a takeover of 10 s and a holder that keeps its lock through
 * long work mean a renewed lease of about 10 s.
 */

import {
  type ApplicationTraits,
  decodeTakeover,
  encodeTakeover,
  SHORTEST_LEASE,
  type Takeover,
  takeoverLimitOf,
  USUAL_WORK,
} from '../../../model/application.ts';
import type { LockTraits } from '../../../model/custom-lock.ts';
import { encodeLease, fixedAt, fixedLease, type Lease, NO_LEASE } from '../../../model/lease.ts';
import { duration } from '../../../model/phrases.ts';
import type { ServiceTraits } from '../../../model/service.ts';
import type { Tenure } from '../../../model/stored/found-lock.ts';
import { type Millis, type Nanos, nanosToMillis } from '../../../model/time.ts';
import { LONGEST_LEASE } from '../../lock/preflight/lease-experiments.ts';
import type { SeenLock } from './describe-lock.ts';
import type { Pace } from './pace.ts';

/**
 * A takeover shows a lease only if it comes this much later than the heir's next attempt was due.
 */
const LEASE_MARGIN: Millis = 500;
/** The instances that do not lead are assumed to ask for the lock at least this often. */
const FOLLOWER_INTERVAL: Millis = 2_000;

export type LongWork =
  /**
   * The rival entered, `lostAfter` after the holder. `alone`: how long the holder had worked before
   * the rival started.
   */
  | { readonly lostAfter: Millis; readonly alone: Millis }
  /** The holder gave up its call to the work address, which ended the hold. */
  | { readonly hangsUpAfter: Millis }
  /** The holder kept its lock. `wasSilent`: it sent no query meanwhile. */
  | { readonly wasSilent: boolean };

/**
 * What the experiments have shown about the application. A field is absent if its experiment was
 * not made.
 */
export interface ExperimentResults {
  readonly service: ServiceTraits;
  /** Its work is done only once on the same servers, as a migration is. */
  readonly worksOnce: boolean;
  /** No instance has entered for a long time, without any fault, so the experiments broke off. */
  readonly hasStoppedWorking?: true;
  /** The period of `--once-per`. */
  readonly period?: Millis;
  /** Its command has ended, and was started again. */
  readonly hasRerun?: boolean;
  /** The longest pause of an instance between a refusal and its next attempt. */
  readonly longestSleep?: Millis;
  /** How often and how long the instances worked without a fault. */
  readonly pace?: Pace | undefined;
  /** The lock, if it was found on the servers. */
  readonly seenLock?: SeenLock | undefined;
  /** When the victim had entered, and when the heir did, if any. */
  readonly kill?: { readonly victimAt: Nanos; readonly heirAt: Nanos | undefined };
  readonly longWork?: LongWork | undefined;
}

export type Measured = Pick<LockTraits, 'ownTtl' | 'renews'> & {
  readonly jobDuration: Millis;
  readonly application: ApplicationTraits;
};

const isLeader = ({ service }: ExperimentResults): boolean => service.log?.leader !== undefined;

/** The time within which some instance takes a free lock. */
export const intervalOf = (results: ExperimentResults): Millis =>
  results.period ??
  results.pace?.interval ??
  (isLeader(results) ? FOLLOWER_INTERVAL : SHORTEST_LEASE);

const usualHoldOf = ({ service: { callsWork, log }, pace, period }: ExperimentResults): Millis => {
  // Such work has no length of its own: the test ends a call, and a leader stays inside for good.
  if (callsWork || log?.leader) return USUAL_WORK;
  const unmeasured = period === undefined ? 0 : USUAL_WORK;
  return Math.max(1, pace?.usualHold ?? log?.usualHold ?? unmeasured);
};

/**
 * Whether a lock that another instance got after this time has a lease, rather than ending with its
 * holder. The time must be longer than the wait for that instance's next attempt. For example, with
 * an attempt every 3 s, a takeover after 3.2 s shows no lease, and one after 10 s does.
 */
const showsLease = (time: Millis, results: ExperimentResults): boolean => {
  // A leader's interval is only assumed, so it is not counted.
  const untilNextAttempt = isLeader(results) ? 0 : intervalOf(results);
  return time > Math.max(SHORTEST_LEASE, untilNextAttempt + LEASE_MARGIN);
};

/**
 * When the dead holder's key expired. Undefined for a queue, which hands the job out again only
 * long after its key has expired.
 */
const expiryOf = ({ seenLock }: ExperimentResults): Nanos | undefined =>
  seenLock?.lock.isQueue ? undefined : seenLock?.expiredAt;

const leaseShownByKill = (takeover: Takeover, results: ExperimentResults): Lease => {
  const { seenLock } = results;
  // If the key was seen to expire, its time to live is more exact than the time of the takeover.
  if (expiryOf(results) !== undefined) {
    return seenLock?.lease === undefined ? NO_LEASE : fixedAt(seenLock.lease);
  }
  if (takeover.kind !== 'after' || seenLock?.endsWithConnection) return NO_LEASE;
  return showsLease(takeover.delay, results) ? fixedAt(takeover.delay) : NO_LEASE;
};

interface LeaseAndRenewal {
  readonly lease: Lease;
  /** A working holder keeps its lock, even if it has no lease to renew. */
  readonly renews: boolean;
}

const leaseOf = (takeover: Takeover, results: ExperimentResults): LeaseAndRenewal => {
  const { longWork } = results;
  const hasExpired = expiryOf(results) !== undefined;
  const lease = leaseShownByKill(takeover, results);
  if (longWork && 'lostAfter' in longWork) {
    // A seen expiry needs no correction.
    return { lease: hasExpired ? lease : leaseAfterLoss(lease, longWork, results), renews: false };
  }
  // Neither the kill nor any long work has ended the lock.
  if (takeover.kind === 'never') return { lease: NO_LEASE, renews: true };
  // Without long work, renewal is known only of a leader, which has kept its lock all along.
  if (!longWork) return { lease, renews: isLeader(results) };
  // A holder that hung up tells nothing about the lease.
  if ('hangsUpAfter' in longWork) return { lease, renews: false };
  // The holder kept its lock. If it needed no query for that, the lock has no lease, and the
  // takeover was late only because the heir slept.
  return { lease: longWork.wasSilent && !hasExpired ? NO_LEASE : lease, renews: true };
};

/**
 * The lease of a holder that lost its lock during the long work. A rival that entered as soon as it
 * had started shows no lease, unless the takeover did.
 */
const leaseAfterLoss = (
  shownByKill: Lease,
  { lostAfter, alone }: Extract<LongWork, { lostAfter: Millis }>,
  results: ExperimentResults,
): Lease => {
  if (shownByKill.kind !== 'fixed') {
    return showsLease(lostAfter - alone, results) ? fixedAt(lostAfter) : NO_LEASE;
  }
  // Either time may include a wait for the next attempt, so the shorter one is nearer the lease.
  return showsLease(lostAfter, results)
    ? fixedAt(Math.min(lostAfter, shownByKill.length))
    : NO_LEASE;
};

interface Conclusion extends LeaseAndRenewal {
  readonly traits: Partial<ApplicationTraits>;
}

/**
 * Without experiments, only the key's time to live can show a lease. A very long one may only be
 * there to remove abandoned keys.
 */
const concludeWithoutKill = ({ seenLock }: ExperimentResults): Conclusion =>
  seenLock?.lease !== undefined && seenLock.lease <= LONGEST_LEASE
    ? { lease: fixedAt(seenLock.lease), renews: false, traits: { isLeaseSeen: true } }
    : { lease: NO_LEASE, renews: false, traits: {} };

const conclusionOf = (results: ExperimentResults): Conclusion => {
  const { seenLock, kill, longWork, longestSleep = 0 } = results;
  if (!kill) return concludeWithoutKill(results);
  const { victimAt, heirAt } = kill;
  const hangUp = longWork && 'hangsUpAfter' in longWork && longWork;
  if (heirAt === undefined) {
    const takeover: Takeover = { kind: 'never' };
    return { ...leaseOf(takeover, results), traits: { ...encodeTakeover(takeover), ...hangUp } };
  }
  const takeover: Takeover = { kind: 'after', delay: Math.ceil(nanosToMillis(heirAt - victimAt)) };
  const expiredAt = expiryOf(results);
  // If the lock was free before the heir entered, the heir slept for the difference.
  const freedAt = seenLock?.endsWithConnection ? victimAt : (expiredAt ?? heirAt);
  const backOff = Math.max(longestSleep, Math.ceil(nanosToMillis(heirAt - freedAt)));
  return {
    ...leaseOf(takeover, results),
    traits: {
      ...encodeTakeover(takeover),
      ...(backOff > intervalOf(results) + LEASE_MARGIN && { backOff }),
      ...(expiredAt !== undefined && { isLeaseSeen: true }),
      ...hangUp,
    },
  };
};

export const conclude = (results: ExperimentResults): Measured => {
  const { worksOnce, hasRerun, pace } = results;
  const { lease, renews, traits } = conclusionOf(results);
  return {
    ...encodeLease(lease),
    ...(renews && { renews }),
    jobDuration: usualHoldOf(results),
    application: {
      interval: intervalOf(results),
      ...((worksOnce || hasRerun) && { runsOnce: true }),
      ...(worksOnce && { worksOnce: true }),
      ...(pace?.takesTurns && { takesTurns: true }),
      ...traits,
    },
  };
};

export const witnessInWords = ({ log, callsWork }: ServiceTraits): string => {
  if (log) {
    return log.leader
      ? 'its log shows its leader'
      : `its log shows holds of ${duration(log.usualHold ?? 0)}`;
  }
  return callsWork ? 'it calls $WORK_URL' : 'it writes to $REDLOCK_CHAOS_EVENTS';
};

/** What to add about a lock that outlasts one piece of work. */
const TENURE_WORDS: Readonly<Record<Tenure, string>> = {
  work: '',
  period: ' It stays taken after the work.',
  term: ' An instance keeps it from one piece of work to the next.',
};

const lockInWords = ({ name, lock, guardsWork }: SeenLock, worksOnce: boolean): string =>
  guardsWork
    ? `Its lock is ${name}.${worksOnce ? '' : TENURE_WORDS[lock.tenure]}`
    : `It takes ${name} for each piece of work, but that key did not keep a second instance out.`;

/** How to say that an instance keeps or loses the right to its work. */
interface ClaimWords {
  readonly keeps: string;
  readonly loses: string;
  readonly longerTakeover: string;
}

const LOCK_WORDS: ClaimWords = {
  keeps: 'A working holder keeps its lock',
  loses: 'A working holder loses its lock',
  longerTakeover: 'If its lease is longer, state it with --ttl.',
};

/** For a queue, and wherever the servers have shown no lock. */
const WORK_WORDS: ClaimWords = {
  keeps: 'A running instance keeps its work',
  loses: 'A running instance loses its work',
  longerTakeover: 'If a takeover needs more time, state that time with --ttl.',
};

/**
 * @param askedTtl the lease that the preflight asked for, which decided how long it waited for a
 *   takeover
 */
export const measuredInWords = (
  measured: Measured,
  { seenLock, service, worksOnce }: ExperimentResults,
  askedTtl: Millis,
): string[] => [
  ...(seenLock ? [lockInWords(seenLock, worksOnce)] : []),
  ...takeoverInWords(
    measured,
    service,
    askedTtl,
    seenLock && !seenLock.lock.isQueue ? LOCK_WORDS : WORK_WORDS,
  ),
];

const hangUpInWords = ({ hangsUpAfter }: ApplicationTraits): string =>
  hangsUpAfter === undefined ? '' : ` Its client gives up a call after ${duration(hangsUpAfter)}.`;

const longWorkInWords = (
  measured: Measured,
  { callsWork }: ServiceTraits,
  { keeps, loses }: ClaimWords,
): string => {
  const { renews, application } = measured;
  if (application.hangsUpAfter !== undefined) return hangUpInWords(application);
  if (renews) return ` ${keeps}.`;
  // Without the work address, no holder could be kept inside.
  if (!callsWork) return '';
  const lease = fixedLease(measured);
  return ` ${loses}${lease ? ` after ${duration(lease)}` : ' too'}.`;
};

const takeoverInWords = (
  measured: Measured,
  service: ServiceTraits,
  askedTtl: Millis,
  words: ClaimWords,
): string[] => {
  const takeover = decodeTakeover(measured.application);
  if (takeover.kind === 'unmeasured') return [];
  if (takeover.kind === 'never') {
    const lease = fixedLease(measured);
    const sequel = lease ? `${words.loses} after ${duration(lease)}.` : words.longerTakeover;
    return [
      `No instance took over within ${duration(takeoverLimitOf(askedTtl))} after the working one was killed. ${sequel}${hangUpInWords(measured.application)}`,
    ];
  }
  const longWork = longWorkInWords(measured, service, words);
  return [
    `Another instance takes over ${duration(takeover.delay)} after the working one is killed.${longWork}`,
  ];
};
