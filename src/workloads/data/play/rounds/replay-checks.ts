/**
 * Makes sure that recorded requests still do their work. A token may expire at any time, and two
 * requests that are both refused would look like a pass.
 */

import { lastingWrites, mayWrite } from '../../../../history/call-effects.ts';
import { doesWorkOf, signatureOf, usesRows } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { type Pair, SIDES, type Side } from '../../../../model/app-request.ts';
import type { Recordings } from '../../learn/recording/recordings.ts';
import { hasUsualAnswer, sendAlone, whyBroken } from '../../learn/recording/replay.ts';
import { namesOfWrites, writtenIn } from '../../learn/recording/written-names.ts';
import type { AppCall, Calls } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { usualWritesOf } from '../../service/calls/job-progress.ts';
import { HOMES } from '../../service/clients/clients.ts';
import type { RecordedProfile, RecordedRounds } from './recorded-rounds.ts';

/** After a fault, the first requests may meet dead connections. */
const TRIES = 3;
const NO_BACKGROUND = { background: [] };

interface ReplayChecksOptions {
  readonly bed: DataBed;
  readonly calls: Calls;
  readonly recordings: Recordings;
}

/**
 * Whether a call got its usual answer, and web made its usual writes. It is web that checks a
 * token, so the writes of workers do not count.
 */
const hasWorked = (call: AppCall, profile: RecordedProfile): boolean => {
  const { requests: places, recorded, first } = profile;
  if (!hasUsualAnswer(call.returned()?.reply ?? {}, recorded)) return false;
  if (doesWorkOf(first, call.signatures())) return true;
  const written = lastingWrites(call.possibleQueries()).map(({ shape }) => shape);
  const webWrites = usualWritesOf(places, undefined);
  const dataWrites = webWrites.filter(({ touches }) =>
    touches?.some((name) => recorded.writes.includes(name)),
  );
  return (dataWrites.length > 0 ? dataWrites : webWrites).every(({ shape, followedBy = shape }) =>
    written.includes(followedBy),
  );
};

/** Whether a call has sent a write to one of its usual tables, and was not refused. It may have failed. */
const triesItsWork = (call: AppCall, { recorded }: RecordedProfile): boolean => {
  const { reply } = call.returned() ?? {};
  return (
    (hasUsualAnswer(reply ?? {}, recorded) || reply?.outcome === 'unknown') &&
    namesOfWrites(call.queries().filter(mayWrite)).some((name) => recorded.writes.includes(name))
  );
};

/** Writes to caches and queues are left out, since they vary anyway. */
const rowWritesIn = (queries: readonly Exchange[]): string[] =>
  lastingWrites(queries).filter(usesRows).map(signatureOf);

/** Equal for two calls of one request that have sent the same queries, and got the same status. */
const courseOf = (call: AppCall): string =>
  [call.requestIndex, call.returned()?.reply.inShort, ...call.signatures()].join();

/** What the calls of one request in a trial are compared with. */
interface KnownBehaviour {
  readonly profile: RecordedProfile;
  /** The courses that raise no doubt, although they are unusual. */
  readonly cleared: ReadonlySet<string>;
  readonly knownWrites: ReadonlySet<string>;
}

const hasAnyWorked = (calls: readonly AppCall[], { profile, cleared }: KnownBehaviour): boolean =>
  calls.some((call) => cleared.has(courseOf(call)) || hasWorked(call, profile));

const haveAllWorkedAsBefore = (
  calls: readonly AppCall[],
  { profile, cleared, knownWrites }: KnownBehaviour,
): boolean => {
  const isAsBefore = (call: AppCall): boolean =>
    hasWorked(call, profile) &&
    rowWritesIn(call.queries()).every((write) => knownWrites.has(write));
  return calls.length > 0 && calls.every((call) => cleared.has(courseOf(call)) || isAsBefore(call));
};

export class ReplayChecks {
  readonly #rounds: RecordedRounds;
  readonly #options: ReplayChecksOptions;
  /** The signatures of the writes that the requests of each pair have made when they were alone. */
  readonly #knownWrites = new Map<string, Set<string>>();
  /** The requests that this run has sent alone, each as its pair and its position. */
  readonly #sentAlone = new Set<string>();
  /**
   * The unusual courses that calls of the latest pair have taken, after which their request still
   * worked alone. It was the other request that caused those, so they raise no further doubt.
   */
  #cleared = { pair: '', courses: new Set<string>() };

  constructor(rounds: RecordedRounds, options: ReplayChecksOptions) {
    this.#rounds = rounds;
    this.#options = options;
  }

