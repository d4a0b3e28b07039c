/**
 * Recognises the jobs with which a scheduler catches up when it starts. A scheduler such as Quartz
 * stores its schedule, and runs every tick that has passed while no instance was up. Those jobs
 * follow each other within one period, on any of the instances, and none of them is a repeat.
 *
 * Only their number tells them from a tick that was fired twice. For example, if the servers were
 * still empty three ticks ago, and two instances begin with four jobs, one tick has run twice.
 */

import { longestOf } from '../../../history/fault-spans.ts';
import type { Hold } from '../../../history/hold.ts';
import type { RunPeriods } from '../../../history/run-periods.ts';
import type { RunState } from '../../../history/run-state.ts';
import { processOf } from '../../../model/incarnation.ts';
import { upperMedian } from '../../../model/median.ts';
import { millisToNanos, type Nanos } from '../../../model/time.ts';
import { BACKOFF, CRON_RESOLUTION } from '../../../model/tolerances.ts';

/** Two regular jobs are at least this part of a period apart. */
const REGULAR_REST = 0.8;

/** A scheduler that leaves this much time between two jobs has most likely no backlog. */
const longIdleTime = ({ period }: RunPeriods): Nanos =>
  Math.min(millisToNanos(period.length) / 2, BACKOFF);

/** Splits the jobs into groups that follow each other closely. */
const burstsOf = (holds: readonly Hold[], periods: RunPeriods): Hold[][] => {
  const bursts: Hold[][] = [];
  for (const hold of holds) {
    const burst = bursts.at(-1) ?? [];
    const previousAt = burst.at(-1)?.enterAt ?? Number.NEGATIVE_INFINITY;
    if (hold.enterAt - previousAt > longIdleTime(periods)) bursts.push([hold]);
    else burst.push(hold);
  }
  return bursts;
};

/** The jobs up to the first gap after the start in which the scheduler was idle. */
const jobsUntilIdle = (
  holds: readonly Hold[],
  readyAt: Nanos,
  wasIdle: (from: Nanos, to: Nanos) => boolean,
): readonly Hold[] => {
  const end = holds.findIndex(
    ({ enterAt }, index) =>
      enterAt >= readyAt && wasIdle(holds[index - 1]?.enterAt ?? enterAt, enterAt),
  );
  return end < 0 ? holds : holds.slice(0, end);
};

/**
 * The jobs of one key up to the first time that the scheduler was idle with all its instances
 * running. An idle scheduler has no backlog.
 */
export const openingJobsOf = (
  holds: readonly Hold[],
  { readyAt }: RunState,
  periods: RunPeriods,
): readonly Hold[] =>
  jobsUntilIdle(holds, readyAt, (from, to) => to - from > longIdleTime(periods));

const isOfOneInstance = (jobs: readonly Hold[]): boolean =>
  new Set(jobs.map(({ contender }) => processOf(contender))).size === 1;

/**
 * The period that the first job must count for, so that each job has a period of its own and none
 * runs early. For example, three jobs in period 7 need the periods 5, 6 and 7.
 */
const firstNeededPeriod = (jobs: readonly Hold[], periods: RunPeriods): number =>
  Math.min(...jobs.map(({ enterAt }, index) => periods.numberAt(enterAt) - index));

/**
 * The first period whose tick can have been due: no schedule existed while the servers were empty.
 * `laterJobs` show when in a period the timer fires. A delay can only make that seem later, which
 * is in the scheduler's favour.
 */
const firstDuePeriod = (
  emptyAt: Nanos,
  laterJobs: readonly Hold[],
  periods: RunPeriods,
): number => {
  const offsetOf = (at: Nanos): Nanos => at - periods.startOf(periods.numberAt(at));
  const offsets = laterJobs.map(({ enterAt }) => offsetOf(enterAt));
  const tickOffset = upperMedian(offsets) ?? Number.POSITIVE_INFINITY;
  const since = emptyAt - CRON_RESOLUTION;
  return periods.numberAt(since) + (offsetOf(since) > tickOffset ? 1 : 0);
};

