/**
 * Decides whether a failed trial shows a bug. The failure is saved at once. It is a
 * bug if the trial fails again, while the same calls pass one after the other from the same data.
 * Otherwise it was seen once.
 */

import { isDeepStrictEqual } from 'node:util';
import { isServerFault } from '../../../../model/data.ts';
import { findingOf } from '../../../../search/search.ts';
import { REPLIES } from '../../judge/serial/difference.ts';
import type { TrialOutcome } from '../../judge/trials/trial-outcome.ts';
import { FIRST_CALLERS } from '../../learn/requests/learn-request.ts';
import { callOn } from '../../service/calls/calls.ts';
import type { DataService } from '../../service/data-service.ts';
import type { PlannedCall } from '../../service/rows/observation.ts';
import { type DataCase, faultControlOf, inTurnOf, probeOf, varied } from '../plan/plan-data.ts';
import { standsInForFailover, withRealFailover } from '../plan/plan-interrupted-writes.ts';
import type { DataSuspicion, Failure, PlayedBatch, Replayed } from './played-batch.ts';
import type { Sightings } from './sightings.ts';

/** A suspected bug must show again in one of this many repeats. */
const REPEATS = 3;
/** Plain calls at once collide only by chance, so their repeat has this many rounds. */
const ROUNDS_OF_REPEAT = 20;

export interface Confirmed {
  /** The trial that a replay is to play. */
  readonly dataCase: DataCase;
  readonly failures: readonly Replayed[];
  readonly controls: readonly Replayed[];
  /** What has gone wrong in the repeat. */
  readonly harm: readonly string[];
}

interface ConfirmationOptions {
  readonly service: DataService;
  readonly sightings: Sightings;
  /** Replaces the outcome of a trial. */
  readonly record: (dataCase: DataCase, outcome: TrialOutcome) => void;
  readonly signal: AbortSignal;
}

export class Confirmation {
  readonly #suspicion: DataSuspicion;
  readonly #batch: PlayedBatch;
  readonly #options: ConfirmationOptions;

  constructor(suspicion: DataSuspicion, batch: PlayedBatch, options: ConfirmationOptions) {
    this.#suspicion = suspicion;
    this.#batch = batch;
    this.#options = options;
  }

