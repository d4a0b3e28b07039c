/**
 * Adds details to a proved finding: its line of code, whether it also shows within one instance,
 * and which recorded requests have met. These experiments change no verdict.
 */

import { isDeepStrictEqual } from 'node:util';
import { profilesOfTrial } from '../../../../model/call-profile.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { CodeLocation } from '../../../../model/stored/code-location.ts';
import { NOT_TRIED } from '../../judge/code-lines/hints.ts';
import { locateCode, type QueryOfTrial } from '../../judge/code-lines/locate-code.ts';
import type { QueryLocation } from '../../judge/code-lines/read-location.ts';
import { type DataCase, inTurnOf, probeOf, varied } from '../plan/plan-data.ts';
import type { PlayedBatch } from './played-batch.ts';

const ONLY_ACROSS_INSTANCES =
  'The test saw this race only across two instances. Within one, the same trial passes, as it would with a lock in memory, a single connection, or a server that handles one request at a time. That does not prove one instance safe, since the test cannot reorder the queries of a single connection.';

const TWO_OF_ONE_ROUTE =
  'These are two different requests that your client sent to this route, such as those of two users, or with two idempotency keys.';

/** A route alone does not tell which requests have met, and on which data. */
const notesOnRecording = ({ recordedPairs }: CallProfile, { trial }: DataCase): string[] => {
  const recorded = recordedPairs?.find(({ pair }) => pair.join() === trial.data.pair?.join());
  if (!recorded) return [];
  const {
    requests: [first, second],
    state,
  } = recorded;
  const isOneRequest = isDeepStrictEqual(first, second);
  if (isOneRequest && isDeepStrictEqual(state, { moment: 'before', request: first })) return [];
  const { route, position } = state.request;
  const noteOnData = `The race began on the data from just ${state.moment} your client sent ${route}${position > 0 ? ` (number ${position + 1} of that route)` : ''}.`;
  return [
    first.route === second.route && !isOneRequest
      ? `${TWO_OF_ONE_ROUTE} ${noteOnData}`
      : noteOnData,
  ];
};

export interface RaceDetails {
  readonly code?: CodeLocation | undefined;
  readonly notes?: readonly string[];
}

const inOneInstance = (race: DataCase): DataCase =>
  probeOf({ ...varied(race, { oneInstance: true }), name: `${race.name}-within-one` });

interface DetailsOptions {
  readonly currentProfile: () => CallProfile;
  readonly signal: AbortSignal;
}

export class DetailFinder {
  readonly #options: DetailsOptions;
  /**
   * A cache, since one query is often to blame in many pairs, and finding its line may take a new
   * run.
   */
  readonly #locations = new Map<string, QueryLocation>();

  constructor(options: DetailsOptions) {
    this.#options = options;
  }

  async codeOf(
    race: DataCase,
    query: QueryOfTrial,
    batch: PlayedBatch,
  ): Promise<CodeLocation | undefined> {
    const { currentProfile, signal } = this.#options;
    const { side } = query;
    const { pair } = race.trial.data;
    const profile = profilesOfTrial(currentProfile(), { ...race.trial.data, heldSide: side }).held;
    const { recorded, requests: places } = profile;
    const fail = async (at: CallQuery): Promise<QueryLocation | undefined> => {
      if (signal.aborted) return undefined;
      // One call without a fault is enough, so a failover's trial needs no fresh servers for this.
      const run = await batch.runFor(inTurnOf(race, []));
      return (await run.failQuery({ at, profile, pair, side }))?.location;
    };
    const locate = async (at: CallQuery): Promise<QueryLocation> => {
      // The variants of a route share a line if they have sent the same queries up to that point.
      const shapes = places.slice(0, places.indexOf(at) + 1).map(({ shape }) => shape);
      const name = `${recorded?.request.route ?? pair?.[side - 1] ?? 0} ${shapes}`;
      // A proved race must be reported even if no further run can start.
      const found = this.#locations.get(name) ?? (await fail(at).catch(() => undefined));
      const location = found ?? { frames: [], hint: NOT_TRIED };
      this.#locations.set(name, location);
      return location;
    };
    return locateCode(query, { places, locate });
  }

  /**
   * The code of a failure for which no cause was proved: its stale read, or the statement whose
   * commit had to be held back, since such a race lies within that statement.
   */
  async codeWithoutCause(
    race: DataCase,
    staleRead: QueryOfTrial | undefined,
    batch: PlayedBatch,
  ): Promise<CodeLocation | undefined> {
    if (staleRead) return await this.codeOf(race, staleRead, batch);
    const { data } = race.trial;
    const { at, beforeCommit, heldSide: side = 1 } = data;
    if (!beforeCommit || !at) return undefined;
    const { requests: places } = profilesOfTrial(this.#options.currentProfile(), data).held;
    const position = places.findIndex((place) => isDeepStrictEqual(place, at));
    return position === -1 ? undefined : await this.codeOf(race, { side, position }, batch);
  }

  /** With `isProved`, another pair has shown the same mistake, and has tried it in one instance. */
  async ofRace(
    race: DataCase,
    batch: PlayedBatch,
    { isProved }: { readonly isProved: boolean },
  ): Promise<RaceDetails> {
    const { currentProfile, signal } = this.#options;
    const { cause, at, heldSide: side = 1 } = race.trial.data;
    const notes = notesOnRecording(currentProfile(), race);
    if (!cause) return { notes };
    // The test cannot choose which instance gets a job, and a loop makes only one call at a time.
    const mayShareInstance = !at?.worker && !currentProfile().loop && !signal.aborted;
    const passesInOneInstance =
      mayShareInstance &&
      !isProved &&
      (await batch.playAgain(inOneInstance(race))).result === 'holds';
    const { opensWith, read = opensWith, write, closesWith } = cause;
    return {
      code: await this.codeOf(race, { side, position: read, write, closesWith }, batch),
      notes: passesInOneInstance ? [ONLY_ACROSS_INSTANCES, ...notes] : notes,
    };
  }
}
