/**
 * The moves of a trial for an application that calls the work address. They are called in this
 * order: `prepare`, `play`, `trapped`, `duringFault`, `afterFault`, and `aftermath` or `probe`.
 *
 * The test cannot tell an instance to take the lock, and can only detain a holder. So each trial
 * begins by detaining the next holder. The victim is that holder, or an instance that waits for it.
 *
 * For example, to test a late release: c1 is kept inside and then let go, and its release is held
 * back for a lease. Then c2 enters and is kept inside, so that it has the lock when the release
 * arrives.
 */

import { hasOutcome, jobsOf } from '../../../history/jobs.ts';
import { NEVER } from '../../../history/time-span.ts';
import { pause } from '../../../model/deadline.ts';
import { processOf } from '../../../model/incarnation.ts';
import type { Millis } from '../../../model/time.ts';
import { renewalInterval } from '../../../model/tolerances.ts';
import { type Trial, VICTIM } from '../../../model/trial.ts';
import {
  awaitNextRenewal,
  awaitTwoRenewals,
  type Kill,
  LAST_RENEWAL_SHARE,
  MOMENT,
  type Moves,
  requestedLengthOf,
} from '../../lock/trials/moves.ts';
import { type ApplicationTrialStage, Instances } from './instances.ts';

/** An instance that gets any work at all gets some within this many holds of all instances. */
const MOST_HOLDS_UNTIL_TURN = 8;
/** An instance that takes turns with the others is suspect after missing this many of its turns. */
const MOST_MISSED_TURNS = 5;
/** A probe gives up its wait for a fresh job after this many retries of interrupted ones. */
const MOST_SKIPPED_RETRIES = 8;

/**
 * Whether the victim is an instance that waits for the lock, rather than its holder. In the phase
 * `waking`, it waits while the holder releases. In `working`, which stands for an unknown phase, it
 * waits if the trial wants a rival `inside`.
 */
const victimWaits = ({ phase, rival }: Trial): boolean =>
  phase === 'waiting' || phase === 'waking' || (phase === 'working' && rival === 'inside');

export class ApplicationMoves implements Moves {
  readonly #stage: ApplicationTrialStage;
  readonly #instances: Instances;
  readonly #renewsLease: boolean;
  #victim = VICTIM;
  /** The victims of all trials so far. */
  readonly #victims = new Set<string>();
  /** The hold that the trial keeps open. It is named after its instance, as in `c1/1`. */
  #keptHold = '';

  constructor(stage: ApplicationTrialStage) {
    const { lock } = stage.watch.run;
    this.#stage = stage;
    this.#instances = new Instances(stage);
    this.#renewsLease = lock.renews && lock.session !== undefined;
  }

  victim(): string {
    return this.#victim;
  }

