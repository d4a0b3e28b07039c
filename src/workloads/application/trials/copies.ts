/**
 * Directs the copies of an application in a trial. The test cannot make a copy ask, but it can keep
 * a holder inside, and hold an attempt back.
 */

import { expiryOf, renewalsOf } from '../../../history/entries.ts';
import { NEVER } from '../../../history/time-span.ts';
import { takeoverLimitOf } from '../../../model/application.ts';
import { hasPhases } from '../../../model/found-lock.ts';
import { duration } from '../../../model/phrases.ts';
import { type Millis, millis } from '../../../model/time.ts';
import { BUSY_DELAY, renewalInterval } from '../../../model/tolerances.ts';
import type { TapControl, Trap } from '../../../model/trap.ts';
import type { Detainer } from '../../../run/nemesis/detention.ts';
import type { Watch } from '../../../testbed/watch.ts';
import { StuckError } from '../../lock/trials/aftermath.ts';
import { MOMENT, type TrialStage } from '../../lock/trials/moves.ts';

export interface ApplicationTrialStage extends TrialStage {
  readonly detainer: Detainer;
  readonly tap: TapControl;
  readonly watch: Watch;
}

export class Copies {
  /** Long enough for each rival to ask. */
  readonly attempt: Millis;
  /** The test itself must not outlast a lease that is not renewed. */
  readonly longestStay: Millis;
  /** The longest wait for the next hold. */
  readonly patience: Millis;
  readonly #stage: ApplicationTrialStage;
  #heldAttempts: Trap[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(stage: ApplicationTrialStage) {
    const { begin, lock } = stage.watch.run;
    const { interval = 0, backOff = interval } = begin.application ?? {};
    this.#stage = stage;
    this.attempt = backOff + 2 * MOMENT;
    this.patience = takeoverLimitOf(begin.session) + backOff;
    this.longestStay = lock.renews ? this.patience : 0.9 * millis(lock.earliestExpiry);
  }

  keep(hold: string, atMost = this.longestStay): Promise<void> {
    return this.#stage.detainer.detain('trial', hold, { gate: 'exit', until: 'done', atMost });
  }

  /**
   * Keeps the next holder inside.
   * @returns its writer, or undefined if none enters within the limit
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
   * @throws StuckError
   */
  async keepNext(): Promise<string> {
    const { detainer, aftermath, watch } = this.#stage;
    await detainer.releaseAll();
    const blockers = hasPhases(watch.run.begin.foundLock) ? watch.run.entries.open : [];
    // An entry that outlasts this is proof enough for the duties, unless it is going to expire.
    const enough = aftermath.patience + 2 * this.attempt;
    const first = await this.keepEntering(enough);
    const isBlocked = blockers.some(
      (entry) => entry.to === NEVER && (expiryOf(entry) === NEVER || renewalsOf(entry).length > 1),
    );
    const limit = isBlocked ? enough + millis(BUSY_DELAY) : Math.max(enough, this.patience);
    const hold = first ?? (await this.keepEntering(limit - enough));
    if (hold === undefined) throw new StuckError(`no copy entered within ${duration(limit)}`);
    return hold;
  }

  /** Waits for so long, or until the holder must leave. */
  async stay(time: Millis, isOver = (): boolean => false): Promise<void> {
    await this.#stage.cast.until(isOver, Math.min(time, this.longestStay));
  }

  /**
   * Lets this holder go, and keeps the lock free for `copy`: the next attempt of each other copy
   * waits at the tap, until `admitRivals`.
   */
  async freeFor(copy: string, hold: string): Promise<void> {
    const { tap, names, watch, detainer, cast, ttl } = this.#stage;
    const { begin, lock } = watch.run;
    const specs = names
      .filter((name) => name !== copy)
      .flatMap(
        (contender) => begin.foundLock?.acquires.map((shape) => ({ contender, shape })) ?? [],
      );
    await this.admitRivals();
    this.#heldAttempts = await Promise.all(
      specs.map((spec) =>
        tap.setTrap({ ...spec, topics: ['lock'], count: 1, holds: 'request', scope: 'connection' }),
      ),
    );
    // The history has no fault for this, so it must not cost a renewal that waits behind the
    // attempt.
    const harmless =
      lock.renews && lock.session !== undefined ? renewalInterval(ttl) : this.attempt;
    this.#timer = setTimeout(() => this.admitRivals().catch(() => {}), harmless).unref();
    await detainer.release(hold);
    await cast.until(() => !cast.hasEntry(hold), MOMENT);
  }

  async admitRivals(): Promise<void> {
    clearTimeout(this.#timer);
    await Promise.all(this.#heldAttempts.splice(0).map((trap) => trap.lift()));
  }
}
