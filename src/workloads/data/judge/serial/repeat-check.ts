/**
 * Finds calls to the work address that a trial has made take effect too often. For example, an
 * instance charges a card and dies, and the retry charges it again. No query and no invariant can
 * see that, so this check is always on.
 *
 * How often a call may take effect is up to the application: two payments of one order charge once,
 * and two deposits charge twice. So the check plays the trial's requests one after the other, and
 * counts their effects. It does that only if the trial has two effects of one route.
 */

import { isDeepStrictEqual } from 'node:util';
import { hasWorkEffects } from '../../../../model/call-profile.ts';
import type { DataFault } from '../../../../model/data.ts';
import type { ServiceOptions } from '../../../../model/service.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { Millis } from '../../../../model/time.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import type { WorkCall } from '../../../../testbed/work-address/call-ledger.ts';
import type {
  Observation,
  PlannedCall,
  PlayOrder,
  SerialOrder,
} from '../../service/rows/observation.ts';
import { effectsAmong } from '../../service/rows/work-calls.ts';
import { MOST_ORDERS, ordersOf, withoutRepeatedRefusals } from './orders.ts';
import type { TrialRequests } from './serial-check.ts';
import { type Precaution, precautionIn, type Surplus, surplusIn } from './work-effects.ts';

/** A work call that depends on chance will very likely show in one of this many samples. */
const LEAST_SAMPLES = 6;
/**
 * A trial of at least this length also gets a serial order with a pause. Data that guards a call,
 * such as a marker with a time to live, may have expired during it.
 */
const SHORT_TRIAL: Millis = 1_000;
const LONGEST_PAUSE: Millis = 30_000;

export interface CountedTrial extends TrialRequests {
  readonly fault: DataFault;
  readonly lasted: Millis;
  readonly observation: Observation;
  /** Each order needs fresh servers, so it is played only once. */
  readonly isCold: boolean;
}

export interface Repeat extends Surplus {
  /** The sample with the most effects. */
  readonly nearest: Observation;
  readonly precaution: Precaution | undefined;
}

interface Sample {
  readonly observation: Observation;
  readonly order: SerialOrder;
}

const clientOf = ({ side, instance }: PlannedCall): string => `${side} ${instance}`;

const ordersOfCalls = (
  { pair, followUp }: TrialRequests,
  calls: readonly PlannedCall[],
): SerialOrder[] =>
  ordersOf(calls, clientOf)
    .slice(0, MOST_ORDERS)
    .map((order) => ({ pair, followUp, calls: order }));

export class RepeatCheck {
  readonly #options: ServiceOptions;
  readonly #profile: CallProfile;
  /** By the requests and the calls of a trial. */
  readonly #samples = new Map<string, Sample[]>();

  constructor(options: ServiceOptions, profile: CallProfile) {
    this.#options = options;
    this.#profile = profile;
  }

  /**
   * Leaves out the routes that idle instances call too. Reads usually have no effect. But if the
   * user has made a promise with `--delivery`, and the application only ever reads from the work
   * address, then those reads are its work, as in `GET $WORK_URL/order-7`.
   */
  #countedCallsOf({ workCalls = [] }: Observation): WorkCall[] {
    const { delivery, call } = this.#options;
    const countsReads =
      delivery !== undefined && call === undefined && !hasWorkEffects(this.#profile);
    const isBackground = ({ route }: WorkCall): boolean =>
      this.#profile.background.some((signature) => signature.includes(` ${WORK_NODE} ${route}: `));
    return workCalls
      .filter((workCall) => !isBackground(workCall))
      .map((workCall) => (countsReads ? { ...workCall, isEffect: true } : workCall));
  }

