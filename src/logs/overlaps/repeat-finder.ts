/** Finds work that was done twice in one period of the calendar, whether or not it overlapped. */

import { type Period, periodOf } from '../../model/period.ts';
import { type Nanos, nanos } from '../../model/time.ts';
import type { LogEventType } from '../events/event-columns.ts';
import type { Calendar } from '../time/calendar.ts';
import type { LogLine } from '../time/chronology.ts';

export interface LoggedTurn {
  readonly who: string;
  readonly enter: LogLine;
}

export interface Repeat {
  readonly key: string;
  readonly turns: readonly [LoggedTurn, LoggedTurn];
}

interface LatestTurn extends LoggedTurn {
  readonly period: number;
  /** How often the work began before, and the longest time between two starts. */
  readonly earlier: number;
  readonly longestGap: Nanos;
  /** The last few times between two starts. */
  readonly gaps: readonly Nanos[];
}

const REPEATS_KEPT = 100;
const GAPS_KEPT = 5;
/**
 * Starts that are less than this share of a period apart may be one turn, whatever boundary lies
 * between them.
 */
const NEAR = 0.25;
/** Starts that are closer may be copies of one turn. */
const BURST: Nanos = 4e9;

export class RepeatFinder {
  readonly #calendar: Calendar;
  readonly #near: Nanos;
  readonly period: Period;
  readonly #latest = new Map<string, LatestTurn>();
  #shortestOwnGap = Number.POSITIVE_INFINITY;
  readonly repeats: Repeat[] = [];
  count = 0;
  /** The first two on either side of a boundary that are too close to be two turns for certain. */
  close: Repeat | undefined;
  /**
   * The first two that are in one period by the time zone of one of their logs, and not by that of
   * the other.
   */
  zoneDependent: Repeat | undefined;

  /** The two starts of one job with the least time between them, in different periods. */
  closest: Repeat | undefined;
  #closestGap = Number.POSITIVE_INFINITY;

  /** The job with the least time between two starts, and its gaps up to then or soon after. */
  tightest: { readonly key: string; readonly gaps: readonly Nanos[] } | undefined;
  #tightestGap = Number.POSITIVE_INFINITY;

  constructor(period: Period, calendar: Calendar, clockError: Nanos) {
    this.period = period;
    this.#calendar = calendar;
    this.#near = Math.max(clockError, NEAR * nanos(period.length));
  }

  /**
   * An upper bound for the interval of the most frequent job. Undefined if no job began often
   * enough to show one.
   */
  get interval(): Nanos | undefined {
    const longest = this.longestGap(3);
    return longest === undefined ? undefined : Math.min(longest, this.#shortestOwnGap);
  }

  /** The longest pause of the most frequent job, among the jobs with at least so many pauses. */
  longestGap(gaps: number): Nanos | undefined {
    let longest = Number.POSITIVE_INFINITY;
    for (const { earlier, longestGap } of this.#latest.values()) {
      if (earlier >= gaps) longest = Math.min(longest, longestGap);
    }
    return longest === Number.POSITIVE_INFINITY ? undefined : longest;
  }

  #periodOf(line: LogLine): number {
    return periodOf(this.#calendar.wallClock(line), this.period);
  }

  see(type: LogEventType, who: string, key: string, enter: LogLine): void {
    // The next start is a retry.
    if (type === 'failed') this.#latest.delete(key);
    if (type !== 'enter') return;
    const before = this.#latest.get(key);
    // The same line stands in two logs, such as one of a worker and one of all.
    if (
      before &&
      before.who === who &&
      before.enter.log !== enter.log &&
      before.enter.at === enter.at
    ) {
      return;
    }
    // Each worker begins its work by its own clock.
    const gap = before ? enter.at - before.enter.at : 0;
    const [earlier, longestGap] = before
      ? [before.earlier + 1, Math.max(before.longestGap, gap)]
      : [0, 0];
    const gaps = before ? [...before.gaps.slice(1 - GAPS_KEPT), gap] : [];
    const turn = { who, enter, period: this.#periodOf(enter), earlier, longestGap, gaps };
    if (before?.who === who && gap > BURST) {
      this.#shortestOwnGap = Math.min(this.#shortestOwnGap, gap);
    }
    this.#latest.set(key, turn);
    if (!before) return;
    if (gap < this.#tightestGap || (key === this.tightest?.key && earlier <= GAPS_KEPT)) {
      this.tightest = { key, gaps };
    }
    this.#tightestGap = Math.min(this.#tightestGap, gap);
    const byEarlierZone = before.period === this.#periodOf({ ...enter, log: before.enter.log });
    const byLaterZone = turn.period === this.#periodOf({ ...before.enter, log: enter.log });
    if (byEarlierZone !== byLaterZone) {
      this.zoneDependent ??= { key, turns: [before, turn] };
    } else if (byEarlierZone) {
      this.count += 1;
      if (this.repeats.length < REPEATS_KEPT) this.repeats.push({ key, turns: [before, turn] });
    } else if (gap <= this.#near) {
      this.close ??= { key, turns: [before, turn] };
    } else if (gap < this.#closestGap) {
      [this.#closestGap, this.closest] = [gap, { key, turns: [before, turn] }];
    }
  }
}
