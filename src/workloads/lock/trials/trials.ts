/**
 * Runs the trials of a story. Each sets a trap, begins the victim's phase, injects its fault when
 * the trap springs, and ends with the aftermath.
 */

import {
  aimAtRequests,
  isServerError,
  kindOfRequestFault,
  type SprungTrap,
} from '../../../faults/at-request.ts';
import { checkFault } from '../../../faults/catalogue.ts';
import type { HistoryEvent } from '../../../model/event.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { askerNames, type FaultSpec } from '../../../model/scenario.ts';
import { type RequestFault, sweptTopics, type Trial, VICTIM } from '../../../model/trial.ts';
import type { TrialRunner, TrialsOptions } from '../../../run/nemesis/trial-runner.ts';
import { Aftermath, SENT, StuckError } from './aftermath.ts';
import { Cast } from './cast.ts';
import { MOMENT, type Moves, type TrialStage } from './moves.ts';
import { probe } from './probes.ts';
import { TrialTraps } from './traps.ts';

/** `absent`: the lock did not send that request, or the server could not give that error. */
type Outcome = 'done' | 'absent' | 'unproved';

export class Trials implements TrialRunner {
  readonly #options: TrialsOptions;
  readonly #cast: Cast;
  readonly #moves: Moves;
  readonly #stage: TrialStage;

