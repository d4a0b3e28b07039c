/**
 * Chooses the stops of a walk that need a race. Each race shows the next query at which the order
 * can matter, and the next race lets the rival in just after that query.
 */

import { lastingWrites } from '../../../../history/call-effects.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { TrialOutcome } from '../../judge/trials/trial-outcome.ts';
import type { DataCase } from '../plan/plan-data.ts';
import { type Dependence, dependenceAt } from './dependence.ts';

const MOST_RACES = 200;

export interface Stop {
  readonly place: CallQuery;
  /** The position of the place in the profile. */
  readonly position: number;
  readonly race: DataCase;
}

interface WalkOptions {
  readonly stops: readonly Stop[];
  /** The latest outcome of each trial, by its name. It grows during the search. */
  readonly outcomes: ReadonlyMap<string, TrialOutcome>;
  /**
   * The places that count as a conflict whatever the races show, so that the rival is always let in
   * just after them.
   */
  readonly conflicts: readonly CallQuery[];
}

/** A transaction of Redis holds no lock and no snapshot before its EXEC, unlike one of SQL. */
const isSqlCommit = ({ role, followedBy }: CallQuery): boolean =>
  role === 'commit' && followedBy !== 'EXEC';

export class Walk {
  readonly stops: readonly Stop[];
  readonly #options: WalkOptions;
  /**
   * The stop of the last write. Its race comes first, because it is the likeliest to fail, and it
   * shows the undisturbed answers of all earlier queries.
   */
  readonly #lastWrite: number;
  /** A cache, because the progress display asks for the itinerary many times a second. */
  readonly #nextStops = new Map<number, { outcome: TrialOutcome; next: number }>();

  constructor(options: WalkOptions) {
    this.stops = options.stops;
    this.#options = options;
    const lastWrite = this.stops.findLastIndex(({ place }) => place.writes);
    this.#lastWrite = lastWrite === -1 ? this.stops.length - 1 : lastWrite;
  }

  outcomeAt(stop: number): TrialOutcome | undefined {
    return this.#options.outcomes.get(this.stops[stop]?.race.name ?? '');
  }

  #dependenceAt(stop: number, { trace, race }: TrialOutcome): Dependence {
    const { place, position } = this.stops[stop] as Stop;
    if (!trace || this.#options.conflicts.includes(place)) return 'conflict';
    // The rival waits for something that the proxy cannot see, which may end after any query.
    if (race?.keptOut === 'silent' && trace.waiting.length === 0) return 'conflict';
    const undisturbed = stop < this.#lastWrite ? this.outcomeAt(this.#lastWrite) : undefined;
    return dependenceAt(place, position, trace, undisturbed?.trace);
  }

  /**
   * What a call reads after its last write can change the data only by leading to a further write,
   * as when it completes an order once all items are packed.
   */
  #mayWriteLater(from: number, outcome: TrialOutcome): boolean {
    const { trace, race } = outcome;
    if (from === this.#lastWrite) {
      return this.stops.some(
        (_, stop) => stop > from && this.#dependenceAt(stop, outcome) === 'conflict',
      );
    }
    const writes = trace ? lastingWrites(trace.own) : [];
    return writes.some(({ at }) => at > (race?.releasedAt ?? 0));
  }

  #needsOwnRace(stop: number, { trace }: TrialOutcome): boolean {
    const { place, position } = this.stops[stop] as Stop;

    return (
      stop === this.#lastWrite ||
      isSqlCommit(place) ||
      trace?.overtaking.includes(position) === true
    );
  }

  /** The first stop at which a race may go otherwise than the one at `from` has. */
  #stopAfter(from: number, outcome: TrialOutcome): number {
    const end = this.stops.length;
    if (from >= this.#lastWrite && !this.#mayWriteLater(from, outcome)) return end;
    let hasLatent = false;
    for (let stop = from; stop < end; stop += 1) {
      if (stop > from && this.#needsOwnRace(stop, outcome)) return stop;
      const { role, writes } = (this.stops[stop] as Stop).place;
      const dependence = this.#dependenceAt(stop, outcome);
      if (dependence === 'conflict') {
        // The next race usually comes just after the conflict. But an earlier latent query may have
        // changed what this write or lock meets, so the race then comes just before it.
        return hasLatent && (writes || role === 'lock') ? stop : stop + 1;
      }
      hasLatent ||= dependence === 'latent';
    }
    return end;
  }

  /**
   * The stops that need a race, up to `reach`, which is the first whose race has not been played.
   */
  #itinerary(): { raceStops: number[]; reach: number } {
    const raceStops: number[] = [];
    let reach = 0;
    while (reach < this.stops.length && raceStops.length < MOST_RACES) {
      raceStops.push(reach);
      const outcome = this.outcomeAt(reach);
      if (!outcome) break;
      const known = this.#nextStops.get(reach);
      const next = known?.outcome === outcome ? known.next : this.#stopAfter(reach, outcome);
      this.#nextStops.set(reach, { outcome, next });
      reach = next;
    }
    return { raceStops, reach };
  }

  /** The races that are known to be needed, in the order in which they are played. */
  get races(): DataCase[] {
    // Commits are raced early, since most bugs show there, and the walk along a long call would
    // take minutes to reach them.
    const commits = this.stops.flatMap(({ place }, stop) => (isSqlCommit(place) ? stop : []));
    const needed = new Set([
      this.#lastWrite,
      ...commits.slice(-MOST_RACES).reverse(),
      ...this.#itinerary().raceStops,
    ]);
    return [...needed].flatMap((stop) => this.stops[stop]?.race ?? []);
  }

  /** How many places the walk has not reached. */
  get placesAhead(): number {
    return this.stops.length - this.#itinerary().reach;
  }

  /** How many places the walk will never reach, because it has had too many races. */
  get leftOut(): number {
    return this.#itinerary().raceStops.length < MOST_RACES ? 0 : this.placesAhead;
  }

  /** Each place, with the outcome of its own race or of the race that stands for it. */
  get covered(): { stop: number; place: CallQuery; outcome: TrialOutcome }[] {
    const { raceStops, reach } = this.#itinerary();
    return this.stops.slice(0, this.#lastWrite + 1).flatMap(({ place }, stop) => {
      const standIn = stop < reach ? raceStops.findLast((earlier) => earlier <= stop) : undefined;
      const outcome = this.outcomeAt(stop) ?? this.outcomeAt(standIn ?? stop);
      return outcome ? { stop, place, outcome } : [];
    });
  }

  /** The statements outside a transaction that may conflict with the rival. */
  get conflictingStatements(): CallQuery[] {
    return this.covered
      .filter(({ place }) => place.role === 'statement')
      .filter(({ stop, outcome }) => this.#dependenceAt(stop, outcome) === 'conflict')
      .map(({ place }) => place);
  }
}
