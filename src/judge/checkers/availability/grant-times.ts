/**
 * Measures how long a lock went without a grant: at any time, after the healing of each fault, and
 * after a replica was promoted to primary. The liveness check reports these figures, and the user's
 * thresholds can limit them. This file judges nothing itself.
 */
import type { Grant } from '../../../history/grant.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { EventOf, Outcome } from '../../../model/event.ts';
import { duration } from '../../../model/phrases.ts';
import { type Nanos, nanosToMillis } from '../../../model/time.ts';
import type { CheckResult } from '../../../model/verdict.ts';
import type { Handlers } from '../checker.ts';

/**
 * A moment, and the time from there to the next grant. `took` is undefined until that grant comes.
 */
interface WaitForGrant {
  readonly since: Nanos;
  took: Nanos | undefined;
}

export class GrantTimes {
  readonly #run: RunState;
  /** By the name of the scenario's step whose fault was healed. */
  readonly #healings = new Map<string, WaitForGrant>();
  #lastHealing: WaitForGrant | undefined;
  #promotion: WaitForGrant | undefined;
  #lastGrant: Grant | undefined;
  readonly #waiters = new Set<string>();
  /** Since when contenders have waited without any grant. */
  #waitingSince: Nanos | undefined;
  #lastFailureAt: Nanos = 0;
  #longestWait: Nanos = 0;
  #hasUnansweredAcquire = false;

  constructor(run: RunState) {
    this.#run = run;
  }

  readonly on: Handlers = {
    granted: (grant) => this.#granted(grant),
    'invoke acquire': ({ writer, at }) => {
      this.#waiters.add(writer);
      this.#waitingSince ??= at;
    },
    'ok acquire': ({ writer, at }) => {
      this.#waiters.delete(writer);
      this.#measureWait(at);
      // If other contenders still want the lock, a new wait begins at once.
      this.#waitingSince = this.#waiters.size > 0 ? at : undefined;
    },
    'fail acquire': (event) => this.#failed(event),
    'info acquire': (event) => this.#failed(event),
    unanswered: ({ event }) => {
      this.#hasUnansweredAcquire ||= event.f === 'acquire';
    },
    // A contender no longer waits once the test holds it back (`gate`), or it stops or dies.
    gate: ({ writer, gate }) => gate === 'acquire' && this.#withdraw(writer),
    stopped: ({ writer }) => this.#withdraw(writer),
    death: ({ contender }) => this.#withdraw(contender),
    milestone: (event) => this.#milestone(event),
    fault: ({ phase, step, at }) => {
      if (phase !== 'healed') return;
      this.#lastHealing = { since: at, took: undefined };
      this.#healings.set(step, this.#lastHealing);
    },
  };

  get waitingSince(): Nanos | undefined {
    return this.#waitingSince;
  }

  get hasGrants(): boolean {
    return this.#lastGrant !== undefined;
  }

  #withdraw(contender: string): void {
    this.#waiters.delete(contender);
    if (this.#waiters.size === 0) this.#waitingSince = undefined;
  }

  #measureWait(until: Nanos): void {
    if (this.#waitingSince !== undefined) {
      this.#longestWait = Math.max(this.#longestWait, until - this.#waitingSince);
    }
  }

  #failed({ at }: Outcome): void {
    this.#measureWait(at);
    this.#lastFailureAt = at;
  }

  #granted(grant: Grant): void {
    const { okAt, answers } = grant;
    const { isReplicatedQuorum, promotion } = this.#run.servers;
    this.#lastGrant = grant;
    // The old primary may go on granting, so only a grant of the new one ends the wait. Any grant
    // counts in a consensus cluster such as etcd, or if the lock does not report which servers
    // answered.
    const byPromoted =
      isReplicatedQuorum ||
      answers.length === 0 ||
      answers.some(({ node }) => node === promotion?.node);
    if (this.#promotion && byPromoted) this.#promotion.took ??= okAt - this.#promotion.since;
    for (const healing of this.#healings.values()) {
      if (okAt > healing.since) healing.took ??= okAt - healing.since;
    }
  }

  #milestone({ what, node, at }: EventOf<'milestone'>): void {
    if (what !== 'promoted') return;
    // If the new primary granted a lock before this line, the promotion was noticed late, so the
    // wait after it cannot be measured. In a consensus cluster every node grants, so an earlier
    // grant shows nothing.
    const hasGranted = this.#lastGrant?.answers.some(
      (answer) => answer.node === node && answer.said === 'granted',
    );
    this.#promotion =
      hasGranted && !this.#run.servers.isReplicatedQuorum
        ? undefined
        : { since: at, took: undefined };
  }

  /**
   * Call it after the last line of the history. `measured` is the headline figure, `values` has all
   * figures, and `by` has one for each healed step.
   */
  conclude(lastAt: Nanos) {
    if (this.#hasUnansweredAcquire) this.#measureWait(lastAt);
    // If no grant followed a healing, its recovery is measured until the last failed attempt.
    const failedAt = this.#lastFailureAt;
    const recoveries = [...this.#healings.values()].flatMap(
      ({ since, took }) => took ?? (failedAt > since ? failedAt - since : []),
    );
    return {
      measured: this.#headlineFigure(),
      values: {
        longestWithoutGrantMillis: inMillis(this.#longestWait),
        longestRecoveryMillis: inMillis(
          recoveries.length === 0 ? undefined : Math.max(...recoveries),
        ),
        firstGrantAfterPromotionMillis: inMillis(this.#promotion?.took),
        firstGrantAfterHealingMillis: inMillis(this.#lastHealing?.took),
      },
      by: Object.fromEntries(
        [...this.#healings].map(([step, { took }]) => [
          step,
          { firstGrantAfterHealingMillis: inMillis(took) },
        ]),
      ),
    };
  }

  #headlineFigure(): CheckResult['measured'] {
    const afterPromotion = this.#promotion?.took;
    const afterHealing = this.#lastHealing?.took;
    if (!this.#lastGrant) {
      return { what: 'grants', value: this.#run.holds.all.length > 0 ? 'not recorded' : 'none' };
    }
    // Without recorded answers, the grant may be the old primary's.
    const nextGrant = this.#lastGrant.answers.length > 0 ? 'its first' : 'the next';
    if (afterPromotion !== undefined) {
      return {
        what: `from promotion to ${nextGrant} grant`,
        value: duration(nanosToMillis(afterPromotion)),
      };
    }
    if (afterHealing !== undefined) {
      return {
        what: 'first grant after the last fault',
        value: duration(nanosToMillis(afterHealing)),
      };
    }
    return {
      what: 'longest stretch without a grant',
      value: duration(nanosToMillis(this.#longestWait)),
    };
  }
}

const inMillis = (length: Nanos | undefined): number | null =>
  length === undefined ? null : Math.round(nanosToMillis(length));
