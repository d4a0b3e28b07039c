/**
 * The check `liveness`: contenders that want the lock must get it. It collects these findings:
 * - A missed recovery: after healing its faults, the test waited for new grants, and too few came.
 * - A standstill, from standstills.ts.
 * - A slow recovery or a lost schedule, which fail nothing, from slow-recovery.ts and
 *   lost-schedule.ts.
 * - A semaphore that has lost permits, or a lease that failed work left to expire.
 *
 * A finding with another possible cause, such as a slow machine, makes the run inconclusive instead
 * of failing the lock.
 */

import type { Hold } from '../../../history/hold.ts';
import { type MissedRecovery, missedRecovery, RECOVERY } from '../../../history/recovery.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { TimeSpan } from '../../../history/time-span.ts';
import type { EventOf } from '../../../model/event.ts';
import { grouped } from '../../../model/grouped.ts';
import { duration, list, plural, span } from '../../../model/phrases.ts';
import { SUBJECT_WORDS, subjectOfHistory } from '../../../model/subject.ts';
import { millisToNanos, type Nanos, nanosToMillis } from '../../../model/time.ts';
import { BACKOFF, BUSY_DELAY, ROUND_TRIP } from '../../../model/tolerances.ts';
import type { CheckResult, CheckVerdict } from '../../../model/verdict.ts';
import { type Checker, type Handlers, MOST_FINDINGS } from '../checker.ts';
import type { StallFinding } from '../hold-findings.ts';
import { BlockingKeys } from './blocking-keys.ts';
import { deadWaitersInWords } from './dead-waiters.ts';
import { grantTimesIn, waitingSince } from './grant-times.ts';
import { waitedOutLease } from './left-lease.ts';
import { lostPermitsIn } from './lost-permits.ts';
import { lostSchedule } from './lost-schedule.ts';
import { SilentServers } from './silent-servers.ts';
import { SlowRecovery, type SlowWait } from './slow-recovery.ts';
import { circumstancesOf, type Standstill, standstillsIn } from './standstills.ts';
import { stoppedWork } from './stopped-work.ts';

/**
 * For how long holders had a running lease between `from` and `to`, from their grants on. Nobody
 * else could be granted the lock then.
 */
const leasedTime = (holds: readonly Hold[], from: Nanos, to: Nanos): Nanos =>
  holds.reduce((sum, { grant, enterAt, end, certainAt }) => {
    const until = Math.min(to, end === 'open' ? to : certainAt, grant?.leaseEnd ?? to);
    return sum + Math.max(0, until - Math.max(from, grant?.okAt ?? enterAt));
  }, 0);

/** Whether holds still began at `to`: the last one is no longer ago than a usual pause before it. */
const keptPace = (holds: readonly Hold[], from: Nanos, to: Nanos): boolean => {
  const entries = holds.map(({ enterAt }) => enterAt).filter((at) => at >= from);
  const last = entries.at(-1);
  if (last === undefined) return false;
  const usualPause = (last - from) / entries.length;
  return to - last <= usualPause + BUSY_DELAY;
};

/**
 * Whether an application may simply have run out of jobs: every job that it began was finished
 * exactly once. After a fault, that is the likelier explanation only if it was working through a
 * backlog, with no pause between its jobs.
 */
const mayHaveDrained = ({ subject, holds, faults }: RunState): boolean => {
  if (subject.kind !== 'measured-application') return false;
  // An application that takes and releases a lock around each piece of work is no job queue.
  if (subject.locksEachPieceOfWork) return false;
  const pausesBetweenJobs = millisToNanos(subject.timing.interval) > ROUND_TRIP;
  if (faults.all.length > 0 && pausesBetweenJobs) return false;
  const jobs = [...grouped(holds.all, ({ key }) => key).values()];
  return (
    jobs.length > 1 &&
    jobs.every((tries) => tries.filter((hold) => hold.turn.exited?.how === 'done').length === 1)
  );
};

export class Liveness implements Checker {
  readonly name = 'liveness';
  readonly on: Handlers[];
  readonly #run: RunState;
  readonly #blockingKeys: BlockingKeys;
  readonly #silentServers: SilentServers;
  readonly #slowRecovery: SlowRecovery;
  readonly #deaths: EventOf<'death'>[] = [];
  /** The time of the last grant or confirmed extension. */
  #workedAt: Nanos = Number.NEGATIVE_INFINITY;
  #missedRecovery: StallFinding | undefined;
  /** The missed recovery had too few grants, but they went on to the end. */
  #isOnlySlow = false;
  /**
   * The missed recovery has a temporary excuse, such as a dead holder's key. The run may wait until
   * that is gone and try again, and the new result then replaces the finding.
   */
  #mayRecoverYet = false;

