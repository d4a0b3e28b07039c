/**
 * The check `lost-signal`: measures how long a holder that had lost its lock stayed in the critical
 * section before the lock told it so. It also counts the holders that were never told, and false
 * alarms. The check only informs, but the user can limit that time with a threshold.
 */

import { possibleLeaseEnd } from '../../../history/grant.ts';
import type { Hold } from '../../../history/hold.ts';
import { earlyLossOf } from '../../../history/loss.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import { hasOneHolder } from '../../../model/contract.ts';
import { duration, plural } from '../../../model/phrases.ts';
import { type Millis, type Nanos, nanosToMillis } from '../../../model/time.ts';
import type { Checker, Handlers } from '../checker.ts';
import { FirstFindings } from '../first-findings.ts';

/**
 * A lock is lost when its lease ends during the hold, when the servers lose its key, or when
 * another contender is granted the lock. The holder learns of the loss from a refused extension, or
 * from a signal of the lock (`lossReported`), which ends its hold.
 */
export class LostSignal implements Checker {
  readonly name = 'lost-signal';
  /** For each open hold: when an extension was refused. */
  readonly #toldAt = new Map<Hold, Nanos>();
  readonly #run: RunState;
  readonly #findings = new FirstFindings();
  #toldCount = 0;
  #neverToldCount = 0;
  /** Holders that were told of a loss although they still had the lock. */
  #falseAlarmCount = 0;
  #longestDelay: Millis | undefined;

  constructor(run: RunState) {
    this.#run = run;
  }

  readonly on: Handlers = {
    closed: (hold) => this.#closed(hold),
    'fail extend': (event) => {
      const hold = this.#run.grants.latestOf(event)?.hold;
      if (hold && !this.#toldAt.has(hold)) this.#toldAt.set(hold, event.at);
    },
    // A successful extension cancels an earlier refusal, unless another contender had been granted
    // the lock before that refusal.
    'ok extend': (event) => {
      const hold = this.#toldAt.size > 0 ? this.#run.grants.latestOf(event)?.hold : undefined;
      if (hold && (this.#toldAt.get(hold) ?? 0) < this.#takenAt(hold)) this.#toldAt.delete(hold);
    },
  };

  /**
   * When another contender was granted the lock during this hold, or `NEVER`. If the lock admits
   * several holders, another grant takes nothing from this one.
   */
  #takenAt({ grant, key, enterLine }: Hold): Nanos {
    const { grants, contract } = this.#run;
    if (!grant || !hasOneHolder(contract)) return NEVER;
    const laterGrants = grants.all.slice(
      grants.all.findLastIndex(({ okLine }) => okLine < enterLine) + 1,
    );
    return (
      laterGrants.find((other) => other.key === key && other.invokeLine > grant.okLine)?.okAt ??
      NEVER
    );
  }

  #closed(hold: Hold): void {
    const toldAt = this.#toldAt.get(hold) ?? (hold.lossReported ? hold.endAt : undefined);
    this.#toldAt.delete(hold);
    if (!hold.grant) return;
    // Without a signal, only the time in which the holder was provably inside is measured.
    const insideUntil = hold.lossReported ? hold.endAt : hold.certainAt;
    const leaseEnd = possibleLeaseEnd(hold.grant, insideUntil);
    const takenAt = this.#takenAt(hold);
    const keyVanishedAt = earlyLossOf(hold, this.#run)?.at ?? NEVER;
    const lostAt = Math.min(leaseEnd, takenAt, keyVanishedAt);
    const keptLockToTheEnd = lostAt >= insideUntil;
    if (keptLockToTheEnd) {
      if (hold.lossReported) this.#addFalseAlarm(hold, lostAt);
      return;
    }
    if (toldAt === undefined) {
      this.#addNeverTold(hold, lostAt);
    } else {
      this.#toldCount += 1;
      this.#longestDelay = Math.max(
        this.#longestDelay ?? 0,
        nanosToMillis(Math.max(0, toldAt - lostAt)),
      );
    }
  }

  #addFalseAlarm({ contender, key, enterLine, endLine, endAt }: Hold, leaseEnd: Nanos): void {
    this.#falseAlarmCount += 1;
    const left = Number.isFinite(leaseEnd)
      ? `${duration(nanosToMillis(leaseEnd - endAt))} before its lease ended`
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

  #addNeverTold({ contender, key, enterLine, certainLine, certainAt }: Hold, lostAt: Nanos): void {
    this.#neverToldCount += 1;
    this.#findings.add({
      check: this.name,
      text: `${contender} had lost ${key} and was inside for another ${duration(nanosToMillis(certainAt - lostAt))} without being told.`,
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
      this.#longestDelay === undefined ? [] : [`told within ${duration(this.#longestDelay)}`];
    if (this.#neverToldCount === 1 && this.#toldCount === 0 && this.#falseAlarmCount === 0) {
      return 'no lost signal before its exit';
    }
    const never =
      this.#neverToldCount === 0 ? [] : [`${this.#neverToldCount} without a lost signal`];
    const early =
      this.#falseAlarmCount === 0 ? [] : [`${this.#falseAlarmCount} notified too early`];
    return [...never, ...notifiedWithin, ...early].join(', ') || 'no loss to report';
  }

  conclude() {
    const lost = this.#toldCount + this.#neverToldCount;
    return {
      name: this.name,
      verdict: 'info',
      measured: {
        what: `${plural(lost, 'holder')} lost the lock`,
        value: this.#signalsInWords(),
      },
      values: {
        lost,
        told: this.#toldCount,
        never: this.#neverToldCount,
        early: this.#falseAlarmCount,
        longestMillis: this.#longestDelay === undefined ? null : Math.round(this.#longestDelay),
      },
      findings: this.#findings.all,
    } as const;
  }
}
