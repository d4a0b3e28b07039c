/** Gets a round with recorded requests ready: it finds them, and restores the data they need. */

import type { Pair } from '../../../../model/app-request.ts';
import { isStickyPair, profilesIn } from '../../../../model/call-profile.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { RecordedCall, RequestLocator } from '../../../../model/stored/recorded-call.ts';
import { located, type RecordedRequest, type Recording } from '../../learn/recording/recording.ts';
import type { Recordings } from '../../learn/recording/recordings.ts';
import { sessionsOf } from '../../learn/recording/replay.ts';
import type { Calls } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { restoreData } from '../../service/calls/restore-data.ts';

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
      await Promise.all(bed.instances.map((instance) => calls.caller.ready(instance)));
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

  recordBreak(route: string, why: string): BrokenReplayError {
    const { bed, recordings } = this.#options;
    return new BrokenReplayError(route, why, recordings.noteBreak(bed, route, why));
  }

  #find(locator: RequestLocator): RecordedRequest {
    const { route } = locator;
    const why = this.#options.recordings.whyGivenUp(route);
    if (why !== undefined) throw new BrokenReplayError(route, why, false);
    const request = located(this.#recording?.requests ?? [], locator);
    if (!request) throw this.recordBreak(route, 'your client did not send it this time');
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
}
