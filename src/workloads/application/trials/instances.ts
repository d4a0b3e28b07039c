/**
 * Directs the instances of an application during a trial. The test cannot make an instance ask for
 * the lock. It can only detain a holder, or delay an instance's next attempt with a trap.
 */

import { type Entry, expiryOf, renewalsOf } from '../../../history/entries.ts';
import { NEVER } from '../../../history/time-span.ts';
import { takeoverLimitOf } from '../../../model/application.ts';
import { duration } from '../../../model/phrases.ts';
import { type Millis, nanosToMillis } from '../../../model/time.ts';
import { BUSY_DELAY, renewalInterval } from '../../../model/tolerances.ts';
import type { ProxyControl, Trap } from '../../../model/trap.ts';
import type { Detainer } from '../../../run/nemesis/detention.ts';
import type { Watch } from '../../../testbed/watch.ts';
import { StuckError } from '../../lock/trials/aftermath.ts';
import { MOMENT, type TrialStage } from '../../lock/trials/moves.ts';

export interface ApplicationTrialStage extends TrialStage {
  readonly detainer: Detainer;
  /** Without a fault, every instance gets some of the work. A leader's standby does not. */
  readonly takesTurns: boolean;
  readonly proxy: ProxyControl;
  readonly watch: Watch;
}

/**
 * Whether a key is still on its server and will not expire, since it has no expiry or is being
 * renewed.
 */
const staysForGood = (entry: Entry): boolean => {
  const isStillOnServer = entry.to === NEVER;
  return isStillOnServer && (expiryOf(entry) === NEVER || renewalsOf(entry).length > 1);
};

export class Instances {
  /** Within this time, each waiting instance asks for the lock again. */
  readonly attemptInterval: Millis;
  /**
   * How long a holder may be kept inside. The test itself must not make it outlast a lease that is
   * not renewed.
   */
  readonly longestHold: Millis;
  /** The longest wait for the next hold. It covers even a takeover after a long lease. */
  readonly patience: Millis;
  readonly #stage: ApplicationTrialStage;
  #trapsOnRivals: Trap[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(stage: ApplicationTrialStage) {
    const { begin, subject, lock } = stage.watch.run;
    const { interval = 0, backOff = interval } = subject.timing ?? {};
    const measuredLease = begin.session;
    this.#stage = stage;
    this.attemptInterval = backOff + 2 * MOMENT;
    this.patience = takeoverLimitOf(measuredLease) + backOff;
    this.longestHold = lock.renews ? this.patience : 0.9 * nanosToMillis(lock.earliestExpiry);
  }

  /** Keeps this holder inside until it is released, or for `atMost`. */
  keep(hold: string, atMost = this.longestHold): Promise<void> {
    return this.#stage.detainer.detain('trial', hold, { gate: 'exit', until: 'done', atMost });
  }

  /**
   * Keeps the next holder inside.
   * @returns the name of its hold, or undefined if none enters within the limit
   */
  async keepEntering(limit: Millis): Promise<string | undefined> {
    const { cast } = this.#stage;
    const before = cast.count('enters');
    const hold = (await cast.until(() => cast.count('enters') > before, limit))
      ? cast.lastHold
      : undefined;
    if (hold !== undefined) await this.keep(hold);
    return hold;
  }

  /**
   * Lets the present holders go, and keeps the next one inside.
   * @returns the name of its hold
   * @throws StuckError if no instance enters
   */
  async keepNext(): Promise<string> {
    const { detainer, aftermath, watch } = this.#stage;
    await detainer.releaseAll();
    // Some locks stay on the servers by design, such as a leader's. A remaining key is suspect only
    // if the lock is normally released after each piece of work.
    const suspectKeys = watch.run.subject.locksEachPieceOfWork ? watch.run.entries.open : [];
    // `aftermath.patience` is how long a correct lock may keep a waiter out while nobody holds it.
    // A key that blocks everyone for longer is proof of a bug.
    const proofTime = aftermath.patience + 2 * this.attemptInterval;
    const promptHold = await this.keepEntering(proofTime);
    // `limit` includes the time that has just been waited. If a suspect key will never go, a short
    // margin is enough. Otherwise an instance may still take over.
    const limit = suspectKeys.some(staysForGood)
      ? proofTime + nanosToMillis(BUSY_DELAY)
      : Math.max(proofTime, this.patience);
    let hold = promptHold ?? (await this.keepEntering(limit - proofTime));
    let waited = limit;
    // A client that doubles its sleep after each refusal may still come back, so it gets overtime.
    if (hold === undefined) {
      await aftermath.overtime.extend(async (overtime) => {
        waited += overtime;
        hold = await this.keepEntering(overtime);
        return hold !== undefined;
      });
    }
    if (hold === undefined) throw new StuckError(`no instance entered within ${duration(waited)}`);
    return hold;
  }

  /** Lets the kept holder work for this time, or until `isOver`, but not beyond `longestHold`. */
  async letWork(time: Millis, isOver = (): boolean => false): Promise<void> {
    await this.#stage.cast.until(isOver, Math.min(time, this.longestHold));
  }

  /**
   * Lets this holder go, and keeps the lock free for `instance`: the next attempt of each other
   * instance waits in the proxy, until `admitRivals`.
   */
  async freeFor(instance: string, hold: string): Promise<void> {
    const { proxy, names, watch, detainer, cast, ttl } = this.#stage;
    const { subject, lock } = watch.run;
    const specs = names
      .filter((name) => name !== instance)
      .flatMap(
        (contender) => subject.foundLock?.acquires.map((shape) => ({ contender, shape })) ?? [],
      );
    await this.admitRivals();
    this.#trapsOnRivals = await Promise.all(
      specs.map((spec) =>
        proxy.setTrap({
          ...spec,
          topics: ['lock'],
          count: 1,
          holds: 'request',
          scope: 'connection',
        }),
      ),
    );
    // The history records no fault for this delay. So it must end before it can cost an instance a
    // renewal that waits behind the attempt on the same connection.
    const renewsLease = lock.renews && lock.session !== undefined;
    const harmlessDelay = renewsLease ? renewalInterval(ttl) : this.attemptInterval;
    this.#timer = setTimeout(() => this.admitRivals().catch(() => {}), harmlessDelay).unref();
    await detainer.release(hold);
    await cast.until(() => !cast.hasEntry(hold), MOMENT);
  }

  /** Lets through the attempts that `freeFor` has delayed. */
  async admitRivals(): Promise<void> {
    clearTimeout(this.#timer);
    await Promise.all(this.#trapsOnRivals.splice(0).map((trap) => trap.lift()));
  }
}
