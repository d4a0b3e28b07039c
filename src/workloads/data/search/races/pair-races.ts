/**
 * Chooses the races of one pair of requests, each from the outcomes of the earlier ones. Every role
 * of either request has its walk. The races that can name no cause come after the walks.
 */

import type { Pair, Side } from '../../../../model/app-request.ts';
import { profilesOfTrial } from '../../../../model/call-profile.ts';
import { firstOfEach } from '../../../../model/grouped.ts';
import { rolesOf } from '../../../../model/roles.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { TrialOutcome } from '../../judge/trials/trial-outcome.ts';
import type { DataService } from '../../service/data-service.ts';
import { aimedAtPair } from '../plan/pairs.ts';
import { caseOf, type DataCase, rivalHoldsAfter } from '../plan/plan-data.ts';
import {
  plainRaces,
  racesInOneInstance,
  racesOfFirstCall,
  racesOutsideTransaction,
} from '../plan/plan-races.ts';
import { aimingPlacesOf, standInsAmong } from './aiming.ts';
import { withoutFalseRefusal } from './false-refusals.ts';
import { mistakesIn, type RaceMistake } from './mistakes.ts';
import { jobStartsIn, placesToWalk } from './stops.ts';
import { type Stop, Walk } from './walk.ts';
import { narrowingRaceOf } from './windows.ts';

export interface PairRacesOptions {
  readonly pair: Pair;
  readonly service: DataService;
  /** The profile of all requests. */
  readonly profile: CallProfile;
  /** The latest outcome of each trial, by its name. It grows during the search. */
  readonly outcomes: ReadonlyMap<string, TrialOutcome>;
}

/**
 * Holds a call at every query, so that our own tests can show that the walks skip nothing that
 * matters.
 */
const holdsEveryQuery = (): boolean => process.env['REDLOCK_CHAOS_HOLD'] === 'every-query';

interface RoleWalk {
  readonly side: Side;
  readonly worker: string | undefined;
  readonly walk: Walk;
}

interface Conclusions extends Pick<PairRaces, 'cases' | 'leftOut' | 'headway'> {
  readonly covered: ReadonlyMap<Side, Walk['covered']>;
}

export class PairRaces {
  /** The sides whose calls are held back. */
  readonly sides: readonly Side[];
  /** The races that need fresh instances. They depend on no other race. */
  readonly fresh: readonly DataCase[];
  readonly #options: PairRacesOptions;
  #walks: readonly RoleWalk[];
  readonly #racesWithoutCause: readonly DataCase[];
  readonly #freshLeftOut: number;
  /** What the traces have shown, once no further race is to be chosen. */
  #final: Conclusions | undefined;

