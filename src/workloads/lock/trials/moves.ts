/**
 * The moves of a trial, for contenders that take orders.
 *
 * For example, to test a late release: the victim takes the lock (`prepare`) and releases it
 * (`play`). That query is held back until the lease is over and the rival has entered
 * (`duringFault`). It then arrives, and must not remove the rival's lock (`afterFault`).
 */

import { pause } from '../../../model/deadline.ts';
import { processOf } from '../../../model/incarnation.ts';
import type { Millis } from '../../../model/time.ts';
import { nanosToMillis } from '../../../model/time.ts';
import {
  CLOCK_ERROR,
  leastRemaining,
  REACTION_TIME,
  RECORDING_LAG,
} from '../../../model/tolerances.ts';
import {
  hasSecondWaiter,
  RIVAL,
  rivalOf,
  SIBLING,
  THIRD,
  type Trial,
  type TrialLength,
  VICTIM,
  victimOf,
} from '../../../model/trial.ts';
import { type Aftermath, SEND_TIME, START_LIMIT, type TrialSettings } from './aftermath.ts';
import type { Cast } from './cast.ts';

/**
 * The length of a brief fault. It is long enough for the rival to act, and shorter than the usual
 * timeouts of clients.
 */
export const MOMENT: Millis = 250;
/** If a client gives up on a query at all, it does so within this time, including its retries. */
const CLIENT_TIMEOUT: Millis = 8_000;
/** A correct lock has told its holder of a loss within this time, and the history shows that. */
const REACTION_LIMIT: Millis = nanosToMillis(REACTION_TIME + RECORDING_LAG + CLOCK_ERROR);
/** A lock that renews does so before this share of its lease is over. */
export const LAST_RENEWAL_SHARE = 0.85;
/** A waiter has sent each kind of its queries within this time, apart from heartbeats. */
const FIRST_QUERIES_TIME: Millis = 2_000;

/** Kills the contender, and resolves to a function that starts it again. */
export type Kill = (contender: string) => Promise<() => Promise<unknown>>;

/**
 * The parts of a trial that depend on how the contenders can be directed, in the order in which
 * they are called.
 */
export interface Moves {
  /** Brings all contenders to the moment before the phase. */
  prepare(trial: Trial): Promise<void>;
  /** The contender whose query takes the fault. */
  victim(): string;
  /** Begins the phase. Resolves when it is over, or has shown all of its queries. */
  play(trial: Trial): Promise<void>;
  /** Is called when the query has been caught, or the phase has passed without it. */
  trapped?(trial: Trial): Promise<void>;
  /** Resolves when the fault is to end. */
  duringFault(trial: Trial): Promise<void>;
  /**
   * Is called when the fault is healed. It gives delayed queries time to arrive while the rival is
   * inside.
   */
  afterFault(trial: Trial): Promise<void>;
  /** Checks that the lock still works. */
  aftermath(trial: Trial): Promise<void>;
  /**
   * Replaces the probes of probes.ts, for contenders that take no orders.
   * @returns the reason if nothing could be tested
   */
  probe?(trial: Trial, kill: Kill): Promise<string | undefined>;
  /**
   * Whether the victim of an earlier trial seems to have stopped working. Further trials would then
   * test less and less, so the run goes on to its roll call, which finds out.
   */
  suspectsHang?(): boolean;
}

export interface TrialStage extends TrialSettings {
  readonly cast: Cast;
  readonly aftermath: Aftermath;
}

/**
 * Gives a holder that has lost its lock the time to try two more renewals, and to react to their
 * result.
 */
export const awaitTwoRenewals = async (
  { cast, ttl }: TrialStage,
  victim: string,
): Promise<void> => {
  const hasLeft = (): boolean => !cast.is(victim, 'inside');
  for (let round = 0; round < 2; round += 1) {
    await cast.until(hasLeft, 1.5 * SEND_TIME);
    const queriesBefore = cast.count('queries', processOf(victim));
    const hasLeftOrRenewed = (): boolean =>
      hasLeft() || cast.count('queries', processOf(victim)) > queriesBefore;
    if (!(await cast.until(hasLeftOrRenewed, ttl))) return;
  }
  await cast.until(hasLeft, REACTION_LIMIT);
};

/**
 * After a fault has hit a renewal, waits until the holder sends the next one. If it sends none, the
 * wait lasts long enough for the rival to enter and to renew twice, which shows how often this lock
 * normally renews.
 */
export const awaitNextRenewal = async (
  { cast, aftermath, ttl }: TrialStage,
  victim: string,
): Promise<void> => {
  const sent = (): number =>
    cast.count('queries', processOf(victim)) + cast.count('heartbeats', processOf(victim));
  const sentBefore = sent();
  await cast.until(
    () => !cast.is(victim, 'inside') || sent() > sentBefore,
    Math.max(aftermath.patience, aftermath.expiry + 2 * ttl),
  );
};

export const directedMoves = (stage: TrialStage): Moves => new DirectedMoves(stage);

