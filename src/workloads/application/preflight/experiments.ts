/**
 * Finds out how an application's lock behaves, by experiments on two instances. None of them needs
 * to know the lock, its server or its protocol:
 *
 * 1. Watch how often and how long the instances work.
 * 2. Kill a holder, and time how long it takes until the heir enters.
 * 3. Keep a holder inside for longer than that. If the rival stays out during this long work, the
 *    lease is renewed. If the holder gives up its call instead, its work has a timeout.
 *
 * If the test can read the servers, the same experiments also show which key is the lock.
 */

import { expiryOf, renewalsOf } from '../../../history/entries.ts';
import { type LeaseTiming, takeoverLimitOf, WORK_LIMIT } from '../../../model/application.ts';
import type { EventOf, HistoryEvent } from '../../../model/event.ts';
import { processOf } from '../../../model/incarnation.ts';
import { fixedLease } from '../../../model/lease.ts';
import { type ServiceTraits, startLimitOf, timeIn } from '../../../model/service.ts';
import { longWorkOf, patienceOf } from '../../../model/takeover-waits.ts';
import { type Millis, millisToNanos, nanosToMillis } from '../../../model/time.ts';
import { BUSY_DELAY, ROUND_TRIP } from '../../../model/tolerances.ts';
import { SECOND_INSTANCE } from '../../lock/preflight/preflight-bed.ts';
import { Readiness } from '../stage/readiness.ts';
import type { ServiceWitness } from '../witness/witnesses.ts';
import { conclude, type ExperimentResults, intervalOf, type LongWork } from './conclusions.ts';
import { findLock, hasLeftLock } from './find-lock.ts';
import { backOffIn, paceOf } from './pace.ts';
import type { RowScout } from './row-scout.ts';
import type { ServiceContext } from './watch-service.ts';

type Enter = EventOf<'enter'>;

/**
 * The pace is watched until this many holds have begun or `PACE_TIME` has passed, and then for two
 * more holds.
 */
const PACE_HOLDS = 5;
const PACE_TIME = 4_000;
/** How long running instances may take until one of them holds the lock. */
const HOLDER_LIMIT: Millis = 120_000;

/**
 * During the long work, the preflight forecasts its result so that runs can start early. Those runs
 * load the machine, so there is no forecast for a lease below this, which might then not be renewed
 * in time.
 */
const LEAST_FORECAST_LEASE: Millis = 4_000;
/** If nobody has taken over by then, and no lease is running out, most likely nobody will. */
const USUAL_TAKEOVER: Millis = 15_000;

interface ExperimentContext extends ServiceContext {
  readonly witness: ServiceWitness;
  readonly scout: RowScout;
  /** No holder is killed or kept inside, since the runs will need no lease. */
  readonly measuresOnlyPace?: boolean | undefined;
  readonly service: ServiceTraits;
  /** Is called with the likely results during a wait that seldom changes them. */
  readonly onForecast: (results: ExperimentResults) => Promise<void>;
}

/** The work is done, and does not come again on these servers. */
export interface OneTimeWork {
  readonly kind: 'one-time-work';
  readonly service: ServiceTraits;
}

/**
 * Other work goes on, but the killed holder has left a lock that may block every takeover. Long
 * work on these servers would show no lease.
 */
export interface BlockedTakeover {
  readonly kind: 'blocked-takeover';
  readonly service: ServiceTraits;
  readonly kill: Kill;
}

interface Measurement {
  readonly kind: 'measured';
  readonly results: ExperimentResults;
}

type Finding = Partial<ExperimentResults>;
type Kill = NonNullable<ExperimentResults['kill']>;

const isEnter = (event: HistoryEvent): event is Enter => event.type === 'enter';
const instanceOf = ({ writer }: HistoryEvent): string => processOf(writer);

export class ApplicationExperiments {
  readonly #options: ExperimentContext;
  readonly #readiness: Readiness;
  /** What the experiments have shown so far. */
  #known: ExperimentResults;

