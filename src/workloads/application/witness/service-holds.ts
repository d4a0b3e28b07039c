/**
 * The open holds of a service's copies. A witness opens and closes them, and each gets its `enter`
 * and `exit` in the history.
 */

import type { WorkLog } from '../../../history/work-log.ts';
import type { Safeguards } from '../../../model/delivery.ts';
import type { Exit } from '../../../model/event.ts';
import { processOf } from '../../../model/life.ts';
import { type Nanos, nanos } from '../../../model/time.ts';

/** A hang-up or a death is seen this much later at most, perhaps after a rival has entered. */
export const LATE_END: Nanos = nanos(250);

export interface ServiceHold {
  readonly copy: string;
  readonly key: string;
  /** Tells holds of one key in one copy apart: the thread that a log names. */
  readonly owner: string | undefined;
  readonly since: Nanos;
  /**
   * The lowest number that no other open hold of its copy had. The history calls the holder `c1/2`.
   */
  readonly lane: number;
}

const nameOf = ({ copy, lane }: ServiceHold): string => `${copy}/${lane}`;

export class ServiceHolds {
  readonly #workLog: Pick<WorkLog, 'record' | 'note'>;
  /** By copy, the latest last. */
  readonly #open = new Map<string, Set<ServiceHold>>();
  /** Each time that a hold met a rival, until that is confirmed. */
  readonly #meetings = new Set<{ readonly hold: ServiceHold; readonly at: Nanos }>();

  constructor(workLog: Pick<WorkLog, 'record' | 'note'>) {
    this.#workLog = workLog;
  }

  of(copy: string): ServiceHold[] {
    return [...(this.#open.get(copy) ?? [])];
  }

  get all(): ServiceHold[] {
    return [...this.#open.values()].flatMap((holds) => [...holds]);
  }

  /** The open hold of this writer. */
  named(writer: string): ServiceHold | undefined {
    return this.of(processOf(writer)).find((hold) => nameOf(hold) === writer);
  }

  enter(
    copy: string,
    key: string,
    owner: string | undefined,
    at: Nanos,
    safeguards: Safeguards = {},
  ): ServiceHold {
    const holds = this.#open.get(copy) ?? new Set();
    this.#open.set(copy, holds);
    const lanes = new Set([...holds].map(({ lane }) => lane));
    let lane = 1;
    while (lanes.has(lane)) lane += 1;
    const hold = { copy, key, owner, since: at, lane };
    const rivals = this.all.filter((other) => other.key === key);
    holds.add(hold);
    for (const one of rivals.length > 0 ? [...rivals, hold] : []) {
      this.#meetings.add({ hold: one, at });
    }
    this.#workLog.record({ who: nameOf(hold), type: 'enter', key, ...safeguards }, { at });
    return hold;
  }

  /** Records that the holder was still inside at this time. */
  confirm(hold: ServiceHold, at: Nanos): void {
    if (this.#isOpen(hold)) this.#workLog.note({ who: nameOf(hold), key: hold.key }, 'inside', at);
  }

  /**
   * For a witness that would have seen each end by now: confirms the holds that have outlasted the
   * entry of a rival.
   */
  confirmOverlaps(now: Nanos): void {
    for (const meeting of this.#meetings) {
      if (now - meeting.at >= LATE_END && this.#meetings.delete(meeting)) {
        this.confirm(meeting.hold, now);
      }
    }
  }

  exit(hold: ServiceHold, at: Nanos, rejected?: Exit['rejected']): void {
    this.#close(hold, { at, rejected });
  }

  /** The hold has ended at an unknown time, so it proves no overlap since it was last confirmed. */
  abandon(hold: ServiceHold): void {
    this.#close(hold, { left: true });
  }

  #isOpen(hold: ServiceHold): boolean {
    return this.#open.get(hold.copy)?.has(hold) === true;
  }

  #close(hold: ServiceHold, details: Parameters<WorkLog['record']>[1]): void {
    for (const meeting of this.#meetings) {
      if (meeting.hold === hold) this.#meetings.delete(meeting);
    }
    if (this.#open.get(hold.copy)?.delete(hold)) {
      this.#workLog.record({ who: nameOf(hold), type: 'exit', key: hold.key }, details);
    }
  }

  /** The work log writes the `death` lines. */
  died(copy: string): void {
    this.#open.delete(copy);
  }
}