  constructor(run: RunState) {
    this.#run = run;
    this.#blockingKeys = new BlockingKeys(run);
    this.#silentServers = new SilentServers(run);
    this.#slowRecovery = new SlowRecovery(run, this.#blockingKeys);
    const own: Handlers = {
      'ok acquire': ({ at }) => {
        this.#workedAt = at;
      },
      'ok extend': ({ at }) => {
        this.#workedAt = at;
      },
      death: (event) => {
        this.#deaths.push(event);
      },
      standstill: (event, line) => {
        this.#missedRecovery = stoppedWork(event, line);
        this.#isOnlySlow = false;
      },
      milestone: (event, line) => {
        if (event.step === RECOVERY && this.#mayRecoverYet) this.#missedRecovery = undefined;
        const missed = missedRecovery(event);
        if (missed) this.#judgeRecovery(missed, event, line);
      },
    };
    this.on = [this.#blockingKeys.on, this.#silentServers.on, this.#slowRecovery.on, own];
  }

  /** The scenario's waits that timed out. A stall at that time explains them. */
  get #missed() {
    return this.#run.controlLines.of('milestone').filter(({ what }) => what === 'missed');
  }

  get #hadFaults(): boolean {
    return this.#run.faults.all.length > 0;
  }

  /**
   * Records a missed recovery, unless the lock has worked since the last fault and was held for
   * most of the wait. A holder with a running lease rightly keeps the others out.
   */
  #judgeRecovery(
    { seen, wanted, within }: MissedRecovery,
    { at, detail }: EventOf<'milestone'>,
    line: number,
  ): void {
    if (this.#missedRecovery) return;
    const from = at - millisToNanos(within);
    const wasMostlyHeld = 2 * leasedTime(this.#run.holds.all, from, at) > millisToNanos(within);
    if (wasMostlyHeld && this.#workedAt > this.#blockingKeys.faultAt) return;
    const { why, isTemporary = false } = this.#excuse(wasMostlyHeld, from, at);
    this.#mayRecoverYet = isTemporary;
    // The stall is taken as permanent if the test waited for at least a waiter's longest sleep
    // (`BACKOFF`), and nobody has entered for longer than this lock may stay unused.
    const sinceLastEntry = at - (this.#run.holds.all.at(-1)?.enterAt ?? 0);
    const lasts = millisToNanos(within) >= BACKOFF && sinceLastEntry > this.#run.lock.longestWait;
    this.#isOnlySlow = seen > 0 && keptPace(this.#run.holds.all, from, at);
    const lastGrantLine = this.#run.grants.all.at(-1)?.okLine ?? 0;
    const stepsSinceLastGrant = this.#missed.filter(
      (step) => !missedRecovery(step) && step.line > lastGrantLine,
    );
    this.#missedRecovery = {
      check: this.name,
      text: this.#missedRecoveryText({ seen, wanted, within }, detail, why !== undefined),
      contenders: [],
      lines: [...stepsSinceLastGrant.map((step) => step.line), line],
      counts: why === undefined,
      lasts,
      ...(why !== undefined && { why }),
    };
  }

  #missedRecoveryText(
    { seen, wanted, within }: MissedRecovery,
    detail: string,
    isExcused: boolean,
  ): string {
    const period = within > 0 ? ` in ${duration(within)}` : '';
    const { hasLock } = SUBJECT_WORDS[subjectOfHistory(this.#run.subject, undefined)];
    if (this.#isOnlySlow) {
      const [subject, unit] = hasLock ? ['lock worked', 'grants'] : ['work went on', 'starts'];
      return `The ${subject} to the end, but was slower than the scenario demands: ${seen} of ${wanted} ${unit} came${period}.`;
    }
    if (!hasLock) {
      const when = this.#hadFaults ? 'after the faults' : 'without any fault';
      return `The work ${isExcused ? 'was not seen to go on' : 'stopped'} ${when}. The test waited for it to begin ${plural(wanted, 'more time')}, and saw ${seen || 'none'}${period}.`;
    }
    if (this.#hadFaults) {
      return `The lock ${isExcused ? 'was not seen to work again' : 'did not work again'}: ${detail}.`;
    }
    return `The lock ${isExcused ? 'was not seen to go on working' : 'stopped working'}, and no fault had hit it: ${seen} of ${wanted} grants came${period}.`;
  }

  /**
   * Another possible reason for the missing grants. It makes the run inconclusive. Too few running
   * servers are no such reason: the lock was then certainly unavailable, even if that is no bug.
   */
  #excuse(
    wasMostlyHeld: boolean,
    from: Nanos,
    to: Nanos,
  ): { readonly why?: string | undefined; readonly isTemporary?: true } {
    if (this.#run.servers.tooFewSince !== undefined) return {};
    if (wasMostlyHeld) {
      return { why: 'a holder was inside with a running lease for most of that time' };
    }
    if (mayHaveDrained(this.#run)) {
      return {
        why: 'its queue may have run out of jobs. Let the application or --load keep adding some',
      };
    }
    const blocked = this.#blockingKeys.excuseAt(to);
    if (blocked !== undefined) return { why: blocked, isTemporary: true };
    if (this.#hadOnlyRestarted(from, to)) {
      return { why: 'its programs had been restarted, and had only just asked for it' };
    }
    return { why: this.#silentServers.excuse(from, to) };
  }

  /**
   * Whether the programs were restarted in this time, and had only just begun to ask. A program
   * that died more than once is not excused, since its lock may be the reason.
   */
  #hadOnlyRestarted(from: Nanos, to: Nanos): boolean {
    const restarted = this.#deaths.filter(({ at }) => at >= from).map(({ contender }) => contender);
    const hasJustAsked = to - (waitingSince(this.#run) ?? Number.NEGATIVE_INFINITY) < BUSY_DELAY;
    return hasJustAsked && restarted.length > 0 && new Set(restarted).size === restarted.length;
  }

  #findingOf(standstill: Standstill): StallFinding & TimeSpan {
    const { key, contenders, from, to, lines, lasts } = standstill;
    // The waiters are stopped a moment after the scenario has given up.
    const missed = this.#missed.filter(({ at }) => at >= from && at <= to + BUSY_DELAY);
    const sentences = [
      `Nobody was granted ${key} for ${span(from, to)}, though ${circumstancesOf(standstill, this.#run)}`,
      deadWaitersInWords(this.#run),
      missed.some((step) => !missedRecovery(step)) &&
        'Because of that, the scenario could not go on.',
    ];
    const why = this.#silentServers.excuse(from, to);
    return {
      check: this.name,
      text: sentences.filter(Boolean).join(' '),
      key,
      contenders,
      from,
      to,
      lines: [...new Set([...lines, ...missed.map(({ line }) => line)])].sort((a, b) => a - b),
      lasts,
      counts: why === undefined,
      ...(why && { why }),
    };
  }

  /**
   * The test may wait beyond its deadlines. If it gave up on none of a standstill's waiters, they
   * were at worst slow, which fails nothing.
   */
  #standstills() {
    const { stallWaits } = this.#run;
    const { slow = [], final = [] } = Object.groupBy(
      standstillsIn(this.#run, this.#blockingKeys),
      ({ contenders, from }) =>
        contenders.every((waiter) => stallWaits.mayBeSlow(waiter, from)) ? 'slow' : 'final',
    );
    return {
      standstills: final.map((standstill) => this.#findingOf(standstill)),
      hanging: final.filter(({ hangs }) => hangs).length,
      slow: slow
        .filter(({ lasts, from, to }) => !lasts && !this.#silentServers.excuse(from, to))
        .map(({ contenders, from, to, lines }): SlowWait => {
          const text = `${list(contenders)} left the free lock alone for ${span(from, to)}.`;
          return { text, contenders, from, to, lines };
        }),
    };
  }

  conclude() {
    const { hanging, standstills, slow } = this.#standstills();
    const { measured, values, by } = grantTimesIn(this.#run);
    const lostPermits = lostPermitsIn(this.#run, this.#blockingKeys);
    const leftLease = waitedOutLease(this.#run);
    // A lost schedule explains the missed recovery, and is reported in its place.
    const scheduleLoss = this.#missedRecovery && lostSchedule(this.#run);
    const findings = [
      leftLease,
      scheduleLoss ? undefined : this.#missedRecovery,
      ...standstills.slice(0, MOST_FINDINGS),
      lostPermits,
    ].filter((finding) => finding !== undefined);
    // A stall that ended is not worth reporting beside a stall that lasted.
    const hasFailed = findings.some(({ counts }) => counts);
    const caveat = hasFailed ? undefined : (scheduleLoss ?? this.#slowRecovery.conclude(slow));
    const standstillLengths = standstills
      .filter(({ counts }) => counts)
      .map(({ from, to }) => to - from);
    return {
      name: this.name,
      verdict: this.#verdictOf(findings),
      measured:
        (scheduleLoss && {
          what: 'working again after the faults',
          value: 'only after a new start',
        }) ??
        this.#failureSummary(standstillLengths, lostPermits !== undefined) ??
        (leftLease ? { what: 'the lock after failed work', value: 'left to expire' } : measured),
      values: { hanging, standstills: standstillLengths.length, ...values },
      by,
      findings: caveat ? [...findings, caveat] : findings,
    } as const;
  }

  #verdictOf(findings: readonly StallFinding[]): CheckVerdict {
    if (findings.some(({ counts }) => counts)) return 'fail';
    if (findings.length > 0) return 'inconclusive';
    return this.#run.grants.all.length > 0 ? 'pass' : 'info';
  }

  /** The most important failure, in words for the report. Undefined if there is none. */
  #failureSummary(
    standstillLengths: readonly Nanos[],
    hasLostPermits: boolean,
  ): CheckResult['measured'] | undefined {
    if (this.#missedRecovery) {
      if (this.#isOnlySlow) return { what: 'working as fast as demanded', value: 'no' };
      return {
        what: this.#hadFaults ? 'working again after the faults' : 'working to the end',
        value: this.#missedRecovery.counts ? 'no' : 'not seen',
      };
    }
    if (hasLostPermits) return { what: 'permits at the end', value: 'some are lost' };
    if (standstillLengths.length === 0) return undefined;
    return {
      what: plural(standstillLengths.length, 'standstill'),
      value: `${duration(nanosToMillis(Math.max(...standstillLengths)))} at most`,
    };
  }
}