  suspectsHang(): boolean {
    const { cast, names, takesTurns } = this.#stage;
    const limit = MOST_MISSED_TURNS * names.length;
    return takesTurns && [...this.#victims].some((victim) => cast.holdsMissedBy(victim) > limit);
  }

  /** Keeps the next holder inside, and chooses the victim. */
  async prepare(trial: Trial): Promise<void> {
    this.#keptHold = await this.#instances.keepNext();
    const waiter = victimWaits(trial) ? this.#mostActiveWaiter() : undefined;
    this.#victim = waiter ?? processOf(this.#keptHold);
    this.#victims.add(this.#victim);
    // The victim must find the lock free, so the holder is let go while the rivals are held back.
    if (trial.phase === 'acquiring') await this.#instances.freeFor(this.#victim, this.#keptHold);
  }

  /**
   * The waiter that sent the latest query. Another may still be starting, if an earlier trial has
   * killed it.
   */
  #mostActiveWaiter(): string | undefined {
    const { cast, names } = this.#stage;
    const waiters = names.filter((name) => name !== processOf(this.#keptHold));
    return waiters.toSorted((a, b) => cast.lastQueryOf(b) - cast.lastQueryOf(a))[0];
  }

  /** Lets the victim go through the phase, so that it sends the query under test. */
  async play(trial: Trial): Promise<void> {
    const { detainer, ttl } = this.#stage;
    const instances = this.#instances;
    const { phase, heartbeat } = trial;
    // A trial without a fault may just ask the victim to hold or to wait for a certain time.
    const requestedLength = requestedLengthOf(trial);
    if (trial.probe) return this.#workUndisturbed();
    if (phase === 'working') return this.#playAllPhases(trial);
    // The holder works until it must have sent a renewal.
    if (phase === 'holding') return instances.letWork(requestedLength ?? LAST_RENEWAL_SHARE * ttl);
    if (phase === 'waiting') {
      // The holder works until the waiter has asked again, or for a whole lease if the trial aims
      // at a heartbeat.
      await instances.letWork(
        requestedLength ?? Math.max(instances.attemptInterval, heartbeat ? ttl : 0),
      );
    }
    if (requestedLength !== undefined) return;
    // The holder is let go, unless `prepare` has done that. In the phase `releasing`, the trial
    // then waits for one more hold of the victim. In other phases it waits for two, since a waiter
    // that blocks has sent its queries already, and repeats them only after its next hold.
    if (phase !== 'acquiring') await detainer.release(this.#keptHold);
    await this.#awaitHoldsOfVictim(phase === 'releasing' ? 1 : 2);
  }

  /**
   * A worker's maintenance runs on a timer, or only while it is idle. So no holder is kept, and the
   * victim gets as much time as a takeover may need.
   */
  async #workUndisturbed(): Promise<void> {
    const { aftermath, cast, detainer } = this.#stage;
    await detainer.releaseAll();
    await cast.until(() => false, aftermath.patience);
  }

  /**
   * `working` means that the query's phase is not known, so the victim goes through all of them.
   */
  async #playAllPhases(trial: Trial): Promise<void> {
    const { cast, detainer, watch, ttl } = this.#stage;
    const instances = this.#instances;
    const renewals = cast.count('renewals', this.#victim);
    // A trial without a fault only lists the queries, and two renewals are enough for that.
    const hasShownAll = (): boolean =>
      trial.fault === undefined && cast.count('renewals', this.#victim) >= renewals + 2;
    // The holder first works until the waiters have asked. If it is the victim, it works on until
    // it has renewed.
    if (victimWaits(trial) || !this.#takesOrEndsJob(trial)) {
      await instances.letWork(instances.attemptInterval);
      if (watch.run.lock.renews && !victimWaits(trial)) {
        await instances.letWork(
          Math.max(0, LAST_RENEWAL_SHARE * ttl - instances.attemptInterval),
          hasShownAll,
        );
      }
    }
    await detainer.release(this.#keptHold);
    if (!victimWaits(trial)) await this.#awaitHoldsOfVictim(2);
  }

  /**
   * Whether the query under test takes a job from a queue or finishes one. An instance sends it
   * only between two jobs, so a long hold would not bring it about.
   */
  #takesOrEndsJob({ shape }: Trial): boolean {
    const { names, watch } = this.#stage;
    const { subject, traffic } = watch.run;
    if (subject.foundLock?.isQueue !== true) return false;
    return names
      .flatMap((name) => traffic.lockQueriesOf(name, 0, NEVER))
      .some(
        (query) =>
          query.shape === shape &&
          query.changes.some(({ what }) => what === 'created' || what === 'deleted'),
      );
  }

  /** Waits until the victim has entered `count` more times, or evidently gets no work. */
  async #awaitHoldsOfVictim(count: number): Promise<void> {
    const { cast } = this.#stage;
    const limit = cast.count('enters') + MOST_HOLDS_UNTIL_TURN;
    const wanted = cast.count('enters', this.#victim) + count;
    await cast.until(
      () => cast.count('enters', this.#victim) >= wanted || cast.count('enters') >= limit,
      MOST_HOLDS_UNTIL_TURN * this.#instances.attemptInterval,
    );
  }

  /**
   * The query has been caught, or did not come. The rivals may ask again, and `play` is cut short.
   */
  async trapped({ phase }: Trial): Promise<void> {
    const { cast } = this.#stage;
    await this.#instances.admitRivals();
    if (phase === 'working') return;
    cast.endWaits();
    // A waiter needs a holder to wait for. If `play` has let the first one go, the latest is kept.
    if (phase === 'waiting' && !cast.is(this.#keptHold, 'inside')) {
      this.#keptHold = cast.lastHold ?? this.#keptHold;
      await this.#instances.keep(this.#keptHold);
    }
  }

  /** Lets the fault last, and gives a rival the chance to enter. */
  async duringFault(trial: Trial): Promise<void> {
    const { phase, lasts = 'moment', rival, race } = trial;
    const instances = this.#instances;
    // A holder whose renewal is held up for long must stay inside, even beyond its lease.
    if (phase === 'holding' && lasts !== 'moment')
      await instances.keep(this.#keptHold, instances.patience);
    // In a race, the holder's release is to overtake its renewal. For a waiting victim, `gone`
    // means that the holder has left by the end of the fault.
    const holderLeaves = race || (phase === 'waiting' && rival === 'gone');
    if (holderLeaves) await this.#stage.detainer.release(this.#keptHold);
    if (lasts === 'moment') await this.#duringBriefFault(trial);
    else await this.#duringLongFault(trial);
  }

  async #duringBriefFault(trial: Trial): Promise<void> {
    const { cast, ttl, signal } = this.#stage;
    // A rival can enter only if the holder has left, and the servers store nothing of the victim's.
    const mayBeFree =
      trial.phase !== 'working' &&
      !cast.is(this.#keptHold, 'inside') &&
      !cast.hasEntry(this.#victim);
    await Promise.all([
      pause(MOMENT, signal),
      mayBeFree &&
        this.#letRivalEnter(trial, Math.min(this.#instances.attemptInterval, renewalInterval(ttl))),
    ]);
  }

  async #duringLongFault(trial: Trial): Promise<void> {
    const { cast, aftermath, watch, ttl, signal } = this.#stage;
    const { phase, lasts } = trial;
    await pause(typeof lasts === 'number' ? lasts : ttl, signal);
    if (phase === 'waiting' && cast.is(this.#keptHold, 'inside') && watch.run.lock.renews) {
      // The holder keeps its lock. The fault lasts until the servers have dropped the waiting
      // victim's entry, such as its place in a queue.
      await cast.until(() => !cast.hasEntry(this.#victim), aftermath.expiry);
    } else {
      // The victim's lock has ended, or is about to.
      await this.#letRivalEnter(trial, ttl / 2 + this.#instances.attemptInterval);
    }
  }

  /**
   * Keeps the next holder inside. If the trial wants the rival `gone`, it is let go again, and the
   * lock is kept free for the victim.
   */
  async #letRivalEnter({ rival }: Trial, limit: Millis): Promise<void> {
    const hold = await this.#instances.keepEntering(limit);
    if (hold !== undefined && rival === 'gone') await this.#instances.freeFor(this.#victim, hold);
  }

  /**
   * The fault is healed. Gives the victim time to react, and its delayed queries time to arrive.
   */
  async afterFault({ phase, lasts = 'moment', fault, race }: Trial): Promise<void> {
    const { cast, aftermath, detainer } = this.#stage;
    const instances = this.#instances;
    const isRenewing = phase === 'holding' && this.#renewsLease && !race;
    // A fault that is named by a string has hit one query. Others, such as a kill, are objects.
    const hitOneQuery = typeof fault === 'string';
    if (isRenewing && lasts !== 'moment') {
      // The holder has lost its lease, and gets two more renewals to notice that.
      await awaitTwoRenewals(this.#stage, this.#keptHold);
    } else if (isRenewing && hitOneQuery && cast.hasEntry(this.#victim)) {
      // The victim still has its lock, and should renew it again. If it does not, a rival takes
      // over and is kept inside, so that the history shows how often a holder normally renews.
      // `endWaits` cancels the wait for that rival.
      instances.keepEntering(aftermath.patience).catch(() => {});
      await awaitNextRenewal(this.#stage, this.#keptHold);
      cast.endWaits();
    }
    // The victim's release must come while the rival is still inside.
    if (phase === 'holding') await detainer.release(this.#keptHold);
    await instances.letWork(phase === 'working' ? instances.attemptInterval : MOMENT);
    await instances.admitRivals();
  }

  /** Plays `takeover`, the only probe of an application: the next holder dies in its work. */
  async probe(trial: Trial, kill: Kill): Promise<string | undefined> {
    for (let holds = 0; holds < MOST_SKIPPED_RETRIES; holds += 1) {
      const holder = processOf(await this.#instances.keepNext());
      // A queue may rightly give up on a job that two dying workers have interrupted.
      if (this.#isRetrying(holder)) continue;
      const restart = await kill(holder);
      await restart();
      await this.aftermath(trial);
      return undefined;
    }
    await this.#stage.detainer.releaseAll();
    return 'the workers only retried interrupted jobs';
  }

  /** Whether the instance is working on a job that was interrupted before. */
  #isRetrying(name: string): boolean {
    return jobsOf(this.#stage.watch.run).some(
      (job) =>
        hasOutcome(job, 'interrupted') &&
        !hasOutcome(job, 'done') &&
        job.tries.some(({ instance, outcome }) => instance === name && outcome === 'open'),
    );
  }

  /** Checks that an instance can still take the lock, and keep it. */
  async aftermath({ phase, lasts }: Trial): Promise<void> {
    const { cast, detainer, watch, ttl } = this.#stage;
    const instances = this.#instances;
    const nextHold = await instances.keepNext();
    if (!watch.run.subject.locksEachPieceOfWork) {
      // The servers show no acquire and release for each hold. So only a rival that enters too can
      // reveal what the fault has left behind.
      await instances.letWork(instances.attemptInterval);
    } else if (this.#renewsLease && phase === 'holding' && lasts === 'lease') {
      // A client that has lost a lock may fail to renew its next one, so the victim holds again.
      if (processOf(nextHold) !== this.#victim) {
        await instances.freeFor(this.#victim, nextHold);
        await instances.keepEntering(instances.attemptInterval);
      }
      await instances.admitRivals();
      const renewals = cast.count('renewals');
      await instances.letWork(1.2 * ttl, () => cast.count('renewals') > renewals);
    }
    await detainer.releaseAll();
  }
}
