/**
 * Finds a job that ran twice in one period of the calendar, for `--once-per`, whether or not the
 * runs overlapped. For example, with `1d`, starts at 03:00 and at 03:01 of the same day are a
 * repeat.
 *
 * It also measures the gaps between starts, from which a period can be proposed to the user.
 */

import { type Period, periodOf } from '../../model/period.ts';
import { millisToNanos, type Nanos } from '../../model/time.ts';
import type { LogEventType } from '../events/event-columns.ts';
import type { Calendar } from '../time/calendar.ts';
import type { LogLine } from '../time/chronology.ts';

/** A run of a job, known by the log line of its start. */
export interface LoggedRun {
  readonly who: string;
  readonly enter: LogLine;
}

/** Two consecutive runs of the job `key`. */
export interface Repeat {
  readonly key: string;
  readonly runs: readonly [LoggedRun, LoggedRun];
}

/** The latest run of a job, with statistics about its earlier runs. */
interface LatestRun extends LoggedRun {
  /** The number of the calendar period in which it began. */
  readonly period: number;
  /** How often the job began before. */
  readonly earlierStarts: number;
  /** The longest time between two of its starts. */
  readonly longestGap: Nanos;
  /** The last few times between two starts. */
  readonly gaps: readonly Nanos[];
}

const REPEATS_KEPT = 100;
const GAPS_KEPT = 5;
/**
 * Starts that are less than this share of a period apart may be the same scheduled run, even if a
 * new period begins between them.
 */
const NEAR_SHARE_OF_PERIOD = 0.25;
/**
 * Starts that are closer may be duplicates of one scheduled run, and say nothing about the
 * schedule.
 */
const BURST_GAP: Nanos = millisToNanos(4_000);

export class RepeatFinder {
  readonly #calendar: Calendar;
  /** Starts in different periods that are at most this far apart are too close to call. */
  readonly #nearGap: Nanos;
  readonly period: Period;
  readonly #latestRunByJob = new Map<string, LatestRun>();
  /** The shortest time between two starts by the same worker, apart from bursts. */
  #shortestOwnGap = Number.POSITIVE_INFINITY;
  /** The first repeats. `count` counts the later ones too. */
  readonly repeats: Repeat[] = [];
  count = 0;
  /**
   * The first two starts that lie in different periods, but are so close that they may be the same
   * scheduled run.
   */
  tooCloseToCall: Repeat | undefined;
  /**
   * The first two starts that are in one period by the time zone of one of their logs, and not by
   * that of the other.
   */
  zoneDependent: Repeat | undefined;

  /**
   * The two starts of one job that came nearest to a repeat while being clearly in different
   * periods. A pass shows them to the user.
   */
  closest: Repeat | undefined;
  #closestGap = Number.POSITIVE_INFINITY;

  /**
   * The job with the least time between two starts, whatever their periods, and a few of its gaps.
   * A period is proposed from them. Undefined if no job began twice.
   */
  tightest: { readonly key: string; readonly gaps: readonly Nanos[] } | undefined;
  #tightestGap = Number.POSITIVE_INFINITY;

  constructor(period: Period, calendar: Calendar, clockError: Nanos) {
    this.period = period;
    this.#calendar = calendar;
    this.#nearGap = Math.max(clockError, NEAR_SHARE_OF_PERIOD * millisToNanos(period.length));
  }

  /**
   * An upper bound for the interval of the most frequent job. Undefined if no job began often
   * enough to show one.
   */
  get interval(): Nanos | undefined {
    const fewestGaps = 3;
    const longest = this.longestGapOfMostFrequent(fewestGaps);
    return longest === undefined ? undefined : Math.min(longest, this.#shortestOwnGap);
  }

  /**
   * The longest gap of a job is an upper bound for its interval, so this returns the smallest such
   * bound. Only jobs with at least `fewestGaps` gaps count. Undefined if there is none.
   */
  longestGapOfMostFrequent(fewestGaps: number): Nanos | undefined {
    let longest = Number.POSITIVE_INFINITY;
    for (const { earlierStarts, longestGap } of this.#latestRunByJob.values()) {
      if (earlierStarts >= fewestGaps) longest = Math.min(longest, longestGap);
    }
    return longest === Number.POSITIVE_INFINITY ? undefined : longest;
  }

  /** The number of the calendar period in which this line lies, in the time zone of its log. */
  #periodOf(line: LogLine): number {
    return periodOf(this.#calendar.wallClock(line), this.period);
  }

  /** An `enter` is the start of a run of the job `key`. */
  see(type: LogEventType, who: string, key: string, enter: LogLine): void {
    // After a failure, the next start is a retry and not a repeat.
    if (type === 'failed') this.#latestRunByJob.delete(key);
    if (type !== 'enter') return;
    const previous = this.#latestRunByJob.get(key);
    // The same line stands in two logs, such as one of a worker and one of all.
    if (
      previous &&
      previous.who === who &&
      previous.enter.log !== enter.log &&
      previous.enter.at === enter.at
    ) {
      return;
    }
    const period = this.#periodOf(enter);
    if (!previous) {
      this.#latestRunByJob.set(key, {
        who,
        enter,
        period,
        earlierStarts: 0,
        longestGap: 0,
        gaps: [],
      });
      return;
    }
    // Each worker begins its work by its own clock, so the gap needs no allowance for clock error.
    const gap = enter.at - previous.enter.at;
    const run: LatestRun = {
      who,
      enter,
      period,
      earlierStarts: previous.earlierStarts + 1,
      longestGap: Math.max(previous.longestGap, gap),
      gaps: [...previous.gaps.slice(1 - GAPS_KEPT), gap],
    };
    this.#latestRunByJob.set(key, run);
    this.#noteGap(key, previous, run, gap);
    this.#comparePeriods(key, previous, run, gap);
  }

  #noteGap(key: string, previous: LatestRun, run: LatestRun, gap: Nanos): void {
    if (previous.who === run.who && gap > BURST_GAP) {
      this.#shortestOwnGap = Math.min(this.#shortestOwnGap, gap);
    }
    // The list of the tightest job keeps growing until it has `GAPS_KEPT` gaps.
    const extendsTightest = key === this.tightest?.key && run.earlierStarts <= GAPS_KEPT;
    if (gap < this.#tightestGap || extendsTightest) {
      this.tightest = { key, gaps: run.gaps };
    }
    this.#tightestGap = Math.min(this.#tightestGap, gap);
  }

  /** The two logs may have different time zones, so the periods are compared in each of them. */
  #comparePeriods(key: string, previous: LatestRun, run: LatestRun, gap: Nanos): void {
    const isSameByEarlierZone =
      previous.period === this.#periodOf({ ...run.enter, log: previous.enter.log });
    const isSameByLaterZone =
      run.period === this.#periodOf({ ...previous.enter, log: run.enter.log });
    if (isSameByEarlierZone !== isSameByLaterZone) {
      this.zoneDependent ??= { key, runs: [previous, run] };
    } else if (isSameByEarlierZone) {
      this.count += 1;
      if (this.repeats.length < REPEATS_KEPT) this.repeats.push({ key, runs: [previous, run] });
    } else if (gap <= this.#nearGap) {
      this.tooCloseToCall ??= { key, runs: [previous, run] };
    } else if (gap < this.#closestGap) {
      this.#closestGap = gap;
      this.closest = { key, runs: [previous, run] };
    }
  }
}