  constructor(options: PairRacesOptions) {
    const { pair, service } = options;
    this.#options = options;
    const isSelf = pair[0] === pair[1];
    this.sides = isSelf ? [1] : [1, 2];
    // Web (`undefined`) is walked before the workers, since its races need not wait for a job to
    // begin.
    const workers = rolesOf(service.source).slice(1);
    this.#walks = [undefined, ...workers.map(({ name }) => name)].flatMap((worker) =>
      this.sides.map((side) => ({ side, worker, walk: this.#walkOf(side, worker) })),
    );
    const { held, rival } = this.profilesOf(1);
    const withHeldQuery = this.sides.flatMap((side) => {
      const { held: profile } = this.profilesOf(side);
      const races = [...racesOutsideTransaction(profile), ...racesInOneInstance(profile, isSelf)];
      return races.map((race) => this.aimed(race, side));
    });
    const plain = plainRaces(held, rival, service.source.service ?? {}, isSelf);
    this.#racesWithoutCause = [...withHeldQuery, ...plain.map((race) => this.aimed(race))];
    const { cases, leftOut } =
      isSelf && !service.isOnlyFailovers ? racesOfFirstCall(held) : { cases: [], leftOut: 0 };
    this.fresh = cases.map((race) => this.aimed(race));
    this.#freshLeftOut = leftOut;
  }

  profilesOf(heldSide: Side) {
    return profilesOfTrial(this.#options.profile, { pair: this.#options.pair, heldSide });
  }

  aimed(race: DataCase, side: Side = 1): DataCase {
    return aimedAtPair(race, this.#options.profile, this.#options.pair, side);
  }

  #walkOf(side: Side, worker: string | undefined): Walk {
    const { held } = this.profilesOf(side);
    const isSelf = this.sides.length === 1;
    const stops = placesToWalk(held, worker, isSelf).map((place) => ({
      place,
      position: held.requests.indexOf(place),
      race: this.aimed(caseOf({ fault: 'race', at: place }, held), side),
    }));
    const jobStarts = isSelf ? jobStartsIn(held) : [];
    const conflicts = holdsEveryQuery() ? held.requests : jobStarts;
    return new Walk({ stops, outcomes: this.#options.outcomes, conflicts });
  }

  get #racesOfWalks(): DataCase[] {
    return this.#walks.flatMap(({ walk }) => walk.races);
  }

  /** One statement may both check and write, and the rival then has to come before its commit. */
  get #racesWithinStatements(): DataCase[] {
    return this.#walks.flatMap(({ side, walk }) => {
      const { held } = this.profilesOf(side);
      return walk.conflictingStatements.map((at) =>
        this.aimed(caseOf({ fault: 'race', at, beforeCommit: true }, held), side),
      );
    });
  }

  /**
   * Each unusual write of the rival is held once, in the earliest race that has shown it. The first
   * call has most of its work ahead there, so it is likeliest to reach the same write.
   */
  get #racesHoldingBoth(): DataCase[] {
    return this.#walks.flatMap(({ walk }) => {
      const races = walk.stops.flatMap(({ race }, stop) =>
        rivalHoldsAfter(race, walk.outcomeAt(stop)),
      );
      return firstOfEach(races, ({ trial }) => trial.data.rivalAt?.shape);
    });
  }

  /** The stops that a failover may be aimed at, each with the stop whose race answers for it. */
  #aimsOf({ side, worker, walk }: RoleWalk): { stop: number; raced: number }[] {
    const { held, rival } = this.profilesOf(side);
    const role = { worker, isSelf: this.sides.length === 1 };
    const stopOf = (at: CallQuery): number => walk.stops.findIndex(({ place }) => place === at);
    const places = aimingPlacesOf({ held, rival }, role, this.#options.service.servers);
    const standIns = standInsAmong(
      places.filter((at) => stopOf(at) !== -1),
      held,
      (at) => {
        const outcome = walk.outcomeAt(stopOf(at));
        if (outcome?.result !== 'holds') return outcome && 'unsafe';
        const { race } = withoutFalseRefusal({ place: at, outcome }, walk, rival);
        return race ? { ...race, at } : 'unsafe';
      },
    );
    return [...standIns].map(([at, raced]) => ({ stop: stopOf(at), raced: stopOf(raced) }));
  }

  get #aimingRaces(): DataCase[] {
    return this.#walks.flatMap((one) =>
      this.#aimsOf(one).flatMap(({ stop, raced }) =>
        stop === raced ? (one.walk.stops[stop] as Stop).race : [],
      ),
    );
  }

  #coveredBy(one: RoleWalk): Walk['covered'] {
    const { walk } = one;
    if (!this.#options.service.isOnlyFailovers) return walk.covered;
    return this.#aimsOf(one)
      .toSorted((first, second) => first.stop - second.stop)
      .flatMap(({ stop, raced }) => {
        const outcome = walk.outcomeAt(raced);
        return outcome ? { stop, place: (walk.stops[stop] as Stop).place, outcome } : [];
      });
  }

  /** The races that are known to be needed. The list grows as the walks go on. */
  get cases(): DataCase[] {
    if (this.#final) return this.#final.cases;
    if (this.#options.service.isOnlyFailovers) return this.#aimingRaces;
    return [
      ...this.#racesOfWalks,
      ...this.#racesWithinStatements,
      ...this.#racesHoldingBoth,
      ...this.#racesWithoutCause,
      ...this.fresh,
    ];
  }

  /** How many places get no race, because there are too many. */
  get leftOut(): number {
    if (this.#final) return this.#final.leftOut;
    return this.#walks.reduce((sum, { walk }) => sum + walk.leftOut, this.#freshLeftOut);
  }

  get headway(): { races: number; placesPassed: number; placesAhead: number } {
    if (this.#final) return this.#final.headway;
    if (this.#options.service.isOnlyFailovers) return { races: 0, placesPassed: 0, placesAhead: 0 };
    const places = this.#walks.reduce((sum, { walk }) => sum + walk.stops.length, 0);
    const placesAhead = this.#walks.reduce((sum, { walk }) => sum + walk.placesAhead, 0);
    const races = this.#racesOfWalks.filter((race) => !this.#isUnplayed(race)).length;
    return { races, placesPassed: places - placesAhead, placesAhead };
  }

  readonly #isUnplayed = ({ name }: DataCase): boolean => !this.#options.outcomes.has(name);

  /** The next race that can share a run with the earlier ones. */
  get next(): DataCase | undefined {
    return this.cases.find((race) => this.#isUnplayed(race) && !this.fresh.includes(race));
  }

  /** The next race that helps to find the causes of a confirmed failure. */
  get nextProbe(): DataCase | undefined {
    const [probe] = this.#walks.flatMap(
      ({ walk }) => walk.races.find(this.#isUnplayed) ?? narrowingRaceOf(walk, walk.races) ?? [],
    );
    return probe;
  }

  get mistakes(): RaceMistake[] {
    return mistakesIn(this.#walks.map(({ walk }) => walk));
  }

  /**
   * Keeps the conclusions of the walks, and drops the walks themselves.
   * @returns the races whose traces are needed no more
   */
  finish(): DataCase[] {
    const { cases, leftOut, headway } = this;
    const withoutTraces = (side: Side): Walk['covered'] =>
      this.coveredOn(side).map((one) => ({
        ...one,
        outcome: { ...one.outcome, trace: undefined },
      }));
    const covered = new Map(this.sides.map((side) => [side, withoutTraces(side)]));
    const stops = this.#walks.flatMap(({ walk }) => walk.stops);
    this.#final = { cases, leftOut, headway, covered };
    this.#walks = [];
    return [...cases, ...stops.map(({ race }) => race)];
  }

  coveredOn(heldSide: Side): Walk['covered'] {
    if (this.#final) return this.#final.covered.get(heldSide) ?? [];
    return this.#walks
      .filter(({ side }) => side === heldSide)
      .flatMap((one) =>
        this.#coveredBy(one).map((covered) => ({
          ...covered,
          outcome: withoutFalseRefusal(covered, one.walk, this.profilesOf(heldSide).rival),
        })),
      );
  }
}
