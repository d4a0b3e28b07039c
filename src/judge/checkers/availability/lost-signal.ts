/**
 * Measures how long a holder that had lost its lock went on before it was told. A threshold may
 * limit that time.
 */

import { type Hold, possibleLeaseEnd } from '../../../history/holds.ts';
import { earlyLossOf } from '../../../history/loss.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import { hasOneHolder } from '../../../model/contract.ts';
import { duration, plural } from '../../../model/phrases.ts';
import { type Millis, millis, type Nanos } from '../../../model/time.ts';
import type { Checker, Handlers } from '../checker.ts';
import { FirstFindings } from '../first-findings.ts';

/**
 * A lock is lost when its lease ends during the hold, or when another contender is granted the
 * lock. The holder is told by a refused extension, or by a signal of the lock.
 */
export class LostSignal implements Checker {
  readonly name = 'lost-signal';
  /** When an extension of an open hold was refused. A later success deletes the entry. */
  readonly #toldAt = new Map<Hold, Nanos>();
  readonly #run: RunState;
  readonly #findings = new FirstFindings();
  #told = 0;
  #never = 0;
  /** False alarms: holders that were told of a loss although they still had the lock. */
  #early = 0;
  #longest: Millis | undefined;

  constructor(run: RunState) {
    this.#run = run;
  }

  readonly on: Handlers = {
    closed: (hold) => this.#closed(hold),
    'fail extend': (event) => {
      const hold = this.#run.holds.latestGrantOf(event)?.hold;
      if (hold && !this.#toldAt.has(hold)) this.#toldAt.set(hold, event.at);
    },
    // A successful extension revokes an earlier signal, unless the lock had already been granted to
    // another contender.
    'ok extend': (event) => {
      const hold = this.#toldAt.size > 0 ? this.#run.holds.latestGrantOf(event)?.hold : undefined;
      if (hold && (this.#toldAt.get(hold) ?? 0) < this.#takenAt(hold)) this.#toldAt.delete(hold);
    },
  };

  /**
   * When another contender was granted the lock during this hold. If the key has several holders,
   * that takes nothing from the first.
   */
  #takenAt({ grant, key, enterLine }: Hold): Nanos {
    const { holds, contract } = this.#run;
    if (!grant || !hasOneHolder(contract)) return NEVER;
    const since = holds.grants.slice(
      holds.grants.findLastIndex(({ okLine }) => okLine < enterLine) + 1,
    );
    return (
      since.find((other) => other.key === key && other.invokeLine > grant.okLine)?.okAt ?? NEVER
    );
  }

  #closed(hold: Hold): void {
    const toldAt = this.#toldAt.get(hold) ?? (hold.lossReported ? hold.endAt : undefined);
    this.#toldAt.delete(hold);
    if (!hold.grant) return;
    const until = hold.lossReported ? hold.endAt : hold.certainAt;
    const lostAt = Math.min(
      possibleLeaseEnd(hold.grant, until),
      this.#takenAt(hold),
      earlyLossOf(hold, this.#run)?.at ?? NEVER,
    );
    if (hold.lossReported && lostAt >= until) this.#toldEarly(hold, lostAt);
    if (lostAt >= until) return;
    if (toldAt === undefined) {
      this.#neverTold(hold, lostAt);
    } else {
      this.#told += 1;
      this.#longest = Math.max(this.#longest ?? 0, millis(Math.max(0, toldAt - lostAt)));
    }
  }

  #toldEarly({ contender, key, enterLine, endLine, endAt }: Hold, leaseEnd: Nanos): void {
    this.#early += 1;
    const left = Number.isFinite(leaseEnd)
      ? `${duration(millis(leaseEnd - endAt))} before its lease ended`
      : 'though nobody else had it';
    this.#findings.add({
      check: this.name,
      text: `${contender} was told that it had lost ${key} ${left}.`,
      key,
      contenders: [contender],
      from: endAt,
      to: endAt,
      lines: [enterLine, endLine],
      counts: false,
    });
  }

  #neverTold({ contender, key, enterLine, certainLine, certainAt }: Hold, lostAt: Nanos): void {
    this.#never += 1;
    this.#findings.add({
      check: this.name,
      text: `${contender} had lost ${key} and was inside for another ${duration(millis(certainAt - lostAt))} without being told.`,
      key,
      contenders: [contender],
      from: lostAt,
      to: certainAt,
      lines: [enterLine, certainLine],
      counts: false,
    });
  }

  #signalsInWords(): string {
    const notifiedWithin =
      this.#longest === undefined ? [] : [`told within ${duration(this.#longest)}`];
    if (this.#never === 1 && this.#told === 0 && this.#early === 0) {
      return 'no lost signal before its exit';
    }
    const never = this.#never === 0 ? [] : [`${this.#never} without a lost signal`];
    const early = this.#early === 0 ? [] : [`${this.#early} notified too early`];
    return [...never, ...notifiedWithin, ...early].join(', ') || 'no loss to report';
  }

  conclude() {
    const lost = this.#told + this.#never;
    return {
      name: this.name,
      verdict: 'info',
      measured: {
        what: `${plural(lost, 'holder')} lost the lock`,
        value: this.#signalsInWords(),
      },
      values: {
        lost,
        told: this.#told,
        never: this.#never,
        early: this.#early,
        longestMillis: this.#longest === undefined ? null : Math.round(this.#longest),
      },
      findings: this.#findings.all,
    } as const;
  }
}