  #keepSighting(): Promise<void> {
    const { blamed, failure } = this.#suspicion;
    const { step, output, isSerial, race } = failure;
    const sighting = {
      trial: blamed.name,
      output,
      ...(isSerial && { isSerial }),
      ...(race && race.fault !== 'race' && { fault: race.fault }),
      ...(race?.names && { requests: [...new Set(race.names)] }),
    };
    return this.#options.sightings.add(findingOf(this.#suspicion), sighting, () =>
      this.#batch.runs[0].saveExcerpt(blamed, { about: [step], isUnconfirmed: true }),
    );
  }

  /**
   * Notes why the failure stays unconfirmed. After the time limit, the sighting keeps its default
   * reason, which is that the test has ended.
   */
  #leaveOpen(why: string): undefined {
    const { sightings, signal } = this.#options;
    if (!signal.aborted) sightings.explain(this.#suspicion.blamed.name, why);
  }

  /**
   * A fault of a server may destroy data by itself, and no lock is to blame for that. So the same
   * fault is also injected between two calls. Undefined if that gives no answer.
   */
  async control(): Promise<'passes' | 'fails' | undefined> {
    const { blamed, bug, failure } = this.#suspicion;
    const { fault, ofLeader } = blamed.trial.data;
    // The trial of a leader counts only work that two instances have done, which no server can cause.
    if (!isServerFault(fault) || ofLeader) return 'passes';
    const control = await this.#batch.playAgain(faultControlOf(blamed));
    if (control.result === 'holds') return 'passes';
    if (control.result === 'broken') {
      // A restart alone sets a fencing token back, but that does not account for a lost balance.
      const hasOwnHarm = failure.harm.some(
        (name) => name !== REPLIES && !control.harm.includes(name),
      );
      return hasOwnHarm && failure.staleRead ? 'passes' : 'fails';
    }
    await this.#keepSighting();
    return this.#leaveOpen(
      `the same fault between two requests gave no answer, so ${bug} is not proved`,
    );
  }

  /**
   * A result without any repeat or control. It is enough for a failure that the baseline accepts.
   */
  get waived(): Confirmed {
    const { blamed, failure } = this.#suspicion;
    return {
      dataCase: blamed,
      failures: [{ ...failure, run: this.#batch.runs[0] }],
      controls: [],
      harm: [],
    };
  }

  /** Undefined if the repeats prove no bug. */
  async repeat(): Promise<Confirmed | undefined> {
    const { bug, failure } = this.#suspicion;
    // If late work of earlier calls may have spoiled the data, the repeat gets fresh servers.
    const blamed: DataCase = {
      ...this.#suspicion.blamed,
      ...(failure.isRestoreInDoubt && { isAlone: true, isCold: true }),
    };
    await this.#keepSighting();
    if (standsInForFailover(blamed)) return this.#failInRealFailover(blamed);
    const dataCase = blamed.trial.data.rounds
      ? varied(blamed, { rounds: ROUNDS_OF_REPEAT })
      : blamed;
    if (failure.mayBeChance && (await this.#wasChance(dataCase))) return undefined;
    const afterControl = await this.#failAfterControl(dataCase);
    const repeat = afterControl ?? (await this.#failAgain(dataCase));
    if (typeof repeat === 'string') return this.#leaveOpen(repeat);
    // The serial check has played the calls in turn already.
    const controls = repeat.isSerial ? [] : await this.#passInTurn(blamed, repeat.calls);
    if (typeof controls === 'string') return this.#leaveOpen(controls);
    // A repeat may break the data in another way. The proof is then that of the first failure.
    const isProof = repeat.bug === bug && !afterControl;
    const failures = [...this.waived.failures, ...(isProof ? [repeat] : [])];
    return { dataCase, failures, controls, harm: repeat.harm };
  }

  /**
   * A closed connection has only shown which moment matters. A real failover at that moment decides,
   * also if it passes, since it has waited longer for the service to make up for the fault.
   */
  async #failInRealFailover(blamed: DataCase): Promise<Confirmed | undefined> {
    const { service, record, sightings, signal } = this.#options;
    const dataCase = withRealFailover(blamed, service);
    let why = 'the test has ended';
    for (let attempt = 0; attempt < REPEATS && !signal.aborted; attempt += 1) {
      const repeat = await this.#batch.playAgain(dataCase);
      if (repeat.result === 'holds') {
        record(blamed, repeat);
        sightings.dismiss(blamed.name);
        return undefined;
      }
      if (repeat.result === 'broken' && repeat.bug === this.#suspicion.bug) {
        return { dataCase, failures: [repeat], controls: [], harm: repeat.harm };
      }
      why =
        repeat.result === 'broken' ? `it went wrong in another way (${repeat.bug})` : repeat.why;
    }
    return this.#leaveOpen(`a real failover at the same moment did not confirm it: ${why}`);
  }

  /**
   * Whether a failure came from two random values that happened to be equal. If a repeat passes,
   * its outcome replaces the failure.
   */
  async #wasChance(dataCase: DataCase): Promise<boolean> {
    const { record, sightings, signal } = this.#options;
    for (let attempt = 0; attempt < REPEATS && !signal.aborted; attempt += 1) {
      const repeat = await this.#batch.playAgain(dataCase);
      if (repeat.result !== 'holds') continue;
      record(dataCase, repeat);
      sightings.dismiss(dataCase.name);
      return true;
    }
    return false;
  }

  /**
   * The control has just shown on fresh servers that a failover alone does no harm. So the repeat can
   * use that run, and counts if it does exactly the harm of the first failure. The slow experiments
   * have found no innocent reason for that harm already.
   */
  async #failAfterControl(dataCase: DataCase): Promise<(Failure & Replayed) | undefined> {
    const { bug, failure } = this.#suspicion;
    if (this.#batch.runs.length === 1) return undefined;
    const repeat = await this.#batch.playAfterFailover(probeOf(dataCase));
    if (repeat?.result !== 'broken' || repeat.bug !== bug) return undefined;
    return isDeepStrictEqual(repeat.harm, failure.harm) ? repeat : undefined;
  }

  /** @returns the repeat that has failed, or else why there is none */
  async #failAgain(dataCase: DataCase): Promise<(Failure & Replayed) | string> {
    // A trial with several rounds repeats itself, so it is played only once more.
    const repeats = dataCase.trial.data.rounds ? 1 : REPEATS;
    let whyNoAnswer: string | undefined;
    let hasPassedBefore = false;
    for (let attempt = 0; attempt < repeats && !this.#options.signal.aborted; attempt += 1) {
      const repeat = await this.#batch.playAgain(dataCase);
      if (repeat.result === 'broken') return repeat;
      if (repeat.result === 'holds') hasPassedBefore = true;
      else whyNoAnswer = repeat.why;
    }
    return hasPassedBefore
      ? 'not again when the trial was repeated'
      : `its repeats gave no answer: ${whyNoAnswer}`;
  }

  /**
   * Makes the calls of a failed trial one after the other. Calls of the two instances may differ,
   * so both orders are tried.
   * @returns the controls, or else why they did not pass
   */
  async #passInTurn(blamed: DataCase, calls: readonly PlannedCall[]): Promise<Replayed[] | string> {
    const reversed = calls.toReversed();
    const orders = isDeepStrictEqual(reversed, calls) ? [calls] : [calls, reversed];
    const controls: Replayed[] = [];
    const [first, second = first] = blamed.trial.data.pair ?? [];
    // A control is skipped if the first run has already made the same calls on fresh servers.
    const hasPassedBefore = (order: readonly PlannedCall[]): boolean =>
      blamed.isCold === true &&
      first === second &&
      order.every((call, index) => isDeepStrictEqual(call, FIRST_CALLERS.map(callOn)[index]));
    for (const order of orders.filter((candidate) => !hasPassedBefore(candidate))) {
      const control = await this.#batch.playAgain(inTurnOf(blamed, order));
      if (control.result === 'broken') {
        const instances = order.map(({ instance }) => instance).join(', ');
        return `it also fails when the same ${order.length} requests run one after the other (${instances}), so no race is to blame`;
      }
      if (control.result !== 'holds') {
        return `the same requests gave no answer one after the other: ${control.why}`;
      }
      controls.push(control);
    }
    return controls;
  }
}
