/** Gets a round with recorded requests ready: it finds them, and restores the data they need. */

import type { Exchange } from '../../../../history/traffic.ts';
import type { Pair, Side } from '../../../../model/app-request.ts';
import { isStickyPair, profilesIn } from '../../../../model/call-profile.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { RecordedCall, RequestLocator } from '../../../../model/stored/recorded-call.ts';
import { located, type RecordedRequest, type Recording } from '../../learn/recording/recording.ts';
import type { Recordings } from '../../learn/recording/recordings.ts';
import { sendAlone, sessionsOf, whyBroken } from '../../learn/recording/replay.ts';
import { NO_BACKGROUND, writtenIn } from '../../learn/recording/written-names.ts';
import type { Calls } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { restoreData } from '../../service/calls/restore-data.ts';
import { HOMES } from '../../service/clients/clients.ts';

/** After a fault, the first requests may meet dead connections. */
const TRIES = 3;

export class BrokenReplayError extends Error {
  /** Whether a new run, with a new recording, may mend it. */
  readonly needsNewRun: boolean;

  constructor(route: string, why: string, needsNewRun: boolean) {
    super(`"${route}" could not be replayed: ${why}`);
    this.needsNewRun = needsNewRun;
  }
}

interface RecordedRoundsOptions {
  readonly bed: DataBed;
  readonly calls: Calls;
  readonly profile: CallProfile;
  readonly recordings: Recordings;
}

export type RecordedProfile = CallProfile & { readonly recorded: RecordedCall };

export class RecordedRounds {
  #options: RecordedRoundsOptions;
  #recording: Recording | undefined;

  constructor(options: RecordedRoundsOptions) {
    this.#options = options;
  }

  /** The run's recording. If it has none yet, this pair decides whether the client must run. */
  async recordingFor(pair: Pair): Promise<Recording> {
    const { bed, calls, profile, recordings } = this.#options;
    if (!this.#recording) {
      await calls.awaitInstances();
      this.#recording = (await recordings.forRun(bed, isStickyPair(profile, pair))).recording;
    }
    return this.#recording;
  }

  adopt(profile: CallProfile): void {
    this.#options = { ...this.#options, profile };
  }

  profileAt(index: number | undefined) {
    return profilesIn(this.#options.profile)[index ?? 0] as RecordedProfile;
  }

  #recordBreak(route: string, why: string): BrokenReplayError {
    const { bed, recordings } = this.#options;
    return new BrokenReplayError(route, why, recordings.noteBreak(bed, route, why));
  }

  #find(locator: RequestLocator): RecordedRequest {
    const { route } = locator;
    const why = this.#options.recordings.whyGivenUp(route);
    if (why !== undefined) throw new BrokenReplayError(route, why, false);
    const request = located(this.#recording?.requests ?? [], locator);
    if (!request) throw this.#recordBreak(route, 'your client did not send it this time');
    return request;
  }

  /**
   * Restores the data of a pair, and gives each side its request.
   * @throws BrokenReplayError, StoreError
   */
  async start(pair: Pair) {
    const { bed, calls, profile } = this.#options;
    await this.recordingFor(pair);
    // A warm-up pairs a request with itself, and that pair may not be planned. It then uses the
    // request and the data with which the profile was learned.
    const { recorded } = this.profileAt(pair[0]);
    const planned = profile.recordedPairs?.find(
      (candidate) => candidate.pair.join() === pair.join(),
    );
    const [first = recorded.request, second = first] = planned?.requests ?? [];
    const { request, moment } = (planned ?? recorded).state;
    const requests = { 1: this.#find(first), 2: this.#find(second) };
    const state = this.#find(request)[moment];
    await restoreData(bed, state, profile.remembered);
    calls.assign(pair, sessionsOf(requests[1], requests[2]));
    return { requests, state };
  }

  /**
   * Sends one side's request alone, and throws if it no longer does its work.
   * @returns its queries
   * @throws BrokenReplayError, StoreError
   */
  async replay(step: string, pair: Pair, side: Side, tries = TRIES): Promise<readonly Exchange[]> {
    const { bed, calls, recordings } = this.#options;
    const { recorded: usual } = this.profileAt(pair[side - 1]);
    const { requests, state } = await this.start(pair);
    const request = requests[side];
    const instance = HOMES[side];
    const replay = await sendAlone(bed, calls, { step, request, state, side, instance });
    // Under `--replay`, this command has learned nothing, and a fix may have removed writes. Then
    // only the writes that the new recording has too are expected.
    const isLearned = recordings.facts !== undefined;
    const writes = isLearned
      ? usual.writes
      : usual.writes.filter((name) => writtenIn(request, NO_BACKGROUND).includes(name));
    const written = writtenIn(replay, NO_BACKGROUND);
    const why = whyBroken(request, { ...replay, written }, { ...usual, writes }, bed.wallClock());
    if (why === undefined) return replay.queries;
    if (tries === 1) throw this.#recordBreak(request.route, why);
    return this.replay(step, pair, side, tries - 1);
  }

  /**
   * Call it after a trial in which the requests of this pair have worked. It resets the count of
   * failed replays after which a route is given up.
   */
  noteTrial(pair: Pair): void {
    for (const index of pair)
      this.#options.recordings.noteTrial(this.profileAt(index).recorded.request.route);
  }
}
