/**
 * Finds out how the lock of an application behaves, by experiments on two copies. It watches their pace, kills a holder and times the takeover, and
 * then keeps a holder inside for longer than that. None of this needs to know the lock, its server or its protocol. Where the tap reads
 * that, the same experiments show the lock.
 */

import { type ApplicationTraits, longWorkOf, SHORTEST_LEASE, takeoverLimitOf, USUAL_WORK, WORK_LIMIT } from '../../../model/application.ts';
import type { Contract } from '../../../model/contract.ts';
import type { LockTraits } from '../../../model/custom-lock.ts';
import { UsageError } from '../../../model/errors.ts';
import type { EventOf, HistoryEvent } from '../../../model/event.ts';
import type { Tenure } from '../../../model/found-lock.ts';
import { processOf } from '../../../model/life.ts';
import { duration } from '../../../model/phrases.ts';
import { SERVICE_START_LIMIT, type ServiceTraits } from '../../../model/service.ts';
import { type Millis, millis } from '../../../model/time.ts';
import { ROUND_TRIP } from '../../../model/tolerances.ts';
import { LONGEST_LEASE } from '../../preflight/lease-experiments.ts';
import { type PreflightBed, SECOND_COPY } from '../../preflight/preflight-bed.ts';
import { Readiness } from '../stage/readiness.ts';
import type { ServiceWitness } from '../witness/witnesses.ts';
import { findLock, type SeenLock } from './find-lock.ts';
import { backOffIn, paceOf } from './pace.ts';
import { RowScout } from './row-scout.ts';

type Enter = EventOf<'enter'>;

/** The pace is taken from this many holds, or from those that come within the time. */
const [CALM_HOLDS, CALM_TIME] = [5, 4_000];
/** A takeover that is this much later than the next attempt shows a lease. */
const LEASE_MARGIN: Millis = 500;
/** Followers of a leader ask this seldom, or more often. */
const FOLLOWER_INTERVAL: Millis = 2_000;

export interface Experiment {
  readonly bed: PreflightBed;
  readonly witness: ServiceWitness;
  readonly service: ServiceTraits;
  readonly contract: Contract | undefined;
  /** The keys of `--key`. */
  readonly pattern: string | undefined;
  /** An earlier preflight has seen that the work is done only once. Both copies start together, and the first hold is yet to come. */
  readonly worksOnce: boolean;
  /** LOCK_TTL_MS of its copies. */
  readonly askedTtl: Millis;
  readonly signal: AbortSignal;
}

/** The work is done, and does not come again on these servers. The experiments need new ones. */
export class WorkIsDone extends Error {
  readonly service: ServiceTraits;

  constructor(service: ServiceTraits) {
    super('its work is done only once');
    this.service = service;
  }
}

export type Measured = Pick<LockTraits, 'ownTtl' | 'renews' | 'jobDuration'> & {
  readonly application: ApplicationTraits;
  readonly seen?: SeenLock | undefined;
};

const isEnter = (event: HistoryEvent): event is Enter => event.type === 'enter';
const copyOf = ({ writer }: HistoryEvent): string => processOf(writer);

export class ApplicationExperiments {
  readonly #options: Experiment;
  readonly #readiness: Readiness;

