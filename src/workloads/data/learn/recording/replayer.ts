/** Replays recorded requests alone, and learns their profiles. */

import { lastingWrites } from '../../../../history/call-effects.ts';
import { usesRows } from '../../../../history/call-queries.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { RecordedCall, StateLocator } from '../../../../model/stored/recorded-call.ts';
import { RIVAL, VICTIM } from '../../../../model/trial.ts';
import type { SavedData } from '../../../../testbed/stores.ts';
import type { AppCall, Calls, Rhythm } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { isSafeMethod } from '../../service/clients/raw-request.ts';
import { accessOf } from '../../service/rows/data-access.ts';
import { profileOfWarmCalls } from '../requests/learn-request.ts';
import { learnRhythm } from '../requests/learn-rhythm.ts';
import { queriesOfEveryCall } from '../requests/places.ts';
import { withoutAgedWrites } from './aged-writes.ts';
import { changesInWords } from './page-views.ts';
import {
  distinctShapesOf,
  located,
  locatorOf,
  type RecordedRequest,
  type Recording,
} from './recording.ts';
import {
  type Expectation,
  hasUsualAnswer,
  type Replay,
  sendAlone,
  sessionsOf,
  whyBroken,
} from './replay.ts';
import { varyingShapesOf } from './varying-answers.ts';
import { NO_BACKGROUND, writtenIn } from './written-names.ts';

/** `calls.rhythms` has the background at position 0, and the replayed request at this position. */
const REPLAYED_POSITION = 1;

export interface State extends StateLocator {
  readonly request: RecordedRequest;
}

/** A request, with the data on which it is sent. */
export interface RequestOnData {
  readonly request: RecordedRequest;
  readonly state: State;
  /** Absent if the request has not been watched after its reply. */
  readonly rhythm?: Rhythm | undefined;
  /** One of its writes was seen to end after its reply, although it may often be quicker. */
  readonly writesLate?: boolean | undefined;
  /** The shapes of the aged writes that its replays leave out. */
  readonly agedWrites?: readonly string[];
}

export interface Variant extends RequestOnData {
  readonly profile: CallProfile & { readonly recorded: RecordedCall };
  readonly writeShapes: readonly string[];
  /** What it does when it is sent twice. Undefined if it writes keys, whose values a replay lacks. */
  readonly effect: string | undefined;
  /** The shapes of its queries whose answers differ from one replay to the next. */
  readonly varying: readonly string[];
}

export interface ReplayedGroup {
  readonly requests: readonly RecordedRequest[];
  readonly variant: Variant;
}

export const asRecorded = (request: RecordedRequest): RequestOnData => ({
  request,
  state: { moment: 'before', request },
});

export const locatorOfState = ({ moment, request }: State): StateLocator => ({
  moment,
  request: locatorOf(request),
});

interface ReplayerOptions {
  readonly bed: DataBed;
  readonly calls: Calls;
  readonly step: string;
  /** The recording of this run. The requests to replay may come from an earlier recording. */
  readonly recording: Recording;
  readonly afterEach?: () => Promise<void>;
}

export class Replayer {
  remembered: readonly string[] = [];
  readonly bed: DataBed;
  readonly #options: ReplayerOptions;
  #indirectNames: readonly string[] | undefined;

  constructor(options: ReplayerOptions) {
    this.bed = options.bed;
    this.#options = options;
  }

  #inThisRecording(request: RecordedRequest): RecordedRequest {
    return located(this.#options.recording.requests, request) ?? request;
  }

