/**
 * Plays the trials of a run, such as "lose the reply to the second query of c1's acquire".
 *
 * 1. The contenders are brought to the start of the trial's phase, such as acquiring or releasing.
 * 2. A trap is set for the victim's query.
 * 3. The fault is injected, another contender tries to take the lock, and the fault is healed.
 * 4. The aftermath checks that the lock still works. Some trials run a probe instead.
 *
 * This class only makes things happen. Whether the lock has failed is decided later, from the
 * history.
 */

import {
  aimAtQueries,
  isServerError,
  kindOfQueryFault,
  type SprungTrap,
} from '../../../faults/at-query.ts';
import { checkFault } from '../../../faults/catalogue.ts';
import type { HistoryEvent } from '../../../model/event.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { askerNames, type FaultSpec } from '../../../model/scenario.ts';
import { type QueryFault, sweptTopics, type Trial, VICTIM } from '../../../model/trial.ts';
import type { TrialRunner, TrialsOptions } from '../../../run/nemesis/trial-runner.ts';
import { Aftermath, SEND_TIME, StuckError } from './aftermath.ts';
import { Cast } from './cast.ts';
import { MOMENT, type Moves, type TrialStage } from './moves.ts';
import { probe } from './probes.ts';
import { TrialTraps } from './traps.ts';

/**
 * - `done`: the trial was played.
 * - `absent`: the lock did not send that query, or the server could not give that error.
 * - `unproved`: the fault could not be shown to have taken effect, or to be healed.
 */
type Outcome = 'done' | 'absent' | 'unproved';

export class Trials implements TrialRunner {
  readonly #options: TrialsOptions;
  readonly #cast: Cast;
  readonly #moves: Moves;
  readonly #stage: TrialStage;

  /** @param movesOf says how the contenders are brought into the phases of a trial */
  constructor(options: TrialsOptions, movesOf: (stage: TrialStage) => Moves) {
    const { settings, contenders, watch, signal } = options;
    const { companions = [], ttl } = settings;
    const trialSettings = {
      names: askerNames(settings).filter((name) => !companions.includes(name)),
      companions,
      ttl,
      signal,
    };
    this.#options = options;
    this.#cast = new Cast(contenders, watch, signal);
    const stage = {
      ...trialSettings,
      cast: this.#cast,
      aftermath: new Aftermath(this.#cast, options, trialSettings),
    };
    this.#stage = stage;
    this.#moves = movesOf(stage);
  }

  /** Must be called with every event of the history. */
  see(event: HistoryEvent): void {
    this.#cast.see(event);
  }

  /**
   * Plays the trial, and records its end: `settled` if the lock works again, `missed` if nothing
   * was tested, or `stuck` if the lock no longer lets anybody in.
   * @param step the trial's name in the history
   * @returns whether the run can go on with its next step
   */
  async run(step: string, trial: Trial): Promise<boolean> {
    const { log } = this.#options;
    try {
      // A probe without a fault has no phase to play first.
      let outcome = trial.probe && !trial.fault ? 'done' : await this.#play(step, trial);
      // If the query did not come, the one before it is tried, and so on. When a stored trial is
      // replayed, a lock that was fixed since may send fewer queries. Its last one then takes the
      // fault.
      for (
        let queryNumber = (trial.request ?? 1) - 1;
        outcome === 'absent' && queryNumber > 0 && !isServerError(trial.fault);
        queryNumber -= 1
      ) {
        outcome = await this.#play(step, { ...trial, request: queryNumber });
      }
      if (outcome === 'unproved') return false;
      const whyUntested =
        outcome === 'absent'
          ? `${this.#moves.victim()} sent no request that the fault fits while ${trial.phase}`
          : await this.#conclude(step, trial);
      log.milestone(
        step,
        whyUntested === undefined ? 'settled' : 'missed',
        whyUntested ?? 'the lock works again',
      );
      return !this.#moves.suspectsHang?.();
    } catch (error) {
      if (!(error instanceof StuckError)) throw error;
      log.milestone(step, 'stuck', error.message);
      return false;
    }
  }

  /**
   * Runs the aftermath or the probe.
   * @returns the reason if the trial has tested nothing
   */
  async #conclude(step: string, trial: Trial): Promise<string | undefined> {
    if (!trial.probe) {
      await this.#moves.aftermath(trial);
      return undefined;
    }
    const { log, clock, contenders, watch } = this.#options;
    const kill = (contender: string) => this.#kill(step, contender);
    if (this.#moves.probe) return this.#moves.probe(trial, kill);
    return probe(trial, {
      ...this.#stage,
      clock,
      contenders,
      turns: watch.run.turns,
      kill,
      begin: (round) => log.round(step, round),
    });
  }

  /**
   * @returns a function that starts the contender again.
   * @throws StuckError
   */
  async #kill(step: string, contender: string): Promise<() => Promise<unknown>> {
    const { inject, heal, watch } = this.#options;
    const name = `${step}-kill-${watch.run.faults.all.length + 1}`;
    if (!(await inject(name, checkFault({ kind: 'kill-contender', contender })))) {
      throw new StuckError(`${contender} could not be killed`);
    }
    return () => heal(name);
  }

