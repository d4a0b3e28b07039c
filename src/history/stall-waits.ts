/**
 * Records how long the test waited for a lock that did not come. In a run with `overtime`, it waits
 * well past each deadline before it gives up (run/nemesis/overtime.ts). A stall that ends before
 * that was only slow, so a rule asks this record before it reports that a lock never recovers.
 */

import type { HistoryEvent } from '../model/event.ts';
import { processOf } from '../model/incarnation.ts';
import type { RunSubject } from '../model/run-subject.ts';
import type { Nanos } from '../model/time.ts';
import { isGrant } from './is-grant.ts';
import type { RunDescription } from './run-description.ts';
import type { TimeSpan } from './time-span.ts';

export class StallWaits {
  readonly #subject: RunSubject;
  readonly #hasOvertime: boolean;
  readonly gaveUpAt: Nanos[] = [];
  /** The test is waiting past a deadline. The next milestone says how that ended. */
  #isOverdue = false;
  /** By process: when it got the lock. Only kept in a run with overtime. */
  readonly #grantedAt = new Map<string, Nanos[]>();

  constructor({ begin, subject }: RunDescription) {
    this.#subject = subject;
    this.#hasOvertime = begin.overtime !== undefined;
  }

  /** Must be called with every event of the history. */
  see(event: HistoryEvent): void {
    if (!this.#hasOvertime) return;
    if (event.type === 'overtime') {
      this.#isOverdue = true;
    } else if (event.type === 'milestone') {
      // A missed deadline counts as giving up if the test had waited past it. After one such wait
      // in vain, the test gives no more overtime, so every later missed deadline counts too.
      const isFinal = this.#isOverdue || this.gaveUpAt.length > 0;
      if (isFinal && ['missed', 'stuck'].includes(event.what)) this.gaveUpAt.push(event.at);
      this.#isOverdue = false;
    } else if (isGrant(event, this.#subject)) {
      const process = processOf(event.writer);
      this.#grantedAt.getOrInsert(process, []).push(event.at);
    }
  }

  /** Whether the test gave up waiting for the lock at some time in this span. */
  gaveUpDuring({ from, to }: TimeSpan): boolean {
    return this.gaveUpAt.some((at) => from <= at && at <= to);
  }

  /** Whether the test gave up on the lock before this waiter, kept out since `from`, got it. */
  gaveUpOn(waiter: string, from: Nanos): boolean {
    const gaveUpAt = this.gaveUpAt.find((at) => at > from);
    const grantedAt = this.#grantedAt.get(processOf(waiter)) ?? [];
    return gaveUpAt !== undefined && !grantedAt.some((at) => at > from && at <= gaveUpAt);
  }

  /**
   * Whether this waiter may have been merely slow. That is never so in a run without overtime,
   * whose deadlines are final.
   */
  mayBeSlow(waiter: string, from: Nanos): boolean {
    return this.#hasOvertime && !this.gaveUpOn(waiter, from);
  }
}