  constructor(options: Experiment) {
    const { bed, witness } = options;
    this.#options = options;
    this.#readiness = new Readiness({ contenders: bed.contenders, clock: bed.history.clock, isUnannounced: witness.isUnannounced });
    for (const event of bed.events) this.#readiness.see(event);
    bed.history.watch.onEvent((event) => this.#readiness.see(event));
  }

  /** @throws UsageError if no overlap could ever show; WorkIsDone */
  async measure(): Promise<Measured> {
    const { bed, service, contract, worksOnce } = this.#options;
    const period = contract?.oncePer?.length;
    const runsOnce = () => (worksOnce || bed.events.some(({ type }) => type === 'rerun')) && { runsOnce: true as const };
    // The period says all that the stories need, and each experiment would take a whole one.
    if (period !== undefined)
      return {
        ownTtl: null,
        jobDuration: Math.max(1, service.log?.usualHold ?? USUAL_WORK),
        application: { interval: period, ...runsOnce() },
      };
    using scout = new RowScout(bed, this.#options.witness);
    const isLeader = service.log?.leader !== undefined;
    const pace = worksOnce || isLeader ? undefined : await this.#watchPace();
    if (isLeader) await this.#start(SECOND_COPY);
    if (worksOnce) await bed.startCopy(SECOND_COPY);
    const interval = pace?.interval ?? (isLeader ? FOLLOWER_INTERVAL : SHORTEST_LEASE);
    const known = (more: Partial<ApplicationTraits>) => ({
      interval,
      ...runsOnce(),
      ...(worksOnce && { worksOnce: true as const }),
      ...(pace?.takesTurns && { takesTurns: true as const }),
      ...more,
    });
    const jobDuration = service.callsWork || isLeader ? USUAL_WORK : Math.max(1, pace?.usualHold ?? service.log?.usualHold ?? 0);
    // Two were inside without a fault. The runs will report that, and no experiment could tell more.
    if (pace?.overlaps) {
      const seen = await this.#findLock();
      const lease = seen?.lease !== undefined && seen.lease <= LONGEST_LEASE ? seen.lease : undefined;
      return { ownTtl: lease ?? null, jobDuration, seen, application: known(lease === undefined ? {} : { isLeaseSeen: true }) };
    }

    const { victim, heir } = await this.#killHolder(interval, scout);
    if (!heir && pace && !pace.sharesKeys && !pace.repeatsKeys) throw nothingShared(victim.key, takeoverLimitOf(this.#options.askedTtl));
    if (heir && worksOnce) this.#options.witness.keep(heir);
    const seen = await this.#findLock();
    if (!heir) return { ownTtl: null, renews: true, jobDuration, seen, application: known({ takeover: null }) };
    const takeover = Math.ceil(millis(heir.at - victim.at));
    const isLease = (time: Millis): boolean => time > Math.max(SHORTEST_LEASE, (isLeader ? 0 : interval) + LEASE_MARGIN);
    // A queue hands a job out again long after its key has expired, and only that counts.
    const expiredAt = seen?.lock.isQueue ? undefined : seen?.expiredAt;
    const timed = isLease(takeover) && !seen?.endsWithConnection ? takeover : undefined;
    const lease = expiredAt === undefined ? timed : seen?.lease;
    const freedAt = seen?.endsWithConnection ? victim.at : (expiredAt ?? heir.at);
    const measured = (more: Partial<ApplicationTraits> = {}) => {
      const backOff = Math.max(backOffIn(bed.events, bed.history.watch.run), Math.ceil(millis(heir.at - freedAt)));
      const pauses = backOff > interval + LEASE_MARGIN && { backOff };
      return { jobDuration, seen, application: known({ takeover, ...pauses, ...(expiredAt && { isLeaseSeen: true }), ...more }) };
    };
    if (!service.callsWork) return { ownTtl: lease ?? null, ...(isLeader && { renews: true }), ...measured() };

    const { lostAfter, alone = 0, hangsUpAfter, wasSilent } = await this.#keepHolder(victim, heir, { lease, ...measured().application });
    if (hangsUpAfter !== undefined) return { ownTtl: lease ?? null, ...measured({ hangsUpAfter }) };
    // A lock that lasts without any request has no lease. The takeover was late only because the rival slept.
    if (lostAfter === undefined) return { ownTtl: (wasSilent && !expiredAt ? undefined : lease) ?? null, renews: true, ...measured() };
    if (expiredAt !== undefined) return { ownTtl: lease ?? null, ...measured() };
    // A rival that enters as soon as it has started shows no lease, unless the takeover did.
    const hasLease = isLease(lease === undefined ? lostAfter - alone : lostAfter);
    return { ownTtl: hasLease ? Math.min(lostAfter, lease ?? lostAfter) : null, ...measured() };
  }

  async #findLock(): Promise<SeenLock | undefined> {
    const { bed, pattern } = this.#options;
    await bed.catchUp();
    return findLock(bed.history.watch.run, pattern);
  }

  async #next(what: string, matches: (event: Enter) => boolean, limit: Millis): Promise<Enter | undefined> {
    const event = await this.#options.bed.next(what, (one) => isEnter(one) && matches(one), limit);
    return event && isEnter(event) ? event : undefined;
  }

  async #start(copy: string): Promise<void> {
    const { bed, signal } = this.#options;
    await bed.startCopy(copy);
    bed.doing(`waiting for ${copy} to start`);
    await this.#readiness.of([copy], { limit: SERVICE_START_LIMIT, hasLoad: false }, signal);
  }

  /** @throws WorkIsDone if the first copy does not work again */
  async #watchPace(): Promise<ReturnType<typeof paceOf>> {
    const { bed } = this.#options;
    bed.mark();
    let reruns = 0;
    const again = await bed.next('its next hold', (event) => isEnter(event) || (event.type === 'rerun' && ++reruns > 2), WORK_LIMIT);
    if (!again || !isEnter(again)) throw new WorkIsDone(this.#options.service);
    await this.#start(SECOND_COPY);
    await this.#readiness.afterTurns([SECOND_COPY], 0, this.#options.signal);
    bed.mark();
    const since = bed.now;
    let holds = 0;
    await this.#next('both copies to work', () => ++holds >= CALM_HOLDS, CALM_TIME);
    holds = 0;
    await this.#next('both copies to work', () => ++holds >= 2, 2 * WORK_LIMIT);
    return paceOf(bed.events, since);
  }

  /** The `enter` of a leader's present term, or that of the next hold. A call to the work address is then kept open. */
  async #holder(): Promise<Enter> {
    const { bed, witness, service, worksOnce } = this.#options;
    const isOpen = ({ op }: Enter): boolean => bed.history.workLog.inside.has(op);
    const present = service.log?.leader ? bed.events.filter(isEnter).findLast(isOpen) : undefined;
    bed.mark();
    if (worksOnce) bed.contenders.go();
    const enter = present ?? (await this.#next('a holder', isOpen, SERVICE_START_LIMIT));
    if (!enter) throw new UsageError(`its work has stopped: no copy entered for ${duration(SERVICE_START_LIMIT)}, without any fault`);
    witness.keep(enter);
    return { ...enter, at: present ? bed.now : enter.at };
  }

  async #killHolder(interval: Millis, scout: RowScout): Promise<{ readonly victim: Enter; readonly heir: Enter | undefined }> {
    const { bed, askedTtl } = this.#options;
    const victim = await this.#holder();
    if (this.#options.worksOnce || this.#options.service.log?.leader) await scout.look(victim);
    bed.mark();
    await bed.contenders.kill(copyOf(victim), 'the preflight killed it');
    const isHeir = (enter: Enter): boolean => enter.key === victim.key && copyOf(enter) !== copyOf(victim);
    return {
      victim,
      heir: await this.#next('another copy to take over from a killed holder', isHeir, takeoverLimitOf(askedTtl) + interval),
    };
  }

  /**
   * A holder works beside a rival for longer than any lease. Work that is done only once has no holder after the heir, which
   * works `alone` until its rival has started.
   */
  async #keepHolder(
    victim: Enter,
    heir: Enter,
    known: ApplicationTraits & { lease: Millis | undefined },
  ): Promise<{ lostAfter?: Millis; alone?: Millis; hangsUpAfter?: Millis; wasSilent?: boolean }> {
    const { bed, worksOnce } = this.#options;
    await this.#start(copyOf(victim));
    if (known.takesTurns) await this.#readiness.afterTurns([copyOf(victim)], known.interval, this.#options.signal);
    const alone = worksOnce ? millis(bed.now - heir.at) : 0;
    const holder = worksOnce ? heir : await this.#holder();
    const ends = (event: HistoryEvent): boolean =>
      isEnter(event) ? event.key === holder.key && event.op > holder.op : event.type === 'exit' && event.op === holder.op;
    const end = await bed.next('the lock of a working holder to end, unless it is renewed', ends, longWorkOf(known));
    const after = end && Math.ceil(millis(end.at - holder.at));
    if (after === undefined)
      return { wasSilent: bed.history.watch.run.traffic.sentBy(copyOf(holder), holder.at + ROUND_TRIP, bed.now).length === 0 };
    return end?.type === 'enter' ? { lostAfter: after, alone } : { hangsUpAfter: after };
  }
}

