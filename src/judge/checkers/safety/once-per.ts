/**
 * The check `once-per`, for a lock that guards scheduled work: the work of each key must be done
 * exactly once in each period, such as once a minute, however many instances of the scheduler run.
 * It finds periods with two jobs, and periods with none.
 *
 * A job is a hold. It counts once it has finished, and belongs to the period in which it began.
 * Because a job may have been delayed, it can often belong to several periods, and the check
 * chooses the period that is kindest to the lock.
 *
 * The jobs of an application may wait in a queue for any time, so they may belong to any period
 * since the schedule began.
 */

import type { Hold } from '../../../history/hold.ts';
import type { RunPeriods } from '../../../history/run-periods.ts';
import type { RunState } from '../../../history/run-state.ts';
import { withEffect } from '../../../history/work-record.ts';
import { PROXY } from '../../../model/conversation.ts';
import { grouped } from '../../../model/grouped.ts';
import { processOf } from '../../../model/incarnation.ts';
import { list, plural, span } from '../../../model/phrases.ts';
import { millisToNanos, type Nanos } from '../../../model/time.ts';
import { BUSY_DELAY, ROUND_TRIP, SHORTEST_GAP } from '../../../model/tolerances.ts';
import type { Finding } from '../../../model/verdict.ts';
import type { Checker, Handlers } from '../checker.ts';
import { MOST_FINDINGS } from '../checker.ts';
import { faultsHoldingUp } from '../hold-ups.ts';
import {
  caughtUpPeriodsOf,
  firstCaughtUpPeriod,
  firstPeriodOfSlowBacklog,
  openingJobsOf,
} from './catch-up.ts';

/** A hold, and the numbers of the first and the last period that it may belong to. */
interface Job {
  readonly hold: Hold;
  readonly earliest: number;
  readonly latest: number;
}

export class OncePer implements Checker {
  readonly name = 'once-per';
  readonly #run: RunState;
  readonly #periods: RunPeriods;
  /** All holds in the order in which they began. The list is short, so it is simply searched. */
  readonly #holds: readonly Hold[];
  /**
   * For each `enter` line that the test read late: the earliest time at which that job can have
   * begun.
   */
  readonly #enteredSince = new Map<number, Nanos>();
  /** The last refused attempt of each period. */
  readonly #refusals = new Map<number, { readonly contender: string; readonly line: number }>();

  constructor(run: RunState, periods: RunPeriods) {
    this.#run = run;
    this.#periods = periods;
    this.#holds = run.holds.all;
  }

  readonly on: Handlers = {
    enter: ({ since }, line) => {
      if (since !== undefined) this.#enteredSince.set(line, since);
    },
    'fail acquire': ({ writer, at }, line) => {
      this.#refusals.set(this.#periods.numberAt(at), { contender: writer, line });
    },
  };