  /**
   * Sends one side's request alone, and throws if it no longer does its work.
   * @returns the signatures of its SQL writes
   */
  async #replay(step: string, pair: Pair, side: Side, tries = TRIES): Promise<string[]> {
    const { bed, calls } = this.#options;
    const { recorded: usual } = this.#rounds.profileAt(pair[side - 1]);
    const { requests, state } = await this.#rounds.start(pair);
    const request = requests[side];
    const replay = await sendAlone(bed, calls, {
      step,
      request,
      state,
      side,
      instance: HOMES[side],
    });
    const written = writtenIn(replay, NO_BACKGROUND);
    // Under `--replay`, this command has learned nothing, and a fix may have removed writes. Then
    // only the writes that the new recording has too are expected.
    const isLearned = this.#options.recordings.facts !== undefined;
    const expected = isLearned
      ? usual.writes
      : usual.writes.filter((name) => writtenIn(request, NO_BACKGROUND).includes(name));
    const missing = expected.filter((name) => !written.includes(name));
    const why = whyBroken({
      reply: replay.reply,
      usual,
      missing,
      message: request.message,
      now: bed.wallClock(),
    });
    if (why === undefined) return rowWritesIn(replay.queries);
    if (tries === 1) throw this.#rounds.recordBreak(request.route, why);
    return this.#replay(step, pair, side, tries - 1);
  }

  #knownWritesOf(pair: Pair): Set<string> {
    return this.#knownWrites.getOrInsertComputed(
      pair.join(),
      () => new Set(pair.flatMap((index) => this.#rounds.profileAt(index).first)),
    );
  }

  /**
   * Sends those requests of a pair alone that are in doubt.
   * @returns whether one has begun to make a further write, as when it renews an ageing session
   */
  async #check(step: string, pair: Pair, isInDoubt: (index: number) => boolean): Promise<boolean> {
    const known = this.#knownWritesOf(pair);
    const { size } = known;
    for (const index of [...new Set(pair)].filter(isInDoubt)) {
      const side = SIDES[pair.indexOf(index)] as Side;
      for (const write of await this.#replay(`${step}-alone`, pair, side)) known.add(write);
      this.#sentAlone.add(`${pair} ${index}`);
    }
    return known.size > size;
  }

  /**
   * Sends each request alone, unless this run has done so for the pair.
   * @returns whether one has begun to make a further write
   * @throws BrokenReplayError
   */
  checkIfNew(step: string, pair: Pair): Promise<boolean> {
    return this.#check(step, pair, (index) => !this.#sentAlone.has(`${pair} ${index}`));
  }

  /**
   * The first call of a serial order is alone, and so shows whether its request still works.
   * @param isBeforeTrial the order is no later experiment, so its writes are those of the samples
   * @throws BrokenReplayError
   */
  async checkOrder(
    step: string,
    pair: Pair,
    [first]: readonly AppCall[],
    isBeforeTrial: boolean,
  ): Promise<void> {
    if (!first) return;
    const { requestIndex } = first;
    if (!hasWorked(first, this.#rounds.profileAt(requestIndex))) {
      await this.#check(step, pair, (index) => index === requestIndex);
    } else if (isBeforeTrial && !this.#sentAlone.has(`${pair} ${requestIndex}`)) {
      this.#sentAlone.add(`${pair} ${requestIndex}`);
      for (const write of rowWritesIn(first.queries())) this.#knownWritesOf(pair).add(write);
    }
  }

  #clearedCoursesOf(pair: Pair): Set<string> {
    if (this.#cleared.pair !== pair.join()) {
      this.#cleared = { pair: pair.join(), courses: new Set() };
    }
    return this.#cleared.courses;
  }

  /**
   * Sends each request alone whose calls in a trial do not show that it still works as it did.
   * @param mayBeReported every call must then show that, and must have made no further write
   * @returns whether one has begun to make a further write
   * @throws BrokenReplayError
   */
  async checkTrial(
    step: string,
    pair: Pair,
    made: readonly AppCall[],
    mayBeReported: boolean,
  ): Promise<boolean> {
    const cleared = this.#clearedCoursesOf(pair);
    const knownWrites = this.#knownWritesOf(pair);
    const showsItWorks = mayBeReported ? haveAllWorkedAsBefore : hasAnyWorked;
    const doubted = pair.filter((index) => {
      const calls = made.filter(({ requestIndex }) => requestIndex === index);
      return !showsItWorks(calls, { profile: this.#rounds.profileAt(index), cleared, knownWrites });
    });
    // A refusal is never cleared, since an expired token may look just the same.
    const toClear = made
      .filter(
        (call) =>
          doubted.includes(call.requestIndex) &&
          triesItsWork(call, this.#rounds.profileAt(call.requestIndex)),
      )
      .map(courseOf);
    const hasAged = await this.#check(step, pair, (index) => doubted.includes(index));
    for (const course of toClear) cleared.add(course);
    return hasAged;
  }

  /**
   * Call it after a trial in which the requests of this pair have worked. It resets the count of
   * failed replays after which a route is given up.
   */
  noteTrial(pair: Pair): void {
    for (const index of pair)
      this.#options.recordings.noteTrial(this.#rounds.profileAt(index).recorded.request.route);
  }
}
