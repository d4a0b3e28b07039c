/**
 * Tells an application that has stopped with work left from one that has finished. Silence alone
 * proves nothing: a drained queue is silent too.
 */
import type { RunState } from '../../../history/run-state.ts';
import { namesKey } from '../../../model/conversation.ts';
import type { EventOf, HistoryEvent, Standstill } from '../../../model/event.ts';
import { exactKeysOf, type FoundLock, hasPhases } from '../../../model/found-lock.ts';
import { lockNameOf } from '../../../model/postgres-lock.ts';
import { matchesPattern } from '../../../model/service.ts';
import type { Nanos } from '../../../model/time.ts';

export interface KnownWork {
  readonly copies: readonly string[];
  readonly worksOnce: boolean;
  /** External servers may remember work that an earlier run has done. */
  readonly hasNewServers: boolean;
  readonly foundLock: FoundLock | undefined;
}

export class WorkProgress {
  readonly #run: RunState;
  readonly #work: KnownWork;
  readonly #reruns: EventOf<'rerun'>[] = [];
  #firstRequestAt: Nanos | undefined;
  #isDisturbed = false;

  constructor(run: RunState, work: KnownWork) {
    this.#run = run;
    this.#work = work;
  }

  /** Call with every line of the history. */
  see(event: HistoryEvent): void {
    if (event.type === 'rerun') this.#reruns.push(event);
    if (event.type === 'request') this.#firstRequestAt ??= event.at;
    // A holder that the test has kept inside may have lost its lock by that.
    if (
      event.type === 'fault' ||
      event.type === 'death' ||
      (event.type === 'kept' && this.#run.begin.longWork)
    ) {
      this.#isDisturbed = true;
    }
  }

  /**
   * Undefined unless work is left, and nobody does it. The caller decides whether that has lasted
   * long enough.
   */
  standstillAt(now: Nanos): Standstill | undefined {
    if (this.#isDisturbed || this.#firstRequestAt === undefined) return undefined;
    const from = this.#run.turns.held.reduce(
      (latest, { to }) => Math.max(latest, to),
      this.#firstRequestAt,
    );
    // The first half may still show the end of the last work.
    const sign = from < now && this.#signOfWork((from + now) / 2, now);
    return sign ? { type: 'standstill', from, sign } : undefined;
  }

  #signOfWork(from: Nanos, to: Nanos): Standstill['sign'] | undefined {
    const { worksOnce, hasNewServers } = this.#work;
    const isUnstarted = hasNewServers && this.#run.turns.held.length === 0;
    if (worksOnce && !isUnstarted) return undefined;
    if (this.#isLockedOut(from, to)) return 'locked';
    const ends = this.#reruns.filter(({ at }) => at >= from);
    if (ends.some(({ code }) => code === 0)) return undefined;
    if (ends.length > 1) return 'failing';
    return isUnstarted ? 'unstarted' : undefined;
  }

  #isLockedOut(from: Nanos, to: Nanos): boolean {
    const { foundLock, copies } = this.#work;
    if (!foundLock || !hasPhases(foundLock)) return false;
    const { entries, traffic } = this.#run;
    const isLock = (key: string): boolean =>
      exactKeysOf(foundLock).includes(key) || matchesPattern(foundLock.pattern ?? '', key);
    const attempts = copies
      .flatMap((copy) => traffic.lockRequestsOf(copy, from, to))
      .filter(({ shape }) => foundLock.acquires.includes(shape));
    // A statement of PostgreSQL names no key.
    const isWanted = (key: string): boolean =>
      attempts.some((request) => lockNameOf(key) !== undefined || namesKey(request, key));
    return entries.all.some(
      (entry) => entry.from < from && entry.to >= to && isLock(entry.key) && isWanted(entry.key),
    );
  }
}
