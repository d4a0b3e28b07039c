/**
 * Plays the *trials* of a test of the data, one after the other on the same servers and instances.
 * For each, it restores the data of `--setup`, has the trial's script played (see script.ts), and
 * returns the outcome. A trial may be played for several rounds, each from the restored data.
 *
 * An instance is *cold* until it has made a call, with which it loads its code and opens its
 * connections. A cold call is slow and sends other requests, so a trial warms its instances first.
 */

import { withoutBackground } from '../../../history/background.ts';
import { targetOf } from '../../../history/call-effects.ts';
import { doesWorkOf, hasSucceeded, useOf } from '../../../history/call-requests.ts';
import { bugOfTrial } from '../../../judge/data/diagnosis.ts';
import type { RaceLine } from '../../../model/data.ts';
import { InfrastructureError, TooLateError } from '../../../model/errors.ts';
import type { Nanos } from '../../../model/time.ts';
import { hasAbility, type TopologyKind } from '../../../model/topology.ts';
import { keyFamilyOf } from '../../../model/trap.ts';
import type { TrialsOptions } from '../../../run/nemesis/trial-runner.ts';
import type { SavedData } from '../../../testbed/stores.ts';
import type { Calls } from '../calls/calls.ts';
import { COPIES, type DataBed } from '../calls/data-bed.ts';
import { restoreData } from '../calls/restore-data.ts';
import type { Learned } from '../learn/learn-calls.ts';
import { playScript } from './interpreter.ts';
import { Round, type RoundContext, UnprovedError } from './round.ts';
import { type Script, type StoredTrial, scriptOf } from './script.ts';

/**
 * How often a trap may catch a request of background work, before the request counts as none of the
 * call's.
 */
const MOST_BACKGROUND_CATCHES = 8;

export type TrialOutcome = {
  /** What the two calls did. Undefined in a control, and if the held request was never let go. */
  readonly race?: RaceLine | undefined;
} & (
  | { readonly result: 'holds' }
  | {
      readonly result: 'broken';
      /** What the failed invariant printed, such as `false, orders = 2`. */
      readonly output: string;
      /** The judge's name for the failure, such as `data:race`. Undefined in a control. */
      readonly bug: string | undefined;
      /** Work of earlier calls may have reached the invariant's tables after the restore. */
      readonly isRestoreInDoubt?: boolean;
      /** The instances that have made calls since the data was fresh, in order. */
      readonly callers: readonly string[];
    }
  /** The request is not one that every call sends, so there is nothing to try. */
  | { readonly result: 'absent'; readonly why: string }
  /**
   * There is no answer. With `isVacuous`, the invariants held, but the calls have not tested them.
   * With `spoilsRun`, later trials need fresh servers and instances.
   */
  | {
      readonly result: 'open';
      readonly why: string;
      readonly isVacuous?: true;
      readonly spoilsRun?: true;
    }
);

export class TrialPlayer {
  readonly #context: RoundContext;
  readonly #nemesis: TrialsOptions;
  /** The data is never restored, and no instance is warmed up. The run plays only one trial. */
  readonly #isCold: boolean;
  /** The warm instances, each with the number that `DataBed.lifeOf` gave when it was warmed. */
  readonly #warm: Map<string, number>;
  #saved: SavedData | undefined;
  /** The instances that have made calls since the data was fresh. */
  #callers: string[] = [];
  /** Since when no call has been under way. Undefined if writes would be no surprise. */
  #idleSince: Nanos | undefined;
  /** The tables and keys that were written in such a time. */
  readonly #writtenLate = new Set<string>();
  /** Counts the rounds of all trials, to give their faults unique names. */
  #rounds = 0;

  /** `learned.saved` is set if this run has learned the profile, and so has warm instances. */
  constructor(bed: DataBed, calls: Calls, learned: Learned, nemesis: TrialsOptions) {
    const { profile, saved } = learned;
    this.#nemesis = nemesis;
    this.#isCold = nemesis.settings.cold === true || !profile.restores;
    const warm = saved && !profile.loop ? COPIES : [];
    this.#warm = new Map(warm.map((copy) => [copy, bed.lifeOf(copy)]));
    this.#saved = saved;
    const onDisturbed = (instance: string): void => void this.#warm.delete(instance);
    this.#context = { bed, calls, profile, nemesis, onDisturbed };
  }

