/**
 * Plans the trials of one pair of `--request`s, and keeps their count. A request that is paired
 * with itself gets races and all faults. Two different requests get races in both directions, and a
 * pause wherever a lock with a lease keeps them apart. Their other faults need no second kind of
 * request. If the application has workers, each role has its own faults and its own count.
 */

import type { Pair, Side } from '../../../model/app-request.ts';
import {
  type CallProfile,
  type DataFault,
  isStickyPair,
  type JobFate,
  profilesOfTrial,
} from '../../../model/data.ts';
import { pairOf } from '../../../model/occurrence.ts';
import { rolesOf } from '../../../model/roles.ts';
import { appRequestsOf } from '../../../model/service.ts';
import { type DataFaultFacts, trialsLeftIn } from '../../../model/test-facts.ts';
import type { ShardPart } from '../../../search/planned-trial.ts';
import { aimedAtPair, pairNameOf } from '../plan/pairs.ts';
import { type DataCase, topologyOfCases } from '../plan/plan-data.ts';
import {
  type FaultPlan,
  isLeased,
  planFault,
  type SafePlace,
  type Takeover,
} from '../plan/plan-faults.ts';
import { timingOfJob } from '../plan/plan-jobs.ts';
import { takeoverInWorker } from '../plan/takeover.ts';
import { PairRaces, type PairRacesOptions } from '../races/pair-races.ts';
import { DataTally } from './data-tally.ts';

const NEEDS_OTHER_INSTANCE = 'no other instance can take over a session that is kept in memory';

interface PairSweepOptions extends PairRacesOptions {
  /** The faults that follow the races. */
  readonly faults: readonly DataFault[];
  readonly shard: ShardPart | undefined;
}

/** A fault, and the role at which it aims. `worker` is undefined for web. */
export interface RoleFault {
  readonly fault: DataFault;
  readonly worker: string | undefined;
}

export class PairSweep {
  readonly pair: Pair;
  /** It counts the races, and the faults that aim at web. */
  readonly tally: DataTally;
  /** The tally of web under `undefined`, and one for each worker that gets a job from the pair. */
  readonly tallies: ReadonlyMap<string | undefined, DataTally>;
  readonly races: PairRaces;
  /** The profile of side 1's request. */
  readonly profile: CallProfile;
  readonly #options: PairSweepOptions;

