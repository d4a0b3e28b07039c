/**
 * Plans the trials of one pair of `--request`s, and keeps their count. A request that is paired
 * with itself gets races and all faults. Two different requests get races in both directions, and
 * one fault that takes their lock away, wherever that keeps them apart. If the application has
 * workers, each role has its own faults and its own count.
 */

import type { Pair, Side } from '../../../../model/app-request.ts';
import { isStickyPair, lockNodesOf } from '../../../../model/call-profile.ts';
import { type DataFault, INTERRUPTED_WRITE } from '../../../../model/data.ts';
import { LOST_WRITE } from '../../../../model/lost-writes.ts';
import { pairOf } from '../../../../model/occurrence.ts';
import { rolesOf } from '../../../../model/roles.ts';
import { appRequestsOf } from '../../../../model/service.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { DataFaultFacts } from '../../../../model/stored/data-facts.ts';
import type { JobFate } from '../../../../model/stored/data-lines.ts';
import { trialsLeftIn } from '../../../../model/test-facts.ts';
import type { ShardPart } from '../../../../search/planned-trial.ts';
import { serverAt } from '../../../../testbed/app-servers.ts';
import type { FaultPlan } from '../plan/fault-plan.ts';
import { pairNameOf } from '../plan/pairs.ts';
import { type DataCase, ofRole, topologyOfCases } from '../plan/plan-data.ts';
import {
  type FaultPlanning,
  hasTrials,
  isLeased,
  LOCK_LOSING_FAULTS,
  planFault,
  type SafePlace,
  type Takeover,
} from '../plan/plan-faults.ts';
import { timingOfJob } from '../plan/plan-jobs.ts';
import { planLostWrites } from '../plan/plan-lost-writes.ts';
import { takeoverInWorker } from '../plan/takeover.ts';
import { PairRaces, type PairRacesOptions } from '../races/pair-races.ts';
import { DataTally } from './data-tally.ts';

const NEEDS_OTHER_INSTANCE = 'no other instance can take over a session that is kept in memory';

interface PairSweepOptions extends PairRacesOptions {
  /** The faults that follow the races. */
  readonly faults: readonly DataFault[];
  readonly shard: ShardPart | undefined;
}

