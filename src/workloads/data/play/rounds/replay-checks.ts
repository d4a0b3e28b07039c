/**
 * Makes sure that recorded requests still do their work. A token may expire at any time, and two
 * requests that are both refused would look like a pass.
 */

import { lastingWrites, mayWrite } from '../../../../history/call-effects.ts';
import { doesWorkOf, signatureOf, usesRows } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { type Pair, SIDES, type Side } from '../../../../model/app-request.ts';
import { hasUsualAnswer } from '../../learn/recording/replay.ts';
import { namesOfWrites } from '../../learn/recording/written-names.ts';
import type { AppCall } from '../../service/calls/calls.ts';
import { usualWritesOf } from '../../service/calls/job-progress.ts';
import type { RecordedProfile, RecordedRounds } from './recorded-rounds.ts';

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
  /** The signatures of the writes that the requests of each pair have made when they were alone. */
  readonly #knownWrites = new Map<string, Set<string>>();
  /** The requests that this run has sent alone, each as its pair and its position. */
  readonly #sentAlone = new Set<string>();
  /**
   * The unusual courses that calls of the latest pair have taken, after which their request still
   * worked alone. It was the other request that caused those, so they raise no further doubt.
   */
  #cleared = { pair: '', courses: new Set<string>() };

  constructor(rounds: RecordedRounds) {
    this.#rounds = rounds;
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
      const queries = await this.#rounds.replay(`${step}-alone`, pair, side);
      for (const write of rowWritesIn(queries)) known.add(write);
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
}