  constructor(options: PairSweepOptions) {
    const { pair, outcomes, shard, service, faults } = options;
    this.#options = options;
    this.pair = pair;
    this.races = new PairRaces(options);
    this.profile = this.#profilesOf(1).held;
    this.tally = new DataTally(outcomes, shard, faults);
    const places = this.races.sides.flatMap((side) => this.#profilesOf(side).held.requests);
    const workers = rolesOf(service.source).filter(({ name }) =>
      places.some(({ worker }) => worker === name),
    );
    this.tallies = new Map<string | undefined, DataTally>([
      [undefined, this.tally],
      ...workers.map(
        ({ name }) => [name, new DataTally(outcomes, shard, faults, this.tally)] as const,
      ),
    ]);
    this.tally.setPlan('race', this.races);
  }

  get isSelf(): boolean {
    return this.pair[0] === this.pair[1];
  }

  get isSticky(): boolean {
    return isStickyPair(this.#options.profile, this.pair);
  }

  /**
   * The name by which `--shard` assigns the pair to a machine. A recorded pair goes by its routes,
   * since each machine makes its own recording and may number the requests differently.
   */
  get shardName(): string {
    return this.profile.recorded ? this.route : pairNameOf(this.pair);
  }

  /** Such as `pay with cancel`. */
  get inWords(): string {
    const requests = appRequestsOf(this.#options.service.source.service ?? {});
    const [first, second] = this.pair.map((index) => requests[index]?.name);
    return `${first} with ${first === second ? 'itself' : second}`;
  }

  /** Whether all its races have an answer, or one of them has proved a bug. */
  get isRaced(): boolean {
    const races = this.tally.faults['race'];
    return races !== undefined && trialsLeftIn(races) === 0;
  }

  /** Its name in findings and baselines. */
  get route(): string {
    const { requests } = this.#options.service.source.service ?? {};
    return pairOf(this.pair.flatMap((index) => requests?.[index]?.name ?? []));
  }

  /**
   * Whether all its races, or all its faults too, have an answer. It is false if a bug has ended
   * the search early.
   */
  isSearchedFor(kind: 'race' | 'fault'): boolean {
    const facts = [...this.tallies.values()]
      .flatMap(({ faults }) => Object.entries(faults))
      .flatMap(([fault, counts]) => (kind === 'fault' || fault === 'race' ? counts : []));
    const isComplete = (counts: DataFaultFacts): boolean =>
      trialsLeftIn(counts) === 0 &&
      !counts.unjudged &&
      !counts.unfinishedJob &&
      (!counts.isBroken || counts.left === 0);
    return (kind === 'race' || this.#options.faults.length > 0) && facts.every(isComplete);
  }

  #profilesOf(heldSide: Side) {
    return profilesOfTrial(this.#options.profile, { pair: this.pair, heldSide });
  }

  aimed(dataCase: DataCase, heldSide: Side = 1): DataCase {
    return aimedAtPair(dataCase, this.#options.profile, this.pair, heldSide);
  }

  /**
   * The places at which a race with the other instance has proved no bug, in the order of the call.
   *
   * A race that failed only once is among them. A busy machine may have held its query past a
   * timeout of the application, and only a fault that does so on purpose can prove that bug.
   */
  safePlaces(heldSide: Side = 1): SafePlace[] {
    const hasProvedBug = this.tally.faults['race']?.isBroken === true;
    return this.races.coveredOn(heldSide).flatMap(({ place: at, outcome: { result, race } }) => {
      const isSafe = result === 'holds' || (result === 'broken' && !hasProvedBug);
      return isSafe && race ? { ...race, at } : [];
    });
  }

  /** Whether a lock other than the database's own keeps the two calls apart. */
  get showsLease(): boolean {
    // The places of a queue are left out, since holding one keeps other jobs waiting without any
    // lock.
    const safePlaces = this.safePlaces().filter(({ at }) => !at.isQueue);
    return this.profile.locks === true || safePlaces.some(isLeased);
  }

  /** The kill that times how soon the job of this worker is done again. */
  timingOf(worker: string | undefined): DataCase | undefined {
    const timing =
      worker && this.isSelf && timingOfJob(worker, this.profile, this.#options.service);
    return timing ? this.aimed(timing) : undefined;
  }

  /** What the kill of `timingOf` has shown. */
  #jobFateOf(worker: string | undefined): JobFate | undefined {
    const outcome = this.#options.outcomes.get(this.timingOf(worker)?.name ?? '');
    return outcome?.result === 'unfinished-job' ? outcome.job : outcome?.race?.job;
  }

  #planFor(
    { fault, worker }: RoleFault,
    side: Side,
    safePlaces: SafePlace[],
    takeover: Takeover,
  ): FaultPlan {
    const { service } = this.#options;
    const profile = this.#profilesOf(side).held;
    const plan = planFault(fault, {
      service,
      profile,
      worker,
      job: this.#jobFateOf(worker),
      // One server, where that can stand in for a cluster.
      fewestServers: topologyOfCases([], service),
      barriers: safePlaces.flatMap(({ barrier }) => barrier ?? []),
      safePlaces,
      hasRace: this.tally.hasRace,
      areRacesCutShort: this.tally.faults['race']?.isBroken === true,
      takeover: worker ? takeoverInWorker(worker, profile, service) : takeover,
    });
    return { ...plan, cases: plan.cases.map((dataCase) => this.aimed(dataCase, side)) };
  }

  /** @param takeoverOf gets the position of a request */
  plan(aim: RoleFault, takeoverOf: (index: number) => Takeover): FaultPlan {
    const { fault, worker } = aim;
    if (this.isSticky) return { cases: [], skipped: NEEDS_OTHER_INSTANCE };
    const safePlacesOn = (side: Side): SafePlace[] =>
      this.safePlaces(side).filter(({ at }) => at.worker === worker);
    if (this.isSelf) return this.#planFor(aim, 1, safePlacesOn(1), takeoverOf(this.pair[0]));
    const cases = this.races.sides.flatMap((side) => {
      const locked = safePlacesOn(side).filter(({ at, keptOut }) => at.isLocked && keptOut);
      const isUseful = fault === 'pause' && this.#profilesOf(side).rival.locks && locked.length > 0;
      if (!isUseful) return [];
      const plan = this.#planFor(aim, side, locked, takeoverOf(this.pair[side - 1] as number));
      return plan.skipped === undefined ? plan.cases : [];
    });
    return { cases };
  }
}

export const talliesOf = (pairs: readonly PairSweep[]): DataTally[] =>
  pairs.flatMap(({ tallies }) => [...tallies.values()]);

/** `undefined` for web, and then each worker that gets a job from any of the requests. */
export const workersAmong = (pairs: readonly PairSweep[]): (string | undefined)[] => [
  ...new Set([undefined, ...pairs.flatMap(({ tallies }) => [...tallies.keys()])]),
];