  #dataOf({ state }: RequestOnData): SavedData {
    return this.#inThisRecording(state.request)[state.moment];
  }

  /** All that is known of the background, as the rhythm of a request that ends with its reply. */
  get background(): Rhythm {
    return this.#options.calls.rhythms[0] as Rhythm;
  }

  #rhythmOf({ rhythm, writesLate }: RequestOnData): Rhythm {
    return {
      ...this.background,
      gap: rhythm?.gap ?? 0,
      isAsync: Boolean(writesLate || rhythm?.isAsync),
    };
  }

  async #send(
    sending: RequestOnData,
    instance: string,
    afterReply?: (call: AppCall) => Promise<void>,
  ): Promise<Replay> {
    const { bed, calls, step, afterEach } = this.#options;
    const request = this.#inThisRecording(sending.request);
    calls.rhythms[REPLAYED_POSITION] = this.#rhythmOf(sending);
    calls.assign([REPLAYED_POSITION, REPLAYED_POSITION], sessionsOf(request));
    const options = { step, request, state: this.#dataOf(sending), instance, afterReply };
    const replay = await sendAlone(bed, calls, { ...options, side: 1 });
    await afterEach?.();
    return withoutAgedWrites(replay, sending.agedWrites);
  }

  #restore(data: SavedData): Promise<void> {
    return this.bed.stores.restore(data, (name) => !this.remembered.includes(name));
  }

  /** @throws StoreError */
  async replay(sending: RequestOnData, instance: string = VICTIM): Promise<Replay> {
    await this.#restore(this.#dataOf(sending));
    return this.#send(sending, instance);
  }

  /** Sends a request on the data that an earlier replay has left. */
  async sendAfter(earlier: Replay, sending: RequestOnData): Promise<Replay> {
    await this.#restore(earlier.after);
    return this.#send(sending, VICTIM);
  }

  /**
   * Replays a request, and then waits for `--settle` to see the background and any work after the
   * reply.
   */
  async watch(sending: RequestOnData): Promise<{ replay: Replay; rhythm: Rhythm | undefined }> {
    const { rhythms } = this.#options.calls;
    await this.#restore(this.#dataOf(sending));
    const replay = await this.#send(sending, VICTIM, async (call) => {
      const rhythm = await learnRhythm(this.bed, this.#options.calls, call);
      rhythms[0] = { ...this.background, ...rhythm, gap: 0, isAsync: false };
      rhythms[REPLAYED_POSITION] = rhythm;
    });
    return { replay, rhythm: rhythms[REPLAYED_POSITION] };
  }

  /**
   * What a replay has written. If an unsafe method seems to write nothing, its only write may look
   * like one of a background job, and so all writes before the reply count.
   */
  writtenBy({ request }: RequestOnData, replay: Replay): string[] {
    const written = writtenIn(replay, this.background);
    if (written.length > 0 || isSafeMethod(request.message.head.method)) return written;
    const sent = replay.sent.filter(({ at }) => at < replay.returnedAt);
    return writtenIn({ ...replay, sent }, NO_BACKGROUND);
  }

  whyBroken(sending: RequestOnData, replay: Replay, usual: Expectation): string | undefined {
    const written = this.writtenBy(sending, replay);
    return whyBroken(sending.request, { ...replay, written }, usual, this.bed.wallClock());
  }

  /** The second instance may still be cold, so a broken replay on it is tried once more. */
  async #worksOnOtherInstance(sending: RequestOnData, usual: Expectation): Promise<boolean> {
    const works = async (): Promise<boolean> =>
      this.whyBroken(sending, await this.replay(sending, RIVAL), usual) === undefined;
    return (await works()) || works();
  }

  /**
   * Replays the request a few more times, and makes its profile.
   * @param earlier a replay on the first instance that has met the expectation
   * @returns the variant, or else the reason why a further replay is broken
   */
  async learn(
    sending: RequestOnData,
    earlier: Replay,
    usual: Expectation,
  ): Promise<Variant | string> {
    const { bed } = this;
    const isSticky = !(await this.#worksOnOtherInstance(sending, usual));
    const latest = await this.replay(sending);
    const why = this.whyBroken(sending, latest, usual);
    if (why !== undefined) return why;
    const second = await this.#send(sending, isSticky ? VICTIM : RIVAL);
    const rhythm = this.#rhythmOf(sending);
    const warm = { first: [earlier, latest] as const, second, firstOnly: [], remembered: [] };
    const sent = [latest, second].flatMap((call) =>
      queriesOfEveryCall(call, call, rhythm, bed.roles),
    );
    this.#indirectNames ??= await bed.stores.indirectNames();
    const { request, state, writesLate } = sending;
    const { status, redirect, writes } = usual;
    const profile = {
      ...profileOfWarmCalls(earlier, warm, rhythm, bed.roles),
      ...(writesLate && { isAsync: true }),
      repeats: hasUsualAnswer(second.reply, usual) && this.writtenBy(sending, second).length > 0,
      access: accessOf(sent, this.#indirectNames),
      recorded: {
        request: locatorOf(request),
        state: locatorOfState(state),
        status,
        redirect,
        writes,
        ...(isSticky && { isSticky }),
      },
    };
    const writeShapes = distinctShapesOf(
      lastingWrites(queriesOfEveryCall(latest, earlier, rhythm, bed.roles)),
    );
    const effect = lastingWrites(latest.queries).every(usesRows)
      ? [latest, second]
          .map(({ reply, changes }) => `${hasUsualAnswer(reply, usual)} ${changesInWords(changes)}`)
          .join()
      : undefined;
    const varying = varyingShapesOf(earlier, latest);
    return { request, state, rhythm, writesLate, profile, writeShapes, effect, varying };
  }
}
