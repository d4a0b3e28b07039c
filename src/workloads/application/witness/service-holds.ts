/**
 * Keeps track of an application's open holds, and writes an `enter` and an `exit` into the history
 * for each.
 *
 * The end of a hold may be seen late, so two open holds of one key do not prove an overlap yet.
 * They do once a hold is "confirmed": known to have still been open at a later time.
 */

import type { WorkLog } from '../../../history/work-log.ts';
import { processOf } from '../../../model/incarnation.ts';
import type { Exit, Safeguards } from '../../../model/stored/contender-lines.ts';
import { millisToNanos, type Nanos } from '../../../model/time.ts';

/**
 * The end of a hold by a hang-up or a death is seen at most this late, perhaps after another
 * instance has entered.
 */
export const LATE_END: Nanos = millisToNanos(250);

export interface ServiceHold {
  readonly instance: string;
  readonly key: string;
  /** Tells holds of one key in one instance apart: the thread that a log names. */
  readonly owner: string | undefined;
  readonly since: Nanos;
  /**
   * The lowest number that no other open hold of its instance had. With lane 2 of c1, the history
   * calls the holder `c1/2`.
   */
  readonly lane: number;
}

const nameOf = ({ instance, lane }: ServiceHold): string => `${instance}/${lane}`;

export class ServiceHolds {
  readonly #workLog: Pick<WorkLog, 'record' | 'note'>;
  /** The open holds of each instance, the latest last. */
  readonly #open = new Map<string, Set<ServiceHold>>();
  /**
   * The holds that seem to overlap another hold of their key, and have yet to be confirmed. `at` is
   * when the later of the two holds began.
   */
  readonly #possibleOverlaps = new Set<{ readonly hold: ServiceHold; readonly at: Nanos }>();

  constructor(workLog: Pick<WorkLog, 'record' | 'note'>) {
    this.#workLog = workLog;
  }

  of(instance: string): ServiceHold[] {
    return [...(this.#open.get(instance) ?? [])];
  }

  get all(): ServiceHold[] {
    return [...this.#open.values()].flatMap((holds) => [...holds]);
  }

  /** The open hold with this name, such as `c1/2`. */
  named(writer: string): ServiceHold | undefined {
    const instance = processOf(writer);
    return this.of(instance).find((hold) => nameOf(hold) === writer);
  }

  enter(
    instance: string,
    key: string,
    owner: string | undefined,
    at: Nanos,
    safeguards: Safeguards = {},
  ): ServiceHold {
    const holds = this.#open.getOrInsert(instance, new Set());
    const lanes = new Set([...holds].map(({ lane }) => lane));
    let lane = 1;
    while (lanes.has(lane)) lane += 1;
    const hold = { instance, key, owner, since: at, lane };
    const rivals = this.all.filter((other) => other.key === key);
    holds.add(hold);
    if (rivals.length > 0) {
      for (const overlapping of [...rivals, hold]) {
        this.#possibleOverlaps.add({ hold: overlapping, at });
      }
    }
    this.#workLog.record({ who: nameOf(hold), type: 'enter', key, ...safeguards }, { at });
    return hold;
  }

  /** Records that the holder was still inside at this time. */
  confirm(hold: ServiceHold, at: Nanos): void {
    if (this.#isOpen(hold)) this.#workLog.note({ who: nameOf(hold), key: hold.key }, 'inside', at);
  }

  /**
   * Confirms each hold that is still open `LATE_END` after a possible overlap began. Only a witness
   * that sees the end of every hold may call this, since an open hold then means a busy holder.
   */
  confirmOverlaps(now: Nanos): void {
    for (const overlap of this.#possibleOverlaps) {
      if (now - overlap.at >= LATE_END && this.#possibleOverlaps.delete(overlap)) {
        this.confirm(overlap.hold, now);
      }
    }
  }

  /** `rejected` says why the work had no effect, for example because of a stale fencing token. */
  exit(hold: ServiceHold, at: Nanos, rejected?: Exit['rejected']): void {
    this.#close(hold, { at, rejected });
  }

  /** The work has taken effect, and its caller will never be told so. */
  exitUnanswered(hold: ServiceHold, at: Nanos): void {
    this.#close(hold, { at, unanswered: true });
  }

  /** The hold has ended at an unknown time, so it proves no overlap since it was last confirmed. */
  abandon(hold: ServiceHold): void {
    // `left` tells the judge that the time of this `exit` line is not the time of the end.
    this.#close(hold, { left: true });
  }

  #isOpen(hold: ServiceHold): boolean {
    return this.#open.get(hold.instance)?.has(hold) === true;
  }

  #close(hold: ServiceHold, details: Parameters<WorkLog['record']>[1]): void {
    for (const overlap of this.#possibleOverlaps) {
      if (overlap.hold === hold) this.#possibleOverlaps.delete(overlap);
    }
    if (this.#open.get(hold.instance)?.delete(hold)) {
      this.#workLog.record({ who: nameOf(hold), type: 'exit', key: hold.key }, details);
    }
  }

  /** Forgets the holds of a dead instance. The work log writes their `death` lines itself. */
  died(instance: string): void {
    this.#open.delete(instance);
  }
}
