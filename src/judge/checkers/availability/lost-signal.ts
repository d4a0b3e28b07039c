/** Measures how long a holder that had lost its lock went on before it was told. A threshold may limit that time. */

import { type Hold, type Holds, possibleLeaseEnd } from '../../../history/holds.ts';
import { earlyLossOf } from '../../../history/loss.ts';
import type { RunState } from '../../../history/run-state.ts';
import { hasOneHolder } from '../../../model/contract.ts';
import type { EventOf } from '../../../model/event.ts';
import { holderIncarnation, incarnationOf } from '../../../model/life.ts';
import { duration, plural } from '../../../model/phrases.ts';
import { type Millis, millis, type Nanos } from '../../../model/time.ts';
import type { Checker, Handlers } from '../checker.ts';
import { FirstFindings } from '../first-findings.ts';

/**
 * A lock is lost when its lease ends during the hold, or when another contender is granted the lock. The holder is told by a refused extension, or by a
 * signal of the lock.
 */
export class LostSignal implements Checker {
  readonly name = 'lost-signal';
  /** When the lock of an open hold was granted to another contender. */
  readonly #takenAt = new Map<Hold, Nanos>();
  /** When an extension of an open hold was refused. A later success deletes the entry. */
  readonly #toldAt = new Map<Hold, Nanos>();
  readonly #run: RunState;
  readonly #findings = new FirstFindings();
  #told = 0;
  #never = 0;
  /** False alarms: holders that were told of a loss although they still had the lock. */
  #early = 0;
  #longest: Millis | undefined;

  /** Otherwise a second grant takes nothing from the first. */
  readonly #hasOneHolder: boolean;

  constructor(run: RunState) {
    this.#hasOneHolder = hasOneHolder(run.contract);
    this.#run = run;
  }

  readonly on: Handlers = {
    closed: (hold) => this.#closed(hold),
    granted: (grant) => {
      if (!this.#hasOneHolder) return;
      for (const hold of this.#run.holds.open(grant.key)) {
        const takenAfter = hold.grant !== undefined && grant.invokeLine > hold.grant.okLine;
        if (takenAfter && !this.#takenAt.has(hold)) this.#takenAt.set(hold, grant.okAt);
      }
    },
    'fail extend': (event) => {
      const hold = holdOf(event, this.#run.holds);
      if (hold && !this.#toldAt.has(hold)) this.#toldAt.set(hold, event.at);
    },
    // A successful extension revokes an earlier signal, unless the lock had already been granted to another contender.
    'ok extend': (event) => {
      const hold = this.#toldAt.size > 0 ? holdOf(event, this.#run.holds) : undefined;
      if (hold && (this.#toldAt.get(hold) ?? 0) < (this.#takenAt.get(hold) ?? Number.POSITIVE_INFINITY)) this.#toldAt.delete(hold);
    },
  };

  #closed(hold: Hold): void {
    const takenAt = this.#takenAt.get(hold);
    const toldAt = this.#toldAt.get(hold) ?? (hold.lossReported ? hold.endAt : undefined);
    this.#takenAt.delete(hold);
    this.#toldAt.delete(hold);
    if (!hold.grant) return;
    const until = hold.lossReported ? hold.endAt : hold.certainAt;
    const lostAt = Math.min(
      possibleLeaseEnd(hold.grant, until),
      ...[takenAt, earlyLossOf(hold, this.#run)?.at].filter((at) => at !== undefined),
    );
    if (hold.lossReported && lostAt >= until) this.#toldEarly(hold, lostAt);
    if (lostAt >= until) return;
    if (toldAt === undefined) this.#neverTold(hold, lostAt);
    else {
      this.#told += 1;
      this.#longest = Math.max(this.#longest ?? 0, millis(Math.max(0, toldAt - lostAt)));
    }
  }

  #toldEarly({ contender, key, enterLine, endLine, endAt }: Hold, leaseEnd: Nanos): void {
    this.#early += 1;
    const left = Number.isFinite(leaseEnd) ? `${duration(millis(leaseEnd - endAt))} before its lease ended` : 'though nobody else had it';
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
    const notifiedWithin = this.#longest === undefined ? [] : [`told within ${duration(this.#longest)}`];
    if (this.#never === 1 && this.#told === 0 && this.#early === 0) return 'no lost signal before its exit';
    const never = this.#never === 0 ? [] : [`${this.#never} without a lost signal`];
    const early = this.#early === 0 ? [] : [`${this.#early} told so too early`];
    return [...never, ...notifiedWithin, ...early].join(', ') || 'nothing to tell';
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

const holdOf = (event: EventOf<'ok' | 'fail'>, holds: Holds): Hold | undefined =>
  holds.open(event.key).find((hold) => holderIncarnation(hold) === incarnationOf(event));