  /** Plays the trial's phase once, with its fault if it has one. */
  async #play(step: string, trial: Trial): Promise<Outcome> {
    const { log } = this.#options;
    const { phase, fault, request: queryNumber, shape } = trial;
    // When this method returns, any wait that the moves have left pending is aborted.
    using _pendingWaits = { [Symbol.dispose]: () => this.#cast.endWaits() };
    await this.#moves.prepare(trial);
    // To play the phase `starting`, the victim is killed now, and restarted once the traps are set.
    const restart = phase === 'starting' ? await this.#kill(step, this.#moves.victim()) : undefined;
    const aimsAtQuery = (queryNumber ?? shape) !== undefined;
    await using traps =
      fault !== undefined && aimsAtQuery ? await this.#setTraps(trial) : undefined;
    log.milestone(step, 'entered-phase', `${this.#moves.victim()} is ${phase}`);
    // The restart is awaited only at the end, since it may be waiting for the query that a trap
    // holds back.
    const started = restart?.();
    await using _awaitRestart = {
      async [Symbol.asyncDispose]() {
        await started;
      },
    };
    if (fault === undefined) {
      await this.#moves.play(trial);
      log.milestone(step, 'left-phase', `${this.#moves.victim()} was ${phase}`);
      return 'done';
    }
    const outcome = await this.#playUnderFault(step, trial, fault, traps);
    return outcome === 'done' ? await this.#healFault(step, trial) : outcome;
  }

