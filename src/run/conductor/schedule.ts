/**
 * Collects the content of `schedule.json` in a run's folder: when each step of the scenario was
 * triggered, and when its fault was injected, proved and healed. While `run.json` has the plan,
 * this shows how it went.
 */

import type { HistoryEvent } from '../../model/event.ts';
import { type Millis, nanosToMillis } from '../../model/time.ts';

interface ScheduleEntry {
  readonly step: string;
  /** The fault in words: `kill redis-6`. */
  what?: string;
  targets?: readonly string[];
  /** Milliseconds since the run's origin, by phase: triggered, inject, proved, heal, healed, … */
  readonly at: Record<string, Millis>;
}

export class Schedule {
  readonly #entries = new Map<string, ScheduleEntry>();

  observe(event: HistoryEvent): void {
    if (event.type !== 'fault' && event.type !== 'milestone') return;
    const entry = this.#entries.getOrInsert(event.step, { step: event.step, at: {} });
    entry.at[event.type === 'fault' ? event.phase : event.what] = Math.round(
      nanosToMillis(event.at),
    );
    if (event.type !== 'fault' || event.phase !== 'inject') return;
    entry.what = event.detail;
    entry.targets = event.targets;
  }

  get entries(): readonly ScheduleEntry[] {
    return [...this.#entries.values()];
  }
}