/**
 * The period in which an instance first reached the servers. Some schedulers queue a job for that
 * period when they store the schedule, although its tick has passed, and any instance may take it.
 */
const periodOfFirstQuery = ({ begin, traffic, readyAt }: RunState, periods: RunPeriods): number =>
  Math.min(
    ...begin.contenders
      .flatMap((instance) => traffic.sentBy(instance, 0, readyAt).slice(0, 1))
      .map(({ at }) => periods.numberAt(at)),
  );

/**
 * The earliest period that the opening jobs may make up for. They get just as many periods as they
 * need, so that none is left over to excuse a later repeat. Infinite if they cannot be taken for a
 * backlog.
 */
export const firstCaughtUpPeriod = (
  openingJobs: readonly Hold[],
  laterJobs: readonly Hold[],
  run: RunState,
  periods: RunPeriods,
): number => {
  const { emptyAt, readyAt } = run;
  // If the timer fires late in a period, the next regular job shares the period of the backlog.
  const needed = firstNeededPeriod([...openingJobs, ...laterJobs.slice(0, 1)], periods);
  // A backlog ends at some time. Jobs that follow each other closely throughout a run are no
  // backlog.
  const hasBacklogEnded =
    (readyAt > 0 && laterJobs.length > 0) || openingJobs.every(({ enterAt }) => enterAt < readyAt);
  // In two cases the number of due ticks sets no limit. If one instance did all these jobs, it may
  // simply run an extra job when it starts. And servers that were never seen empty may store a
  // schedule of any age.
  if (hasBacklogEnded && (isOfOneInstance(openingJobs) || emptyAt === undefined)) return needed;
  if (emptyAt === undefined) return Number.POSITIVE_INFINITY;
  const due = firstDuePeriod(emptyAt, laterJobs, periods);
  const worksAtStart = openingJobs.some(({ enterAt }) => enterAt < readyAt);
  return Math.max(needed, worksAtStart ? Math.min(due, periodOfFirstQuery(run, periods)) : due);
};

/**
 * The earliest period that the jobs may make up for, if a fault or a busy machine has slowed the
 * backlog down. Such a backlog lasts until the scheduler rests for almost a period. Its later jobs
 * may be real repeats, so it gets only the ticks that can have been due. Infinite if nothing shows
 * a backlog beyond the opening jobs.
 */
export const firstPeriodOfSlowBacklog = (
  holds: readonly Hold[],
  run: RunState,
  periods: RunPeriods,
): number => {
  const { emptyAt, readyAt, faults } = run;
  const regularRest = REGULAR_REST * millisToNanos(periods.period.length);
  const jobs = jobsUntilIdle(
    holds,
    readyAt,
    (from, to) => to - from - longestOf(faults.all, from, to) > regularRest,
  );
  const opening = openingJobsOf(holds, run, periods);
  // Many schedulers never catch up. A repeat of theirs must not count for a tick before their
  // start.
  const catchesUp = burstsOf(opening, periods).some((burst) => burst.length > 1);
  if (emptyAt === undefined || !catchesUp || jobs.length <= opening.length) {
    return Number.POSITIVE_INFINITY;
  }
  // If the scheduler never rested, its last job is the likeliest to be a regular one.
  const laterJobs = holds.slice(Math.min(jobs.length, holds.length - 1));
  return Math.max(
    firstNeededPeriod(holds.slice(0, jobs.length + 1), periods),
    firstDuePeriod(emptyAt, laterJobs, periods),
  );
};

/**
 * For a program whose jobs otherwise belong to the period in which they begin: the earlier periods
 * that the jobs of one key may make up for. One instance that does three jobs right after each
 * other may be catching up on the two periods before.
 */
export const caughtUpPeriodsOf = (
  holds: readonly Hold[],
  periods: RunPeriods,
): [Hold, number][] => {
  const bursts = burstsOf(holds, periods);
  // A single burst has lasted throughout the run, so it is no backlog.
  if (bursts.length < 2) return [];
  return bursts.filter(isOfOneInstance).flatMap((burst) => {
    const first = firstNeededPeriod(burst, periods);
    return burst.map((hold, index): [Hold, number] => [hold, first + index]);
  });
};