const nothingShared = (key: string, limit: Millis): UsageError =>
  new UsageError(
    `no two copies ever worked on the same key, and none took over ${key} within ${duration(limit)} after its holder was killed, so no overlap could show`,
    {
      hint: "Use a key that recurs, such as the job's name, and add --once-per if the job is due once in a period. If a queue hands out a lost job again later, shorten that timeout, or state it: --ttl 120000.",
    },
  );

const TENURE_WORDS: Readonly<Record<Tenure, string>> = {
  work: '',
  period: ' It stays taken after the work.',
  term: ' A copy keeps it from one piece of work to the next.',
};

export const measuredInWords = (measured: Measured, experiment: Experiment): string[] => [
  ...(measured.seen ? [`Its lock is ${measured.seen.name}.${TENURE_WORDS[measured.seen.lock.tenure]}`] : []),
  ...takeoverInWords(measured, experiment),
];

const takeoverInWords = ({ ownTtl, renews, application }: Measured, { service: { callsWork }, askedTtl }: Experiment): string[] => {
  const { takeover, hangsUpAfter } = application;
  if (takeover === undefined) return [];
  if (takeover === null)
    return [
      `No copy took over within ${duration(takeoverLimitOf(askedTtl))} after a holder was killed. If its lease is longer, state it with --ttl.`,
    ];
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