/** Gets the position of a request. */
type TakeoverOf = (index: number) => Takeover;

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
    this.profile = this.races.profilesOf(1).held;
    this.tally = new DataTally(outcomes, shard, faults);
    const places = this.races.sides.flatMap((side) => this.races.profilesOf(side).held.requests);
    const workers = rolesOf(service.source).filter(({ name }) =>
      places.some(({ worker }) => worker === name),
    );
    // These faults hit a server, and one plan covers a request together with its jobs.
    const faultsOfWorker = faults.filter(
      (fault) => fault !== LOST_WRITE && fault !== INTERRUPTED_WRITE,
    );
    this.tallies = new Map<string | undefined, DataTally>([
      [undefined, this.tally],
      ...workers.map(
        ({ name }) => [name, new DataTally(outcomes, shard, faultsOfWorker, this.tally)] as const,
      ),
    ]);
    this.tally.setPlan('race', this.races);
  }

  get isSelf(): boolean {
    return this.pair[0] === this.pair[1];
  }

  /** Whether one of its requests is a page view, which makes only routine writes. */
  get isRoutine(): boolean {
    const { recordedPairs = [] } = this.#options.profile;
    return recordedPairs.some(
      ({ pair, isRoutine }) => isRoutine && pair.join() === this.pair.join(),
    );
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
    const { service, faults } = this.#options;
    const isInTest = kind === 'race' ? !service.isOnlyFailovers : faults.length > 0;
    return isInTest && facts.every(isComplete);
  }

  aimed(dataCase: DataCase, heldSide?: Side): DataCase {
    return this.races.aimed(dataCase, heldSide);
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

  /**
   * Whether the trials `lost-write` have shown all that the loss of a marker can do. A throttle that
   * lets one more request through does no more if both overlap, unless they read the rows they write.
   */
  get isMarkerLossKnown(): boolean {
    const { tally, profile } = this;
    const { servers } = this.#options.service;
    const readsOwnRows = profile.requests.some(
      ({ role, node }) => role === 'read' && serverAt(node, servers).product !== 'redis',
    );
    return tally.faults[LOST_WRITE]?.isBroken === true || (tally.hasRepeatedWrite && !readsOwnRows);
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

  /** For two different requests, only the places at which a lock keeps them apart. */
  #placesForFaults(side: Side, worker: string | undefined): SafePlace[] {
    const { locks } = this.races.profilesOf(side).rival;
    return this.safePlaces(side)
      .filter(({ at }) => at.worker === worker)
      .filter(({ at, keptOut }) => this.isSelf || (locks && at.isLocked && keptOut));
  }

  #planFor(
    { fault, worker }: RoleFault,
    side: Side,
    takeoverOf: TakeoverOf,
    choice: Pick<FaultPlanning, 'isMain' | 'onlyAt'> = {},
  ): FaultPlan {
    const { service } = this.#options;
    const profile = this.races.profilesOf(side).held;
    const safePlaces = this.#placesForFaults(side, worker);
    const takeover = takeoverOf(this.pair[side - 1] as number);
    const barriers = safePlaces.flatMap(({ barrier }) => barrier ?? []);
    const serverOf = (node: string) => serverAt(node, service.servers);
    const hasKeptOut = (node: string) => barriers.map(serverOf).includes(serverOf(node));
    const lockNodes = this.isSelf ? lockNodesOf(ofRole(profile, worker)) : [];
    const untriedLocks = lockNodes.some(hasKeptOut) ? [] : lockNodes;
    const plan = planFault(fault, {
      ...choice,
      service,
      profile,
      worker,
      job: this.#jobFateOf(worker),
      // One server, where that can stand in for a cluster.
      fewestServers: topologyOfCases([], service),
      barriers: untriedLocks.length > 0 ? untriedLocks : barriers,
      isLockUntried: untriedLocks.length > 0,
      safePlaces,
      isMixedPair: !this.isSelf,
      hasRace: this.tally.hasRace,
      areRacesCutShort: this.tally.faults['race']?.isBroken === true,
      takeover: worker ? takeoverInWorker(worker, profile, service) : takeover,
    });
    return { ...plan, cases: plan.cases.map((dataCase) => this.aimed(dataCase, side)) };
  }

  #isMain({ fault, worker }: RoleFault, side: Side, takeoverOf: TakeoverOf): boolean {
    const main = LOCK_LOSING_FAULTS.filter((one) => this.#options.faults.includes(one)).find(
      (one) => hasTrials(this.#planFor({ fault: one, worker }, side, takeoverOf)),
    );
    return fault === main;
  }

  plan(aim: RoleFault, takeoverOf: TakeoverOf): FaultPlan {
    if (this.isSticky) return { cases: [], skipped: NEEDS_OTHER_INSTANCE };
    const mainSides = this.races.sides.filter((side) => this.#isMain(aim, side, takeoverOf));
    const choice = { isMain: mainSides.length > 0 };
    if (this.isSelf) return { ...this.#planFor(aim, 1, takeoverOf, choice), ...choice };
    // The two directions take turns, since only the first few trials may be played.
    const cases = mainSides
      .flatMap((side) => [...this.#planFor(aim, side, takeoverOf, choice).cases.entries()])
      .toSorted(([position], [other]) => position - other)
      .map(([, dataCase]) => dataCase);
    return { cases, ...choice };
  }

  /** A request needs no other to lose its writes, so a pair of two different ones gets no trial. */
  planLostWrites(mayStandbyLag: boolean): FaultPlan {
    if (!this.isSelf) return { cases: [] };
    if (this.isSticky) return { cases: [], skipped: NEEDS_OTHER_INSTANCE };
    const plan = planLostWrites(this.profile, this.#options.service, mayStandbyLag);
    return { ...plan, cases: plan.cases.map((dataCase) => this.aimed(dataCase)) };
  }

  /**
   * Adds the places at which a lost lock has broken the data to the plans of the other faults that
   * take a lock away. Those try few places, and would otherwise pass just by missing these.
   */
  aimAtUnsafePlaces(takeoverOf: TakeoverOf): void {
    for (const [worker, tally] of this.tallies) {
      for (const { at, heldSide = 1 } of tally.trialsWith('data:stale-holder')) {
        for (const fault of LOCK_LOSING_FAULTS) {
          const plan = this.#planFor({ fault, worker }, heldSide, takeoverOf, { onlyAt: [at] });
          if (hasTrials(plan)) tally.addToPlan(fault, plan.cases);
        }
      }
    }
  }
}

export const talliesOf = (pairs: readonly PairSweep[]): DataTally[] =>
  pairs.flatMap(({ tallies }) => [...tallies.values()]);

/** `undefined` for web, and then each worker that gets a job from any of the requests. */
export const workersAmong = (pairs: readonly PairSweep[]): (string | undefined)[] => [
  ...new Set([undefined, ...pairs.flatMap(({ tallies }) => [...tallies.keys()])]),
];