  constructor(options: ExperimentContext) {
    const { bed, witness } = options;
    this.#options = options;
    this.#known = { service: options.service, worksOnce: false };
    this.#readiness = new Readiness({
      startLimit: startLimitOf(options.options),
      logs: options.bed.logs,
      doing: (text) => options.bed.doing(text),
      contenders: bed.contenders,
      clock: bed.history.clock,
      isUnannounced: witness.isUnannounced,
    });
    for (const event of bed.events) this.#readiness.see(event);
    bed.history.watch.onEvent((event) => this.#readiness.see(event));
  }

  async measureRecurringWork(): Promise<Measurement | OneTimeWork | BlockedTakeover> {
    const { service, contract, measuresOnlyPace } = this.#options;
    const measured = async (last?: Finding): Promise<Measurement> => ({
      kind: 'measured',
      results: await this.#results(last),
    });
    // For work that is due once per period, the scenarios need only the period's length. Each
    // experiment would also take a whole period.
    if (contract?.oncePer) return measured({ period: contract.oncePer.length });

    // The log of a leader shows one long term, and so no pace.
    const hasPace = service.log?.leader === undefined;
    if (hasPace && !(await this.#worksAgain())) return { kind: 'one-time-work', service };
    await this.#start(SECOND_INSTANCE);
    if (hasPace) await this.#watchPace();
    // Two holds have overlapped without a fault. The runs will report that, and no experiment could
    // tell more.
    if (this.#known.pace?.overlaps || measuresOnlyPace) return measured();

    const victim = await this.#keepNextHolder();
    if (!victim) return measured({ hasStoppedWorking: true });
    const heir = await this.#killAndAwaitHeir(victim);
    const kill = { victimAt: victim.at, heirAt: heir?.at };
    this.#note({ kill });
    await this.#options.bed.catchUp();
    if (!heir && this.#mayBlockLongWork(victim)) return { kind: 'blocked-takeover', service, kill };
    // The long work needs a call that can be left unanswered, and a lock that can be taken again.
    if (!service.callsWork) return measured();
    if (!heir) return measured({ longWork: await this.#awaitHangUp(victim) });

    const timing = await this.#restartAsRival(victim);
    return measured({ longWork: await this.#watchLongWork(await this.#keepNextHolder(), timing) });
  }

  /**
   * For work that is done only once, so both instances start together. Nobody works after the heir,
   * so the heir also does the long work.
   */
  async measureOneTimeWork(): Promise<ExperimentResults> {
    const { bed, witness, service, options } = this.#options;
    this.#note({ worksOnce: true });
    await bed.startInstance(SECOND_INSTANCE);
    const firstHolder = this.#keepNextHolder(Math.max(HOLDER_LIMIT, startLimitOf(options)));
    bed.contenders.go();
    const victim = await firstHolder;
    if (!victim) return this.#results({ hasStoppedWorking: true });

    const heir = await this.#killAndAwaitHeir(victim);
    if (heir) witness.keep(heir);
    this.#note({ kill: { victimAt: victim.at, heirAt: heir?.at } });
    if (!heir || !service.callsWork) return this.#results();

    const timing = await this.#restartAsRival(victim);
    const timeAlone = nanosToMillis(bed.now - heir.at);
    return this.#results({ longWork: await this.#watchLongWork(heir, timing, timeAlone) });
  }

  /**
   * Runs only the long work, on fresh servers. `kill` is the result from the earlier servers, where
   * the dead holder's lock blocked that experiment.
   */
  async measureLongWork(kill: Kill): Promise<ExperimentResults> {
    if (!(await this.#worksAgain())) return this.#results({ hasStoppedWorking: true });
    await this.#start(SECOND_INSTANCE);
    await this.#watchPace();
    if (this.#known.pace?.overlaps) return this.#results();
    this.#note({ kill });
    const timing = { lease: undefined, interval: intervalOf(this.#known) };
    return this.#results({
      longWork: await this.#watchLongWork(await this.#keepNextHolder(), timing),
    });
  }

  #note(finding: Finding): void {
    this.#known = { ...this.#known, ...finding };
  }

  /**
   * The results so far, with a last or a likely finding. The lock is searched for each time, since
   * what the rival did in the latest experiment may confirm a key, or refute it.
   */
  async #results(finding?: Finding): Promise<ExperimentResults> {
    const { bed, options } = this.#options;
    await bed.catchUp();
    return {
      ...this.#known,
      ...finding,
      hasRerun: bed.events.some(({ type }) => type === 'rerun'),
      longestSleep: backOffIn(bed.events, bed.run),
      seenLock: findLock(bed.run, { pattern: options.key }),
    };
  }

  #hasWorkGoneOnAfter(victim: Enter): boolean {
    return this.#options.bed.events.some(
      (event) => isEnter(event) && event.at > victim.at + BUSY_DELAY,
    );
  }

  /**
   * Whether the instances go on with other work, while the dead victim still has a lock on the
   * servers.
   */
  #mayBlockLongWork(victim: Enter): boolean {
    return (
      this.#options.service.callsWork === true &&
      this.#hasWorkGoneOnAfter(victim) &&
      hasLeftLock(instanceOf(victim), this.#options.bed.run)
    );
  }

  async #start(instance: string): Promise<void> {
    const { bed, signal } = this.#options;
    await bed.startInstance(instance);
    await this.#readiness.waitFor([instance], { hasLoad: false }, signal);
  }

  async #worksAgain(): Promise<boolean> {
    const { bed } = this.#options;
    bed.mark();
    let reruns = 0;
    // A command that has ended three times without working again has no work left.
    const again = await bed.next(
      'its next hold',
      (event) => isEnter(event) || (event.type === 'rerun' && ++reruns > 2),
      WORK_LIMIT,
    );
    return again !== undefined && isEnter(again);
  }

  async #watchPace(): Promise<void> {
    const { bed } = this.#options;
    // The second instance gets some time for a hold of its own. No interval between holds is known
    // yet.
    const interval = 0;
    await this.#readiness.afterTurns([SECOND_INSTANCE], interval, this.#options.signal);
    bed.mark();
    const since = bed.now;
    let holds = 0;
    await bed.nextEnter('both instances to work', () => ++holds >= PACE_HOLDS, PACE_TIME);
    holds = 0;
    await bed.nextEnter('both instances to work', () => ++holds >= 2, 2 * WORK_LIMIT);
    this.#note({ pace: paceOf(bed.run, since) });
  }

  /**
   * Waits for the next holder, or takes the present leader, and keeps it inside if it has called
   * the work address.
   * @returns its `enter`, or undefined if no instance enters
   */
  async #keepNextHolder(limit = HOLDER_LIMIT): Promise<Enter | undefined> {
    const { bed, witness, service } = this.#options;
    const isOpen = ({ op }: Enter): boolean => bed.history.workLog.inside.has(op);
    const leader = service.log?.leader ? bed.events.filter(isEnter).findLast(isOpen) : undefined;
    bed.mark();
    const enter = leader ?? (await bed.nextEnter('a holder', isOpen, limit));
    if (!enter) return undefined;
    witness.keep(enter);
    // A leader entered long ago. The experiments measure from the moment at which they begin.
    return { ...enter, at: leader ? bed.now : enter.at };
  }

  async #killAndAwaitHeir(victim: Enter): Promise<Enter | undefined> {
    const before = this.#known;
    const { bed, scout, askedTtl, options, onForecast } = this.#options;
    // The scout searches for the lock's row by itself only when the same work begins a second time.
    // That never happens with one-time work or a leader, so we ask it now.
    if (before.worksOnce || before.service.log?.leader) await scout.look(victim);
    bed.mark();
    await bed.contenders.kill(instanceOf(victim), 'the preflight killed it');
    const isHeir = (enter: Enter): boolean =>
      enter.key === victim.key && instanceOf(enter) !== instanceOf(victim);
    const progressText = 'another instance to take over from a killed holder';
    const promptHeir = await bed.nextEnter(progressText, isHeir, USUAL_TAKEOVER);
    if (promptHeir) return promptHeir;

    // The takeover is late. The wait goes on up to the full limit, but if none of the victim's keys
    // expires by then, runs may start on the forecast that nobody takes over.
    const limit =
      Math.max(takeoverLimitOf(askedTtl), timeIn('--job-deadline', options.jobDeadline) ?? 0) +
      intervalOf(before);
    const expiresInTime = bed.run.entries
      .ofProcess(instanceOf(victim), bed.now)
      .some((entry) => expiryOf(entry) < victim.at + millisToNanos(limit));
    const isResultPredictable =
      !expiresInTime && !before.worksOnce && !this.#mayBlockLongWork(victim);
    if (isResultPredictable) {
      await onForecast(await this.#results({ kill: { victimAt: victim.at, heirAt: undefined } }));
    }
    return bed.nextEnter(progressText, isHeir, limit - USUAL_TAKEOVER);
  }

  /**
   * Starts the killed instance again, as the rival for the long work.
   * @returns the lease that the kill suggests, which decides how long the long work must last
   */
  async #restartAsRival(victim: Enter): Promise<LeaseTiming> {
    const measured = conclude(await this.#results());
    const { application } = measured;
    await this.#start(instanceOf(victim));
    if (application.takesTurns) {
      await this.#readiness.afterTurns(
        [instanceOf(victim)],
        application.interval,
        this.#options.signal,
      );
    }
    return { ...application, lease: fixedLease(measured) };
  }

  /**
   * Without a takeover there is no lease to outlast, but other jobs may go on. One of them is kept
   * inside to see whether it has a timeout, which the scenarios would otherwise take for a loss.
   */
  async #awaitHangUp(victim: Enter): Promise<LongWork | undefined> {
    const { bed, witness } = this.#options;
    if (!this.#hasWorkGoneOnAfter(victim)) return undefined;
    const timing = { lease: undefined, interval: intervalOf(this.#known) };
    const holder = await this.#keepNextHolder(patienceOf(timing));
    if (!holder) return undefined;
    // Scenarios keep a holder for about this patience, and longer if their fault is slow to act.
    const limit = 2 * patienceOf(timing);
    const exit = await bed.next(
      'a long job to time out, if it has a timeout',
      (event) => event.type === 'exit' && event.op === holder.op,
      limit,
    );
    witness.finish(holder);
    return exit && { hangsUpAfter: Math.ceil(nanosToMillis(exit.at - holder.at)) };
  }

  /**
   * Waits until a rival enters, the holder gives up its call, or the lock has outlasted any lease.
   * @param alone how long the holder had worked before the rival started
   */
  async #watchLongWork(
    holder: Enter | undefined,
    timing: LeaseTiming,
    alone = 0,
  ): Promise<LongWork | undefined> {
    const { bed, onForecast } = this.#options;
    if (!holder) return undefined;
    const { traffic, entries } = bed.run;
    const keptLock = (): LongWork => ({
      wasSilent: traffic.sentBy(instanceOf(holder), holder.at + ROUND_TRIP, bed.now).length === 0,
    });
    const hasRenewed = (): boolean =>
      entries
        .ofProcess(instanceOf(holder), bed.now)
        .some((entry) =>
          renewalsOf(entry).some(({ earliestAt }) => earliestAt > holder.at + BUSY_DELAY),
        );
    // `op` numbers the holds in order. So this is a later hold of the same key, or the holder's
    // exit.
    const endsLongWork = (event: HistoryEvent): boolean =>
      isEnter(event)
        ? event.key === holder.key && event.op > holder.op
        : event.type === 'exit' && event.op === holder.op;
    const progressText = 'the lock of a working holder to end, unless it is renewed';
    const until = bed.now + millisToNanos(longWorkOf(timing));
    const { lease = 0 } = timing;
    if (lease >= LEAST_FORECAST_LEASE) {
      // A holder that has renewed its lease, or has outlasted it, will most likely keep its lock.
      const first = await bed.next(
        progressText,
        (event) => endsLongWork(event) || hasRenewed(),
        lease + nanosToMillis(BUSY_DELAY),
      );
      if (!first || !endsLongWork(first)) {
        await onForecast(await this.#results({ longWork: keptLock() }));
      }
    }
    const end = await bed.next(
      progressText,
      endsLongWork,
      Math.max(0, nanosToMillis(until - bed.now)),
    );
    if (!end) return keptLock();
    const after = Math.ceil(nanosToMillis(end.at - holder.at));
    return end.type === 'enter' ? { lostAfter: after, alone } : { hangsUpAfter: after };
  }
}