  /**
   * Begins the phase, and injects the fault at the trapped query, or at once if there are no traps.
   * Resolves when the fault is due to end.
   */
  async #playUnderFault(
    step: string,
    trial: Trial,
    fault: QueryFault | FaultSpec,
    traps: TrialTraps | undefined,
  ): Promise<Outcome> {
    // The end of the trial may cut the phase short, which rejects its waits. That is no error.
    const play = (): Promise<void> => this.#moves.play(trial).catch(() => {});
    // Empty if the phase ends before a trap has caught its query.
    const sprung = traps ? await Promise.race([traps.sprung, play().then(() => [])]) : [];
    await this.#moves.trapped?.(trial);
    if (traps && !canInject(fault, sprung)) return 'absent';
    const cancels = cancelsCall(fault);
    // Without traps, the phase normally begins after the fault. But a wait can only be cancelled
    // once it has begun, so the victim first gets `SEND_TIME` to send its query.
    const playsFirst = !traps && cancels && trial.phase === 'waiting';
    if (playsFirst) await Promise.race([play(), this.#cast.until(() => false, SEND_TIME)]);
    // An operation that has already returned cannot be cancelled.
    if (cancels && (await this.#hasReturned(trial))) return 'absent';
    if (!(await this.#inject(step, trial, fault, sprung, traps))) return 'unproved';
    if (!traps && !playsFirst) void play();
    await this.#letFaultAct(trial, fault, traps);
    return 'done';
  }

  /**
   * Lets the contenders move while the fault lasts, and passes the trapped reply on at the right
   * time.
   */
  async #letFaultAct(
    trial: Trial,
    fault: QueryFault | FaultSpec,
    traps: TrialTraps | undefined,
  ): Promise<void> {
    // When the traps are lifted depends on the fault:
    // - A fault such as a killed server lifts them as soon as it is in place.
    // - A cancellation lifts them after the moves, since it must reach the victim before the reply.
    // - A fault of the query itself, which is a string, keeps them until it is healed.
    const cancels = cancelsCall(fault);
    if (typeof fault !== 'string' && !cancels) await traps?.lift();
    await this.#moves.duringFault(trial);
    if (cancels) await traps?.lift();
  }

  /** Heals the fault. If the trial has a second one for the victim's next query, that follows. */
  async #healFault(step: string, trial: Trial): Promise<Outcome> {
    // The traps for the second fault are set before the healing, so that they catch the very next
    // query.
    const secondFaultTrial = trial.next && {
      phase: trial.phase,
      fault: trial.next,
      ...(trial.nodes && { nodes: trial.nodes }),
    };
    await using secondFaultTraps = secondFaultTrial && (await this.#setTraps(secondFaultTrial));
    if (!(await this.#options.heal(step))) return 'unproved';
    if (secondFaultTrial && secondFaultTraps)
      await this.#playSecondFault(
        `${step}-next`,
        secondFaultTrial,
        secondFaultTrial.fault,
        secondFaultTraps,
      );
    await this.#moves.afterFault(trial);
    return 'done';
  }

  #setTraps(trial: Trial): Promise<TrialTraps> {
    const { proxy, watch } = this.#options;
    return TrialTraps.set(
      proxy,
      this.#moves.victim(),
      trial,
      sweptTopics(watch.run.subject, trial),
    );
  }

  /**
   * Whether the victim's call is over. A lock may give up at once, or not wait for the reply to its
   * last query.
   */
  #hasReturned({ phase }: Trial): Promise<boolean> {
    const endStates =
      phase === 'releasing' || phase === 'holding'
        ? (['idle'] as const)
        : (['idle', 'inside'] as const);
    return this.#cast.until(() => this.#cast.is(this.#moves.victim(), ...endStates), SEND_TIME / 2);
  }

  async #playSecondFault(
    step: string,
    trial: Trial,
    fault: QueryFault,
    traps: TrialTraps,
  ): Promise<void> {
    const { settings, heal } = this.#options;
    // Empty if the victim sends no further query in this time.
    const sprung = await Promise.race([
      traps.sprung,
      this.#cast.until(() => false, Math.max(settings.ttl / 2, MOMENT)).then(() => []),
    ]);
    if (canInject(fault, sprung) && (await this.#inject(step, trial, fault, sprung, traps))) {
      await this.#moves.duringFault(trial);
      await heal(step);
    }
    await traps.lift();
  }

  /** @returns whether the fault was shown to have taken effect */
  #inject(
    step: string,
    { nodes }: Trial,
    fault: QueryFault | FaultSpec,
    sprung: readonly SprungTrap[],
    traps?: TrialTraps,
  ): Promise<boolean> {
    const { begin, inject } = this.#options;
    const victim = this.#moves.victim();
    if (typeof fault !== 'string') {
      // A trial's fault says `VICTIM` for whichever contender is the victim in this run.
      return inject(
        step,
        checkFault(fault['contender'] === VICTIM ? { ...fault, contender: victim } : fault),
      );
    }
    const scope = traps?.scope ?? 'connection';
    // Traps that hold back all of the contender's traffic hit every server, unless the trial names
    // some. Otherwise only the servers of the caught queries are hit.
    const hitNodes =
      scope === 'contender' && !nodes ? begin.nodes : sprung.map(({ query }) => query.node);
    return inject(step, {
      kind: kindOfQueryFault(fault),
      aim: async () => aimAtQueries(fault, sprung, { contender: victim, scope, nodes: hitNodes }),
    });
  }
}

/** Whether a query was caught, and, for a server error, whether it can get that error. */
const canInject = (fault: QueryFault | FaultSpec, sprung: readonly SprungTrap[]): boolean =>
  sprung.length > 0 &&
  (!isServerError(fault) || sprung.every(({ query }) => query.errors.includes(fault)));

/** Whether the fault cancels the victim's acquire or release. */
const cancelsCall = (fault: QueryFault | FaultSpec): boolean =>
  typeof fault !== 'string' && Boolean(effectsOf(fault.kind).cancels);