/** How long the victim is to wait or to hold, if the trial has no fault and states that time. */
export const requestedLengthOf = ({ fault, lasts }: Trial): Millis | undefined =>
  fault === undefined && typeof lasts === 'number' ? lasts : undefined;

class DirectedMoves implements Moves {
  readonly #stage: TrialStage;
  #victim = VICTIM;

  constructor(stage: TrialStage) {
    this.#stage = stage;
  }

  victim(): string {
    return this.#victim;
  }

  async prepare(trial: Trial): Promise<void> {
    const { cast, aftermath, signal } = this.#stage;
    const { phase } = trial;
    this.#victim = victimOf(trial);
    await aftermath.reset();
    // These two phases begin with a free lock. In all others, the rival or the victim holds it.
    if (phase !== 'acquiring' && phase !== 'starting') {
      await aftermath.take(
        phase === 'waiting' || phase === 'waking' ? rivalOf(trial) : this.#victim,
      );
    }
    if (phase !== 'waking') return;
    // A victim that is to wake up must be waiting already.
    await cast.ask(this.#victim);
    await pause(aftermath.safeHoldTime(MOMENT), signal);
  }

  async play(trial: Trial): Promise<void> {
    if (trial.phase === 'holding') await this.#playHolding(trial);
    else if (trial.phase === 'releasing') await this.#playReleasing();
    else await this.#playAsking(trial);
    // Some queries, such as the end of a subscription, come after the call has returned.
    await pause(SEND_TIME, this.#stage.signal);
  }

  async #playHolding(trial: Trial): Promise<void> {
    const { cast, aftermath, ttl } = this.#stage;
    const requestedLength = requestedLengthOf(trial);
    const renewalsBefore = cast.count('renewals', this.#victim);
    const lastQueryBefore = cast.lastQueryOf(this.#victim);
    // A warm-up, or a trial of the learning run, can end after the first renewal. On a busy machine,
    // the sign of a renewal may belong to a query from before this phase.
    const hasShownAllQueries = (): boolean =>
      (trial.fault ?? requestedLength) === undefined &&
      cast.count('renewals', this.#victim) > renewalsBefore &&
      cast.lastQueryOf(this.#victim) > lastQueryBefore;
    await cast.until(
      () => !cast.is(this.#victim, 'inside') || hasShownAllQueries(),
      requestedLength ?? (aftermath.renews ? ttl : LAST_RENEWAL_SHARE * ttl),
    );
    if (trial.sibling && requestedLength !== undefined) await this.#releaseBesideSibling();
  }

  /** The victim's lease is over. Its release must not free the lock that its sibling has by now. */
  async #releaseBesideSibling(): Promise<void> {
    const { cast, aftermath } = this.#stage;
    if (!(await cast.take(SIBLING, aftermath.expiry + MOMENT))) return;
    await cast.leave(this.#victim);
    await cast.until(() => cast.is(this.#victim, 'idle'), aftermath.safeHoldTime(MOMENT));
    await cast.take(RIVAL, SEND_TIME);
  }

  async #playReleasing(): Promise<void> {
    const { cast, aftermath } = this.#stage;
    await cast.leave(this.#victim);
    await cast.until(() => cast.is(this.#victim, 'idle'), aftermath.patience);
  }

  /** Plays any of the phases in which the victim wants the lock. */
  async #playAsking(trial: Trial): Promise<void> {
    const { cast, aftermath, ttl } = this.#stage;
    const { phase, heartbeat } = trial;
    await (phase === 'waking' ? cast.leave(rivalOf(trial)) : cast.ask(this.#victim, 'once'));
    if (phase === 'starting') await cast.until(() => !cast.is(this.#victim, 'busy'), START_LIMIT);
    // If the trial aims at a heartbeat, the victim must wait for most of a lease to send one.
    const usualWait = aftermath.safeHoldTime(
      Math.min(LAST_RENEWAL_SHARE * ttl, heartbeat ? ttl : FIRST_QUERIES_TIME),
    );
    await this.#awaitVictim(
      phase === 'waiting' ? (requestedLengthOf(trial) ?? usualWait) : aftermath.patience,
    );
  }

  async duringFault(trial: Trial): Promise<void> {
    const { lasts = 'moment' } = trial;
    if (trial.race) {
      await this.#raceOwnQuery(trial);
    } else if (lasts === 'moment') {
      await Promise.all([this.#letRivalEnter(trial, MOMENT), pause(MOMENT, this.#stage.signal)]);
    } else {
      await this.#duringLongFault(trial, lasts);
    }
  }

  async #duringLongFault(trial: Trial, lasts: Exclude<TrialLength, 'moment'>): Promise<void> {
    const { cast, aftermath, names, ttl, signal } = this.#stage;
    // Usually the rival must leave during a long fault. The exception is a rival that holds the
    // lock while the victim waits, if its lease lasts that long and the trial does not want it
    // `gone`. A third contender then queues behind the victim.
    const canStay = aftermath.renews || (typeof lasts === 'number' && lasts < ttl);
    const rivalStays = canStay && hasSecondWaiter(trial);
    if (!rivalStays) await cast.leave(rivalOf(trial));
    else if (names.includes(THIRD)) await cast.ask(THIRD);
    if (lasts === 'timeouts') await this.#awaitTimeouts(trial);
    else await pause(lasts === 'lease' ? 1.1 * ttl : lasts, signal);
    if (rivalStays && lasts === 'lease') {
      // Waits until the servers have dropped the victim's place in the queue.
      await cast.until(() => !cast.hasEntry(this.#victim), aftermath.expiry);
    }
    await this.#letRivalEnter(trial, lasts === 'timeouts' ? MOMENT : aftermath.expiry + MOMENT);
  }

  /**
   * Waits until the victim's call has given up. Under a fault of the servers it then tries again,
   * to meet whatever its failed attempt has left there.
   */
  async #awaitTimeouts({ phase, fault }: Trial): Promise<void> {
    const hasReturned = await this.#awaitVictim(CLIENT_TIMEOUT);
    // A fault of a single query is a string, such as `late-reply`.
    const isServerFault = typeof fault === 'object';
    if (!hasReturned || phase !== 'acquiring' || !isServerFault) return;
    await this.#stage.cast.ask(this.#victim, 'once');
    await this.#awaitVictim(CLIENT_TIMEOUT);
  }

  /**
   * While a renewal or a release of the victim is held back, lets it send the other of the two. The
   * waits are short, since a lock may send nothing until the held query is answered.
   */
  async #raceOwnQuery(trial: Trial): Promise<void> {
    const { cast, ttl } = this.#stage;
    const queriesBefore = cast.count('queries', this.#victim);
    await cast.leave(this.#victim);
    if (trial.phase === 'holding') {
      // A renewal is held back, and the release overtakes it.
      await cast.until(() => cast.is(this.#victim, 'idle'), MOMENT);
    } else {
      // The release is held back, and the next renewal is due within half a lease.
      await cast.until(
        () => cast.count('queries', this.#victim) > queriesBefore,
        leastRemaining(ttl) + SEND_TIME,
      );
    }
    await this.#letRivalEnter(trial, MOMENT);
  }

  /** Lets the rival try to take the lock, and release it again if the trial wants it `gone`. */
  async #letRivalEnter(trial: Trial, limit: Millis): Promise<void> {
    const { cast } = this.#stage;
    const hasEntered = await cast.take(rivalOf(trial), limit);
    if (trial.rival !== 'gone' || !hasEntered) return;
    await cast.leave(rivalOf(trial));
    await cast.until(() => cast.is(rivalOf(trial), 'idle'), MOMENT);
  }

  async afterFault(trial: Trial): Promise<void> {
    const { cast, aftermath, names, signal } = this.#stage;
    const { phase, lasts } = trial;
    if (trial.race) await pause(SEND_TIME, signal);
    await this.#awaitReaction(trial);
    // After an outage, a client that backs off may need as long again to come back.
    if (phase === 'waiting' && typeof lasts === 'number') {
      await Promise.all(names.map((name) => cast.leave(name)));
      await cast.until(() => names.every((name) => cast.is(name, 'idle')), lasts);
    }
    if (!cast.is(this.#victim, 'inside')) return;
    await cast.leave(this.#victim);
    await cast.until(() => cast.is(this.#victim, 'idle'), aftermath.safeHoldTime(MOMENT));
  }

  /** Gives the victim time to react to the end of the fault. */
  async #awaitReaction(trial: Trial): Promise<void> {
    const { cast, aftermath } = this.#stage;
    const { phase, lasts = 'moment' } = trial;
    const isRenewing = phase === 'holding' && aftermath.renews;
    // The victim should go on renewing after a fault of a single query, unless `#raceOwnQuery` has
    // made it release. That is not awaited if the rival is a sibling, since no hold may then
    // outlast its lease.
    const shouldGoOnRenewing = typeof trial.fault === 'string' && !trial.sibling && !trial.race;
    if (isRenewing && lasts !== 'moment') {
      // A long fault may have cost the victim its lock.
      await awaitTwoRenewals(this.#stage, this.#victim);
    } else if (isRenewing && shouldGoOnRenewing && cast.hasEntry(this.#victim)) {
      // The fault was brief, and the servers still have the victim's key.
      await awaitNextRenewal(this.#stage, this.#victim);
    } else if (phase === 'waiting' && cast.is(rivalOf(trial), 'inside')) {
      // A waiter may have to connect again.
      await this.#awaitVictim(aftermath.safeHoldTime(2 * REACTION_LIMIT));
    } else {
      await this.#awaitVictim(aftermath.safeHoldTime(MOMENT));
    }
  }

  aftermath(trial: Trial): Promise<void> {
    return this.#stage.aftermath.run(trial);
  }

  /** @returns whether the victim's acquire or release has returned within the limit */
  #awaitVictim(limit: Millis): Promise<boolean> {
    const { cast } = this.#stage;
    return cast.until(
      () => cast.is(this.#victim, 'inside', 'idle') && !cast.wantsLock(this.#victim),
      limit,
    );
  }
}
