/**
 * Tells a standstill from an application that has finished its work. Silence alone proves nothing,
 * since an empty queue is silent too. So a standstill needs a sign that work is left:
 *
 * - `locked`: the instances keep asking for a lock that stays taken.
 * - `failing`: their command keeps ending with an error.
 * - `unstarted`: no work has ever been done on these fresh servers.
 *
 * Only a run without any fault so far can show a standstill.
 */

import type { RunState } from '../../../history/run-state.ts';
import { namesKey } from '../../../model/conversation.ts';
import type { EventOf, HistoryEvent } from '../../../model/event.ts';
import { exactKeysOf, hasPhases } from '../../../model/found-lock.ts';
import { lockNameOf } from '../../../model/postgres-lock.ts';
import { matchesPattern } from '../../../model/service.ts';
import type { Standstill } from '../../../model/stored/conductor-lines.ts';
import type { FoundLock } from '../../../model/stored/found-lock.ts';
import type { Nanos } from '../../../model/time.ts';

export interface KnownWork {
  readonly instances: readonly string[];
  /** The work is done only once on the same servers, as a migration is. */
  readonly worksOnce: boolean;
  /**
   * False for the user's own running servers, which may remember work that an earlier run has done.
   */
  readonly hasNewServers: boolean;
  readonly foundLock: FoundLock | undefined;
}

export class WorkProgress {
  readonly #run: RunState;
  readonly #work: KnownWork;
  /** Each time that an instance's command has ended, and was started again. */
  readonly #reruns: EventOf<'rerun'>[] = [];
  #firstQueryAt: Nanos | undefined;
  #isDisturbed = false;

  constructor(run: RunState, work: KnownWork) {
    this.#run = run;
    this.#work = work;
  }

  /** Must be called with every event of the history. */
  see(event: HistoryEvent): void {
    if (event.type === 'rerun') this.#reruns.push(event);
    if (event.type === 'request') this.#firstQueryAt ??= event.at;
    // In a story whose work outlasts the lease, detaining a holder can cost it its lock, as a fault
    // can.
    const isKeptTooLong = event.type === 'kept' && this.#run.begin.longWork;
    if (event.type === 'fault' || event.type === 'death' || isKeptTooLong) this.#isDisturbed = true;
  }

  /**
   * Undefined unless work is left, and nobody does it. The caller decides whether that has lasted
   * long enough.
   */
  standstillAt(now: Nanos): Standstill | undefined {
    if (this.#isDisturbed || this.#firstQueryAt === undefined) return undefined;
    // The silence began when the last holder left, or with the first query if nobody has worked.
    const from = this.#run.turns.held.reduce(
      (latest, { to }) => Math.max(latest, to),
      this.#firstQueryAt,
    );
    // Only the second half of the silence counts, since the first may still show the end of the
    // last work.
    const sign = from < now && this.#signOfWork((from + now) / 2, now);
    return sign ? { type: 'standstill', from, sign } : undefined;
  }

  #signOfWork(from: Nanos, to: Nanos): Standstill['sign'] | undefined {
    const { worksOnce, hasNewServers } = this.#work;
    const isUnstarted = hasNewServers && this.#run.turns.held.length === 0;
    // Work that is due only once has been done, in this run or an earlier one, so silence is
    // normal.
    if (worksOnce && !isUnstarted) return undefined;
    if (this.#isLockedOut(from, to)) return 'locked';
    const ends = this.#reruns.filter(({ at }) => at >= from);
    // A command that ends with success has found nothing to do.
    if (ends.some(({ code }) => code === 0)) return undefined;
    if (ends.length > 1) return 'failing';
    return isUnstarted ? 'unstarted' : undefined;
  }

  /** Whether the lock was taken for this whole time, while an instance asked for it. */
  #isLockedOut(from: Nanos, to: Nanos): boolean {
    const { foundLock, instances } = this.#work;
    // Some locks stay taken by design, such as a leader's. So this applies only to a lock that is
    // normally released after each piece of work (`hasPhases`).
    if (!foundLock || !hasPhases(foundLock)) return false;
    const { entries, traffic } = this.#run;
    const isLock = (key: string): boolean =>
      exactKeysOf(foundLock).includes(key) || matchesPattern(foundLock.pattern ?? '', key);
    const attempts = instances
      .flatMap((instance) => traffic.lockQueriesOf(instance, from, to))
      .filter(({ shape }) => foundLock.acquires.includes(shape));
    // A statement to PostgreSQL names no key, so any attempt counts there.
    const isOnPostgres = (key: string): boolean => lockNameOf(key) !== undefined;
    const isWanted = (key: string): boolean =>
      attempts.some((query) => isOnPostgres(key) || namesKey(query, key));
    return entries.all.some(
      (entry) => entry.from < from && entry.to >= to && isLock(entry.key) && isWanted(entry.key),
    );
  }
}