  get #isIgnored(): boolean {
    return this.#options.ignoredData?.includes(`table:${WORK_NODE}`) === true;
  }

  /** The further playings with which these orders have enough samples. */
  #repeatsOf(
    orders: readonly SerialOrder[],
    samples: readonly Sample[],
    isCold: boolean,
  ): SerialOrder[] {
    const countOf = (order: SerialOrder): number =>
      samples.filter(({ order: played }) => isDeepStrictEqual(played, order)).length;
    const rounds = isCold ? 1 : Math.ceil(LEAST_SAMPLES / orders.length);
    return Array.from({ length: rounds }, (_, round) =>
      orders.filter((order) => countOf(order) <= round),
    ).flat();
  }

  /** The orders that may yet explain the trial, the cheapest first. */
  #ordersToPlay(
    trial: CountedTrial,
    orders: SerialOrder[],
    samples: readonly Sample[],
  ): SerialOrder[] {
    const { fault, lasted, isCold } = trial;
    // Whole seconds let similar trials share their samples.
    const idleFor = Math.min(1_000 * Math.ceil(lasted / 1_000), LONGEST_PAUSE);
    const needsPause =
      fault !== 'race' &&
      lasted >= SHORT_TRIAL &&
      trial.observation.calls.length > 1 &&
      !samples.some(({ order }) => (order.idleFor ?? 0) >= idleFor);
    return [
      ...this.#repeatsOf(orders, samples, isCold),
      ...(needsPause ? orders.slice(0, 1).map((order) => ({ ...order, idleFor })) : []),
    ];
  }

  /** Undefined if no call was repeated. It may play orders, which replaces the data. */
  async judge(trial: CountedTrial, play: PlayOrder): Promise<Repeat | undefined> {
    const { observation } = trial;
    const routes = effectsAmong(this.#countedCallsOf(observation)).map(({ route }) => route);
    const isEachRouteCalledOnce = new Set(routes).size === routes.length;
    if (this.#isIgnored || isEachRouteCalledOnce) return undefined;

    // A refused request may have called the API too, and must then stay in the orders.
    const withoutRefusals = withoutRepeatedRefusals(observation.calls);
    const calls = observation.calls
      .filter(
        (call) =>
          withoutRefusals.includes(call) || call.writes.some(({ table }) => table === WORK_NODE),
      )
      .map(({ side, instance }) => ({ side, instance }));
    const samples = this.#samplesOf(trial, calls);
    const orders = ordersOfCalls(trial, calls);
    for (const order of this.#ordersToPlay(trial, orders, samples)) {
      if (samples.length > 0 && !this.repeatIn(trial, calls, observation)) return undefined;
      const finalObservation = (await play(order)).at(-1);
      if (finalObservation) samples.push({ observation: finalObservation, order });
    }
    return this.repeatIn(trial, calls, observation);
  }

  #samplesOf({ pair, followUp }: TrialRequests, calls: readonly PlannedCall[]): Sample[] {
    const kind = [pair, followUp, calls.map(clientOf).toSorted()].join(';');
    return this.#samples.getOrInsert(kind, []);
  }

  /** Plays the orders of these calls ahead, for a trial after which none can be played. */
  async sample(
    trial: TrialRequests,
    calls: readonly PlannedCall[],
    isCold: boolean,
    play: PlayOrder,
  ): Promise<void> {
    const samples = this.#samplesOf(trial, calls);
    for (const order of this.#repeatsOf(ordersOfCalls(trial, calls), samples, isCold)) {
      const observation = (await play(order)).at(-1);
      if (observation) samples.push({ observation, order });
    }
  }

  /** Compares with the samples of these calls so far. Undefined if no call was repeated. */
  repeatIn(
    trial: TrialRequests,
    calls: readonly PlannedCall[],
    observation: Observation,
  ): Repeat | undefined {
    if (this.#isIgnored) return undefined;
    const samples = this.#samplesOf(trial, calls);
    const workCalls = this.#countedCallsOf(observation);
    const callsInTurn = samples.map((sample) => this.#countedCallsOf(sample.observation));
    const surplus = surplusIn(workCalls, callsInTurn);
    if (!surplus) return undefined;
    const countIn = (sample: Observation): number =>
      effectsAmong(this.#countedCallsOf(sample)).length;
    const nearest = samples
      .map((sample) => sample.observation)
      .reduce((one, other) => (countIn(other) > countIn(one) ? other : one));
    return { ...surplus, nearest, precaution: precautionIn(surplus, workCalls, callsInTurn) };
  }
}