  /**
   * The earliest period that an application's jobs of this key may belong to. That is usually the
   * period of the first job, unless the scheduler begins by catching up (catch-up.ts).
   *
   * It is one period earlier if the timer fires in the second half of a period, and the first two
   * regular jobs are more than half a period apart. For example, a timer fires at 0:55, the first
   * job begins only at 1:02, and the second at 1:55. The first job then belongs to minute 0.
   */
  #firstPeriodOf(holdsOfKey: readonly Hold[]): number {
    const periods = this.#periods;
    const opening = openingJobsOf(holdsOfKey, this.#run, periods);
    const later = holdsOfKey.slice(opening.length);
    // A single opening job is a regular one, unless it came before all instances had started.
    const hasBacklog = opening.length > 1 || (opening[0]?.enterAt ?? 0) < this.#run.readyAt;
    const regular = hasBacklog ? later : holdsOfKey;
    const [first = 0, second = first] = regular.map(({ enterAt }) => enterAt);
    const halfPeriod = millisToNanos(periods.period.length) / 2;
    const firesLate = regular.some(
      ({ enterAt }) => enterAt - periods.startOf(periods.numberAt(enterAt)) > halfPeriod,
    );
    const periodsEarlier = firesLate && second - first > halfPeriod ? 1 : 0;
    const ofFirstJob = periods.numberAt(holdsOfKey[0]?.enterAt ?? 0);
    if (!hasBacklog) return ofFirstJob - periodsEarlier;
    return (
      Math.min(ofFirstJob, firstCaughtUpPeriod(opening, later, this.#run, periods)) - periodsEarlier
    );
  }

  /**
   * Works out the periods that this hold may belong to. It may have been granted the lock in the
   * previous period, if that period had no finished job, and a delay explains the late start.
   */
  #jobOf(hold: Hold, firstPeriod: number): Job {
    const { enterAt, enterLine, contender, grant } = hold;
    if (this.#run.subject.kind === 'measured-application') {
      return { hold, earliest: firstPeriod, latest: this.#periods.numberAt(enterAt) };
    }
    const since = this.#enteredSince.get(enterLine) ?? enterAt;
    const period = this.#periods.numberAt(since);
    const start = this.#periods.startOf(period);
    const instance = processOf(contender);
    const wasHeldUp = faultsHoldingUp(instance, this.#run).some(
      ({ injectAt, healedAt }) => injectAt < since && healedAt > start,
    );
    // The first job of a self-driven program may begin well after its grant, because code has to be
    // loaded. The evidence is a query just before the period began.
    const isColdStart =
      this.#run.subject.isSelfDriven &&
      hold === this.#holds[0] &&
      since - start < Math.min(BUSY_DELAY, millisToNanos(this.#periods.period.length) / 2) &&
      this.#run.traffic.sentBy(instance, start - BUSY_DELAY, start).length > 0;
    const beganAtOnce =
      since - start - this.#run.pauses.total(instance, start, since) < ROUND_TRIP + SHORTEST_GAP;
    const wasAskedBefore = (grant?.askedAt ?? Number.NEGATIVE_INFINITY) < start;
    const mayBelongToPrevious =
      (wasHeldUp || isColdStart || beganAtOnce) &&
      wasAskedBefore &&
      !this.#holds.some((other) => other.period === period - 1 && other.end === 'exit');
    return {
      hold,
      earliest: mayBelongToPrevious ? period - 1 : period,
      latest: this.#periods.numberAt(enterAt),
    };
  }

  /**
   * The periods with several jobs. Each job takes the first free period that it may belong to, so
   * two share a period only if that cannot be avoided.
   */
  #repeatFindings(finishedJobs: readonly Job[]): Finding[] {
    const byPeriod = new Map<string, Hold[]>();
    for (const { hold, earliest, latest } of finishedJobs) {
      let period = earliest;
      while (period < latest && byPeriod.has(`${period} ${hold.key}`)) period += 1;
      const slot = `${period} ${hold.key}`;
      byPeriod.getOrInsert(slot, []).push(hold);
    }
    return [...byPeriod.values()].flatMap((jobs) => {
      const [first, second] = jobs;
      if (!first || !second) return [];
      const ofKey = this.#holds.filter(({ key }) => key === first.key);
      const opening = openingJobsOf(ofKey, this.#run, this.#periods);
      const isInBacklog =
        this.#run.subject.kind === 'measured-application' && opening.includes(second);
      if (isInBacklog && opening[0] !== first) return this.#surplusFinding(opening, jobs);
      const contenders = [...new Set(jobs.map(({ contender }) => processOf(contender)))];
      const times = jobs.length === 2 ? 'twice' : `${jobs.length} times`;
      return {
        check: this.name,
        text: `${first.key} was done ${times} in one ${this.#periods.period.words}, by ${list(contenders)}. The second job began ${span(first.enterAt, second.enterAt)} after the first.`,
        key: first.key,
        contenders,
        from: first.enterAt,
        to: second.endAt,
        lines: [first.enterLine, second.enterLine],
        counts: true,
      };
    });
  }

  /**
   * The instances have caught up with more jobs than were due. Nothing shows which of them is the
   * repeat, so the finding is about all of them.
   * @param sharing the jobs for which only one period was left
   */
  #surplusFinding(opening: readonly Hold[], sharing: readonly Hold[]): Finding {
    const last = sharing.findLast((hold) => opening.includes(hold));
    const jobs = opening.slice(0, last && opening.indexOf(last) + 1);
    // The jobs in `sharing` count as one period together, and every other job as one period.
    const due = jobs.length - sharing.filter((hold) => jobs.includes(hold)).length + 1;
    const contenders = [...new Set(jobs.map(({ contender }) => processOf(contender)))];
    const { key = '', enterAt: from = 0 } = jobs[0] ?? {};
    const to = last?.enterAt ?? from;
    return {
      check: this.name,
      text: `${key} was done ${jobs.length} times within ${span(from, to)} as ${list(contenders)} started, although it had been due at most ${plural(due, 'time')} since the servers were empty. So one tick was fired twice, unless the schedule begins in the past.`,
      key,
      contenders,
      from,
      to,
      lines: jobs.map(({ enterLine }) => enterLine),
      counts: true,
    };
  }

  /**
   * Periods in which no job began, although an instance could have done it. That excludes a period
   * in which a job was still at work, and one that a fault, a death or a pause may have left
   * without a job.
   */
  #skippedFindings(jobs: readonly Job[]): Finding[] {
    const [first] = jobs;
    // An application is not checked, since its job may still be waiting in a queue. If its lock
    // stays blocked, the check `liveness` reports that.
    if (!first || this.#run.subject.kind === 'measured-application') return [];
    // Only a later job or attempt shows that the instances were still running.
    const last = Math.max(jobs.at(-1)?.latest ?? 0, ...this.#refusals.keys());
    const findings: Finding[] = [];
    for (
      let period = first.latest + 1;
      period < last && findings.length < MOST_FINDINGS;
      period += 1
    ) {
      const from = this.#periods.startOf(period);
      const to = this.#periods.startOf(period + 1);
      const refusal = this.#refusals.get(period);
      // Some instance must have wanted the work. A self-driven program reports no refusals, so that
      // is assumed for it.
      const couldHaveWorked = refusal !== undefined || this.#run.subject.isSelfDriven;
      const mayHaveBegun = jobs.some(
        ({ earliest, latest }) => earliest <= period && period <= latest,
      );
      if (mayHaveBegun || !couldHaveWorked || this.#isDisturbed(from, to)) continue;
      const previousJob = this.#holds.findLast(({ enterAt }) => enterAt < from) ?? first.hold;
      findings.push({
        check: this.name,
        text: `No instance did the work in one ${this.#periods.period.words}, and no fault prevented it${refusal ? `: the lock refused ${refusal.contender}` : ''}. The job before began ${span(previousJob.enterAt, from)} before that period.`,
        key: previousJob.key,
        contenders: [],
        from,
        to,
        lines: [previousJob.enterLine, ...(refusal ? [refusal.line] : [])],
        counts: true,
      });
    }
    return findings;
  }

  /**
   * Whether something other than the lock may have prevented the job of the period from `from` to
   * `to`.
   */
  #isDisturbed(from: Nanos, to: Nanos): boolean {
    const { faults, lock, pauses, begin } = this.#run;
    const periodLength = to - from;
    // After a fault or a death, the servers may keep the lock for `outlivesOwner`, and a client
    // needs up to a period to connect again.
    const recoveryTime = lock.outlivesOwner + periodLength;
    const hadFault = faults.all.some(
      ({ injectAt, healedAt }) => injectAt < to && healedAt + recoveryTime > from,
    );
    const wasInTheWay = ({ enterAt, end, endAt }: Hold): boolean =>
      enterAt < to && (end === 'open' || endAt + (end === 'death' ? recoveryTime : 0) > from);
    const wasPausedLong = (process: string): boolean =>
      pauses.longest(process, from - periodLength, to) > periodLength / 4;
    return (
      hadFault || this.#holds.some(wasInTheWay) || [...begin.contenders, PROXY].some(wasPausedLong)
    );
  }

  /**
   * Whether a kill or a SIGTERM of the test broke the job off. `abandoned` is set if the program
   * left before its work was over.
   */
  #wasEndedByTest({ end, abandoned, contender, endAt }: Hold): boolean {
    const { faults } = this.#run;
    if (end === 'death' || abandoned === 'killed') return faults.all.length > 0;
    return abandoned !== undefined && faults.shutdownOf(processOf(contender), endAt) !== undefined;
  }

  /**
   * The jobs that finished and took effect. Of the jobs with one idempotency key, only the first
   * does.
   */
  #finished(jobs: readonly Job[]): Job[] {
    const { work } = this.#run;
    const effective = new Set(withEffect(work.attempts));
    return jobs.filter(({ hold }) => {
      // Only self-driven programs have attempts. One that is `interrupted` counts as finished,
      // unless the test broke it off.
      const attempt = work.of(hold);
      return (
        hold.end === 'exit' &&
        !this.#wasEndedByTest(hold) &&
        (!attempt || attempt.outcome === 'interrupted' || effective.has(attempt))
      );
    });
  }

  /** The jobs of an application that the test broke off, and for which no later job has made up. */
  #lostJobFindings(jobs: readonly Job[], finishedJobs: readonly Job[]): Finding[] {
    if (this.#run.subject.kind !== 'measured-application') return [];
    const lost = jobs.filter(({ hold, latest }) => {
      const periodsDoneSince = finishedJobs
        .filter((other) => other.hold.key === hold.key && other.latest >= latest)
        .map((other) => other.latest);
      // The job was made up for if its own period has a finished job, or a later period has two.
      const wasMadeUp =
        periodsDoneSince.includes(latest) ||
        new Set(periodsDoneSince).size < periodsDoneSince.length;
      return this.#wasEndedByTest(hold) && periodsDoneSince.length > 0 && !wasMadeUp;
    });
    return lost.map(({ hold: { key, contender, enterLine, endAt } }) => ({
      check: this.name,
      key,
      counts: false,
      caveat: 'job overdue',
      text: `${plural(lost.length, 'job')} of ${key} ended with ${lost.length > 1 ? 'their workers' : 'its worker'}, and did not run again within ${span(endAt, finishedJobs.at(-1)?.hold.endAt ?? endAt)}.`,
      why: '--once-per allows a fault to cost a job',
      contenders: [processOf(contender)],
      lines: [enterLine],
    }));
  }

  conclude() {
    const byKey = grouped(this.#holds, ({ key }) => key);
    const firstPeriods = new Map(
      [...byKey].map(([key, holds]) => [
        key,
        Math.min(
          this.#firstPeriodOf(holds),
          firstPeriodOfSlowBacklog(holds, this.#run, this.#periods),
        ),
      ]),
    );
    // Only a program with a timer of its own can catch up. Otherwise the test makes the attempts.
    const { isSelfDriven, kind } = this.#run.subject;
    const caughtUp = new Map(
      isSelfDriven && kind !== 'measured-application'
        ? [...byKey.values()].flatMap((holds) => caughtUpPeriodsOf(holds, this.#periods))
        : [],
    );
    const jobs = this.#holds.map((hold) => {
      const job = this.#jobOf(hold, firstPeriods.get(hold.key) ?? 0);
      return { ...job, earliest: Math.min(job.earliest, caughtUp.get(hold) ?? job.earliest) };
    });
    const finishedJobs = this.#finished(jobs);
    const lost = this.#lostJobFindings(jobs, finishedJobs);
    const repeats = this.#repeatFindings(finishedJobs);
    const skipped = this.#skippedFindings(jobs);
    const periods = new Set(finishedJobs.map(({ latest }) => latest)).size;
    const failures = [
      ...(repeats.length > 0 ? [`${repeats.length} done again`] : []),
      ...(skipped.length > 0 ? [`${skipped.length} left out`] : []),
    ];
    const unlessFailed = finishedJobs.length > 0 ? 'pass' : 'info';
    return {
      name: this.name,
      verdict: failures.length > 0 ? 'fail' : unlessFailed,
      measured: {
        what: `${plural(finishedJobs.length, 'job')} in ${plural(periods, 'period')}`,
        value:
          [...failures, ...(lost.length > 0 ? [`${lost.length} not finished`] : [])].join(', ') ||
          (finishedJobs.length > 0 ? 'each done once' : 'nothing to judge'),
      },
      values: {
        jobs: finishedJobs.length,
        periods,
        repeats: repeats.length,
        skipped: skipped.length,
      },
      findings: [...repeats.slice(0, MOST_FINDINGS), ...skipped, ...lost.slice(0, 1)],
    } as const;
  }
}