  /** @param movesOf says how the contenders are brought into the phases of a trial */
  constructor(options: TrialsOptions, movesOf: (stage: TrialStage) => Moves) {
    const { begin, settings, contenders, watch, signal } = options;
    const { companions = [], ttl } = settings;
    const setting = {
      names: askerNames(settings).filter((name) => !companions.includes(name)),
      companions,
      ttl,
      signal,
    };
    this.#options = options;
    this.#cast = new Cast(contenders, watch, signal);
    const stage = {
      ...setting,
      cast: this.#cast,
      aftermath: new Aftermath(this.#cast, begin, setting),
    };
    this.#stage = stage;
    this.#moves = movesOf(stage);
  }

  /** Must be called with every event of the history. */
  see(event: HistoryEvent): void {
    this.#cast.see(event);
  }

  /** @returns whether the story can go on */
  async run(step: string, trial: Trial): Promise<boolean> {
    const { log } = this.#options;
    try {
      let outcome = trial.probe && !trial.fault ? 'done' : await this.#try(step, trial);
      // A lock that was mended may send fewer requests. Then its last one takes the fault.
      for (
        let request = (trial.request ?? 1) - 1;
        outcome === 'absent' && request > 0 && !isServerError(trial.fault);
        request -= 1
      ) {
        outcome = await this.#try(step, { ...trial, request });
      }
      if (outcome === 'unproved') return false;
      const untested =
        outcome === 'absent'
          ? `${this.#moves.victim()} sent no request that the fault fits while ${trial.phase}`
          : await this.#conclude(step, trial);
      log.milestone(
        step,
        untested === undefined ? 'settled' : 'missed',
        untested ?? 'the lock works again',
      );
      return true;
    } catch (error) {
      if (!(error instanceof StuckError)) throw error;
      log.milestone(step, 'stuck', error.message);
      return false;
    }
  }

  /** @returns why the trial has tested nothing, if so */
  async #conclude(step: string, trial: Trial): Promise<string | undefined> {
    if (!trial.probe) return void (await this.#moves.aftermath(trial));
    const { log, clock, contenders, watch } = this.#options;
    const kill = (contender: string) => this.#kill(step, contender);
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

  async #try(step: string, trial: Trial): Promise<Outcome> {
    const { log } = this.#options;
    const { phase, fault, request, shape } = trial;
    using _ = { [Symbol.dispose]: () => this.#cast.endWaits() };
    await this.#moves.prepare(trial);
    const restart = phase === 'starting' ? await this.#kill(step, this.#moves.victim()) : undefined;
    await using traps =
      fault !== undefined && (request ?? shape) !== undefined
        ? await this.#setTraps(trial)
        : undefined;
    log.milestone(step, 'entered-phase', `${this.#moves.victim()} is ${phase}`);
    // The start may wait for the request that a trap holds back.
    const started = restart?.();
    await using __ = { [Symbol.asyncDispose]: async () => void (await started) };
    if (fault === undefined) {
      await this.#moves.play(trial);
      log.milestone(step, 'left-phase', `${this.#moves.victim()} was ${phase}`);
      return 'done';
    }
    // The end of the trial may cut the phase short.
    const play = (): Promise<void> => this.#moves.play(trial).catch(() => {});
    const sprung = traps ? await Promise.race([traps.sprung, play().then(() => [])]) : [];
    await this.#moves.trapped?.(trial);
    if (traps && !fits(fault, sprung)) return 'absent';
    const cancels = typeof fault !== 'string' && effectsOf(fault.kind).cancels;
    // A wait can only be cancelled once it has begun.
    const playsFirst = !traps && cancels && phase === 'waiting';
    if (playsFirst) await Promise.race([play(), this.#cast.until(() => false, SENT)]);
    if (cancels && (await this.#hasReturned(trial))) return 'absent';
    if (!(await this.#inject(step, trial, fault, sprung, traps))) return 'unproved';
    if (!traps && !playsFirst) void play();
    // The contender gets its reply as soon as a fault of the catalogue stands. A cancellation must
    // reach it before the reply.
    if (typeof fault !== 'string' && !cancels) await traps?.lift();
    await this.#moves.duringFault(trial);
    if (cancels) await traps?.lift();
    const next = trial.next && {
      phase,
      fault: trial.next,
      ...(trial.nodes && { nodes: trial.nodes }),
    };
    await using nextTraps = next && (await this.#setTraps(next));
    if (!(await this.#options.heal(step))) return 'unproved';
    if (next && nextTraps) await this.#tryNext(`${step}-next`, next, next.fault, nextTraps);
    await this.#moves.afterFault(trial);
    return 'done';
  }

  #setTraps(trial: Trial): Promise<TrialTraps> {
    const { tap, begin } = this.#options;
    return TrialTraps.set(tap, this.#moves.victim(), trial, sweptTopics(begin, trial.phase));
  }

  /**
   * Whether the victim's call is over. A lock may give up at once, or not wait for the reply to its
   * last request.
   */
  #hasReturned({ phase }: Trial): Promise<boolean> {
    const endStates =
      phase === 'releasing' || phase === 'holding'
        ? (['idle'] as const)
        : (['idle', 'inside'] as const);
    return this.#cast.until(() => this.#cast.is(this.#moves.victim(), ...endStates), SENT / 2);
  }

  async #tryNext(
    step: string,
    trial: Trial,
    fault: RequestFault,
    traps: TrialTraps,
  ): Promise<void> {
    const { settings, heal } = this.#options;
    const sprung = await Promise.race([
      traps.sprung,
      this.#cast.until(() => false, Math.max(settings.ttl / 2, MOMENT)).then(() => []),
    ]);
    if (fits(fault, sprung) && (await this.#inject(step, trial, fault, sprung, traps))) {
      await this.#moves.duringFault(trial);
      await heal(step);
    }
    await traps.lift();
  }

  #inject(
    step: string,
    { nodes }: Trial,
    fault: RequestFault | FaultSpec,
    sprung: readonly SprungTrap[],
    traps?: TrialTraps,
  ): Promise<boolean> {
    const { begin, inject } = this.#options;
    const victim = this.#moves.victim();
    if (typeof fault !== 'string') {
      return inject(
        step,
        checkFault(fault['contender'] === VICTIM ? { ...fault, contender: victim } : fault),
      );
    }
    const scope = traps?.scope ?? 'connection';
    const hit =
      scope === 'contender' && !nodes ? begin.nodes : sprung.map(({ request }) => request.node);
    return inject(step, {
      kind: kindOfRequestFault(fault),
      aim: async () => aimAtRequests(fault, sprung, { contender: victim, scope, nodes: hit }),
    });
  }
}

const fits = (fault: RequestFault | FaultSpec, sprung: readonly SprungTrap[]): boolean =>
  sprung.length > 0 &&
  (!isServerError(fault) || sprung.every(({ request }) => request.errors.includes(fault)));
