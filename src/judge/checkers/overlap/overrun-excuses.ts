/** Decides whether an overrun is the test's or the machine's doing, and so proves nothing. docs/verdicts.md lists each excuse with its evidence and its end. */

import type { Hold } from '../../../history/holds.ts';
import { lapseOf } from '../../../history/loss.ts';
import { overlongInWords } from '../../../history/overlong-fault.ts';
import type { RunState } from '../../../history/run-state.ts';
import { longestWithin, NEVER, type TimeSpan } from '../../../history/time-span.ts';
import { duration } from '../../../model/phrases.ts';
import { millis, type Nanos } from '../../../model/time.ts';
import { ASSUMED_LEASE, leastRemaining, OUTPUT_DELAY, renewalInterval, SAMPLING_DELAY, SHORTEST_GAP } from '../../../model/tolerances.ts';
import type { Handlers } from '../checker.ts';
import { metFault } from '../hold-ups.ts';
import { excuseOfApplication } from './application-overlaps.ts';
import type { FreePeriods } from './free-periods.ts';
import { excuseOfService } from './service-overlaps.ts';

/** A lease that ended during its hold. */
interface Overrun {
  readonly contender: string;
  readonly leaseStart: Nanos;
  readonly leaseEnd: Nanos;
  /** The last moment at which the holder was certainly in the critical section. */
  readonly until: Nanos;
}

export class OverrunExcuses {
  readonly #run: RunState;
  readonly #freePeriods: FreePeriods;
  /** Times in which the test kept a contender in the critical section. */
  readonly #detained: (TimeSpan & { readonly contender: string })[] = [];
  readonly #exitGateSince = new Map<string, Nanos>();
  /** Contenders that extended a lease on request. */
  readonly #extended = new Set<string>();
  /** Some holder has extended its lease. All contenders use the same lock, so all of them do. */
  #renews: boolean;

  constructor(run: RunState, freePeriods: FreePeriods) {
    this.#run = run;
    this.#freePeriods = freePeriods;
    this.#renews = run.lock.renews;
  }

  readonly on: Handlers = {
    'invoke extend': ({ writer, seen, reported }) => {
      this.#renews = true;
      if (!seen && !reported) this.#extended.add(writer);
    },
    gate: ({ writer, gate, state, at }) => {
      if (gate !== 'exit') return;
      const from = this.#exitGateSince.get(writer);
      if (state === 'waiting') this.#exitGateSince.set(writer, at);
      else if (from !== undefined) this.#detained.push({ contender: writer, from, to: at });
    },
  };

  /** Why the overrun of `earlier` does not count; undefined if it counts. */
  of(earlier: Hold, later: Hold): string | undefined {
    const overlong = this.#overlongFault(earlier, later.enterAt);
    if (overlong !== undefined) return overlong;
    if (this.#run.begin.application) return excuseOfApplication(earlier, later, this.#run);
    if (this.#run.begin.witness) return excuseOfService(earlier, later, this.#run);
    // A fault that held the holder up is what the scenario tests. The class of a self-driven program's overlap has ruled out its pauses.
    if (this.#run.lock.evidence === 'self-driven' || metFault(earlier, this.#run)) return undefined;
    // A hold ends when its holder reports the loss.
    if (earlier.lossReported && earlier.certainAt - Math.max(earlier.enterAt, later.enterAt) < OUTPUT_DELAY)
      return `${earlier.contender} had just said that it had lost the lock`;
    const overrun = this.#overrun(earlier, later);
    return this.#slowMachine(overrun) ?? this.#detention(overrun) ?? this.#unrecordedPause(overrun, earlier);
  }

  /** A fault of the holder that was to be short, and lasted too long to prove anything against its lock. */
  #overlongFault({ contender, grant, keylessSince, enterAt }: Hold, until: Nanos): string | undefined {
    const { faults, lock } = this.#run;
    const { timeout } = lock;
    if (timeout === undefined) return undefined;
    const since = grant?.invokedAt ?? keylessSince ?? enterAt;
    const during = faults.disturbing(contender, 'links', since);
    return during.flatMap((fault) => overlongInWords(fault, timeout, until) ?? [])[0];
  }

  /** A lease without a ttl ended at the latest when the other contender was granted the lock. */
  #overrun(holder: Hold, later: Hold): Overrun {
    const { contender, grant, enterAt, certainAt } = holder;
    const { lease } = this.#run.lock;
    const lostAt = later.grant?.okAt ?? later.enterAt;
    if (lease === undefined) return { contender, leaseStart: grant?.okAt ?? enterAt, leaseEnd: lostAt, until: certainAt };
    const leaseEnd = grant
      ? Math.min(grant.leaseEnd, lostAt, lapseOf(holder, this.#run))
      : (this.#freePeriods.leaseBefore(holder) ?? enterAt) + lease;
    return { contender, leaseStart: Math.max(leaseEnd - lease, grant?.start ?? -NEVER), leaseEnd, until: grant ? certainAt : enterAt };
  }

  /** The holder's process was paused for about as long as it was late, or for long enough to miss a renewal. */
  #slowMachine({ contender, leaseStart, leaseEnd, until }: Overrun): string | undefined {
    const { pauses, lock } = this.#run;
    const { lease, session } = lock;
    const late = until - leaseEnd;
    const idle = pauses.longestIdle(contender, leaseStart, until);
    const enough =
      lease !== undefined ? late : session !== undefined ? renewalInterval(session) : Math.min(late, renewalInterval(ASSUMED_LEASE));
    const missedRenewal =
      this.#renews && lease !== undefined && pauses.longestIdle(contender, leaseStart, leaseEnd) > renewalInterval(lease);
    return idle > 0 && (idle + SHORTEST_GAP >= enough || missedRenewal)
      ? `the machine was too slow: ${contender} did not run for ${duration(millis(idle))}`
      : undefined;
  }

  /** The test kept a holder inside that does not renew its lock, for as long as it was late. */
  #detention({ contender, leaseStart, leaseEnd, until }: Overrun): string | undefined {
    const { lease, session = Number.POSITIVE_INFINITY } = this.#run.lock;
    const spans = this.#detained.filter((span) => span.contender === contender);
    const detained = longestWithin(spans, leaseStart, until);
    const endsUnrenewed = !this.#renews && (lease !== undefined || leaseEnd - leaseStart > leastRemaining(session));
    return endsUnrenewed && detained > 0 && detained + SHORTEST_GAP >= until - leaseEnd
      ? `the test kept ${contender} inside until its lease was over`
      : undefined;
  }

  /**
   * Some systems do not tell whether a program could run, and old histories do not record it. A short overrun may then be the machine's. A longer
   * pause would have stopped the contender too, which records its own pauses everywhere.
   */
  #unrecordedPause({ contender, leaseEnd, until }: Overrun, { grant }: Hold): string | undefined {
    // A holder that extends its lease on request, or releases it while inside, is no separate program.
    if (this.#extended.has(contender) || (grant?.releaseConfirmedAt ?? until) < until) return undefined;
    const mayBeUnrecorded = !this.#run.begin.allGaps && until - leaseEnd <= SAMPLING_DELAY;
    return mayBeUnrecorded ? 'nothing was done to the holder: the machine was too slow, or hold is longer than the ttl' : undefined;
  }
}