  /** @param step the trial's name in the run's history, which must be unique in the run */
  async play(step: string, trial: StoredTrial): Promise<TrialOutcome> {
    const script = scriptOf(trial, {
      ...this.#context.profile,
      hasReplication: hasAbility(this.#nemesis.begin.topology as TopologyKind, 'replication'),
    });
    let passed: TrialOutcome | undefined;
    for (let round = 1; ; round += 1) {
      const outcome = await this.#playOnCall(step, script, trial);
      // Without a restore, only the first rounds may have anything to write.
      if (outcome.result !== 'holds' && !('isVacuous' in outcome)) return outcome;
      if (outcome.result === 'holds') passed = outcome;
      if (round >= (trial.data.rounds ?? 1)) return passed ?? outcome;
    }
  }

  /**
   * Plays one round. It is repeated if the held request was not the call's, but a background job's.
   */
  async #playOnCall(step: string, script: Script, trial: StoredTrial): Promise<TrialOutcome> {
    for (let catches = 0; catches < MOST_BACKGROUND_CATCHES; catches += 1) {
      this.#rounds += 1;
      const round = new Round(this.#context, step, `${step}-${this.#rounds}`, trial.data.fault);
      const outcome = await this.#playRound(step, round, script, trial);
      const isWasted = round.hasCaughtBackground && 'isVacuous' in outcome;
      if (!isWasted || this.#isCold) return outcome;
    }
    return { result: 'absent', why: 'only background work sends this request' };
  }

  async #playRound(
    step: string,
    round: Round,
    script: Script,
    { data: { at, fault } }: StoredTrial,
  ): Promise<TrialOutcome> {
    try {
      await this.#prepare(step);
      this.#noticeLateWrites();
      const hasCome = await playScript(script, round);
      // After a fault, the application may rightly go on to repair its data.
      this.#idleSince = fault === 'race' ? round.endedAt : undefined;
      this.#callers.push(...round.made.map(({ copy }) => copy));
      if (hasCome) return this.#outcomeOf(round);
      const why = `the call sent no ${at?.followedBy ?? at?.shape}`;
      // A cache may have saved a read, and the trial at the next write covers that place too.
      return {
        result: at?.isShared || at?.role === 'read' || at?.role === 'other' ? 'absent' : 'open',
        why,
      };
    } catch (error) {
      if (!(error instanceof TooLateError || error instanceof UnprovedError)) throw error;
      return { result: 'open', why: error.message, spoilsRun: true, race: round.race };
    }
  }

  #outcomeOf({ race, failure, whyVacuous, hasCaughtBackground }: Round): TrialOutcome {
    const { bed, profile } = this.#context;
    if (failure?.result === 'broken') {
      const bug = race && bugOfTrial({ ...race, at: bed.now }, bed.run, profile);
      const words = failure.invariant.toLowerCase().split(/\W+/);
      const isRestoreInDoubt = words.some((word) => this.#writtenLate.has(word));
      return {
        result: 'broken',
        isRestoreInDoubt,
        race,
        bug,
        output: bed.invariants.inWords(failure),
        callers: this.#callers,
      };
    }
    if (failure) {
      const why = `the invariant "${failure.invariant}" could not run: ${failure.output}`;
      return { result: 'open', race, why };
    }
    const why = hasCaughtBackground
      ? 'the test held back a request of background work'
      : whyVacuous;
    return why === undefined
      ? { result: 'holds', race }
      : { result: 'open', race, why, isVacuous: true };
  }

  async #prepare(step: string): Promise<void> {
    const { bed, calls, profile } = this.#context;
    await Promise.all(COPIES.map((copy) => calls.caller.ready(copy)));
    if (this.#isCold) return;
    this.#saved ??= await bed.stores.save();
    for (const copy of COPIES.filter((name) => this.#warm.get(name) !== bed.lifeOf(name))) {
      await this.#restore();
      this.#idleSince = undefined;
      const warmUp = await calls.make(step, copy);
      // The first call after a restart of a server may meet a dead connection.
      if (!doesWorkOf(profile.first, warmUp.signatures())) await calls.make(step, copy);
      // A program that ends after each round of its loop never stays warm.
      this.#warm.set(copy, bed.lifeOf(copy));
    }
    await this.#restore();
  }

  /**
   * Work that begins after `--settle` is taken for no part of its call, so no trial holds it back.
   */
  #noticeLateWrites(): void {
    const { bed, profile } = this.#context;
    if (this.#idleSince === undefined || profile.loop) return;
    const requests = withoutBackground(bed.requestsOf(COPIES, this.#idleSince), profile);
    const writes = requests.filter(
      (request) => useOf(request) === 'write' && hasSucceeded(request),
    );
    for (const write of writes) {
      const target = keyFamilyOf(write) || (targetOf(write) ?? 'its data');
      this.#writtenLate.add(target);
      bed.warn(
        `The application wrote to ${target} while no call was under way. If that is late work of a call, it was not tested, and it can disturb later trials: raise --settle until it covers that work.`,
      );
    }
  }

  async #restore(): Promise<void> {
    const { bed, profile } = this.#context;
    if (!this.#saved) throw new InfrastructureError('the data of --setup could not be saved');
    await restoreData(bed, this.#saved, profile.remembered);
    this.#callers = [];
  }
}
