/**
 * Replays one request of each group alone, and keeps the groups that repeat what was recorded.
 *
 * A write may have fallen into the turn of the wrong request, if its own request was waiting or had
 * left a job behind. So a replay need not repeat a write that the replay of such a request makes.
 */

import { withoutBackground } from '../../../../history/background.ts';
import { doneAt, lastingWrites } from '../../../../history/call-effects.ts';
import { usesRows } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { pause } from '../../../../model/deadline.ts';
import type { RouteLeftOut } from '../../../../model/stored/recording.ts';
import { millisToNanos, type Nanos } from '../../../../model/time.ts';
import { RIVAL } from '../../../../model/trial.ts';
import { fillsCacheAlike, mayHaveFilledCache, onlyAddsKeyedRows } from './cache-fill.ts';
import { type Group, overlap } from './groups.ts';
import { isOfJob } from './job-follower.ts';
import { haveSameItems } from './race-plan.ts';
import { distinctShapesOf, type RecordedRequest, type Recording } from './recording.ts';
import * as words from './recording-words.ts';
import { type Expectation, hasUsualAnswer, type Replay } from './replay.ts';
import {
  asRecorded,
  type ReplayedGroup,
  type Replayer,
  type RequestOnData,
  type Variant,
} from './replayer.ts';
import { UnexplainedQueries } from './unexplained-queries.ts';
import { essentialAmong, namesOfWrites, writtenIn } from './written-names.ts';

interface Attempt extends RequestOnData {
  readonly replay: Replay;
}

const writesOfJob = ({ queries, returnedAt }: Replay): Exchange[] =>
  lastingWrites(queries).filter((write) => isOfJob(write, returnedAt));

/**
 * Whether one of the replay's writes has ever ended after the reply. A thread that the request
 * starts may sometimes finish before the reply, so the recorded requests are searched too.
 */
const hasLateWrite = (group: Group, replay: Replay): boolean => {
  const shapes = lastingWrites(replay.queries).map(({ shape }) => shape);
  return [...group, { sent: replay.queries, repliedAt: replay.returnedAt }].some(
    ({ sent, repliedAt }) =>
      sent.some((query) => shapes.includes(query.shape) && doneAt(query) > repliedAt),
  );
};

export class ReplayCheck {
  readonly #replayer: Replayer;
  readonly #recording: Recording;
  readonly #attempts = new Map<Group, Attempt>();
  readonly #unexplained = new UnexplainedQueries();

  constructor(replayer: Replayer, recording: Recording) {
    this.#replayer = replayer;
    this.#recording = recording;
  }

  async #attempt(group: Group, request: RecordedRequest, isWatched: boolean): Promise<Attempt> {
    const sending = asRecorded(request);
    const result = isWatched
      ? await this.#replayer.watch(sending)
      : { replay: await this.#replayer.replay(sending) };
    const attempt = { ...sending, ...result, writesLate: hasLateWrite(group, result.replay) };
    this.#attempts.set(group, attempt);
    this.#unexplained.addReplay(group, result.replay);
    return attempt;
  }

  #attemptsOf(groups: readonly Group[]): [Group, Attempt][] {
    return groups.flatMap((group) => {
      const attempt = this.#attempts.get(group);
      return attempt ? [[group, attempt] as const] : [];
    });
  }

  #mayHaveCaused({ repliedAt }: RecordedRequest, at: Nanos): boolean {
    return repliedAt < at && at < repliedAt + millisToNanos(this.#replayer.bed.invariants.settle);
  }

  /** A watch takes `--settle`, so a request gets one only if some work has followed its reply. */
  #mayLeaveWork(request: RecordedRequest): boolean {
    const { background } = this.#replayer;
    return (
      withoutBackground(request.sent, background).some((query) =>
        isOfJob(query, request.repliedAt),
      ) ||
      lastingWrites(withoutBackground(this.#recording.strays, background)).some(({ at }) =>
        this.#mayHaveCaused(request, at),
      )
    );
  }

  /** The shapes of the writes that other requests may have made during this one's turn. */
  #writesOfOthers(request: RecordedRequest): string[] {
    const writes = [...this.#attempts].flatMap(([group, { replay }]) => {
      if (group.some((other) => overlap(request, other))) return lastingWrites(replay.queries);
      return group.some(({ repliedAt }) => repliedAt < request.from) ? writesOfJob(replay) : [];
    });
    return distinctShapesOf(writes);
  }

  /**
   * A replay must repeat the recorded answer and writes, except for writes that may belong to other
   * requests. If that leaves no write, the writes of this replay are expected.
   */
  #expectationOf(attempt: Attempt): Expectation {
    const { request, replay } = attempt;
    const replayed = this.#replayer.writtenBy(attempt, replay);
    // A long poll rightly gets another answer when nothing happens, so only a refusal counts
    // against it.
    const isTurnedAway = request.hasWaited
      ? replay.reply.outcome === 'refused'
      : !hasUsualAnswer(replay.reply, request);
    const ofOthers = isTurnedAway ? [] : this.#writesOfOthers(request);
    const writes = lastingWrites(request.sent);
    const surelyOwnWrites = writes.filter(({ shape }) => !ofOthers.includes(shape));
    const isOwn = (name: string): boolean =>
      surelyOwnWrites.length === writes.length ||
      replayed.includes(name) ||
      namesOfWrites(surelyOwnWrites).includes(name);
    const own = writtenIn(request, this.#replayer.background).filter(isOwn);
    return {
      status: request.status,
      redirect: request.redirect,
      writes: essentialAmong(own.length > 0 ? own : replayed),
    };
  }

  #whyBroken(attempt: Attempt, usual: Expectation): string | undefined {
    return usual.writes.length > 0
      ? this.#replayer.whyBroken(attempt, attempt.replay, usual)
      : undefined;
  }

  /** @returns the groups that the recording gives no reason to watch */
  async #watchWhereNeeded(groups: readonly Group[]): Promise<Group[]> {
    for (const group of groups) {
      // One watch is enough to tell background jobs from the work of requests.
      const showsBackground = group === groups[0] && this.#recording.hasOtherActivity;
      if (showsBackground || this.#mayLeaveWork(group[0]))
        await this.#attempt(group, group[0], true);
    }
    return groups.filter((group) => !this.#attempts.has(group));
  }

  /**
   * A recorded write that no replay has repeated may be the late work of an earlier request. One
   * wait for `--settle` shows whether the replays have left any work, and only then is each of
   * those requests watched.
   */
  async #watchBeforeMissingWrites(
    unwatched: readonly Group[],
    replayedSince: Nanos,
  ): Promise<void> {
    const { bed, background } = this.#replayer;
    const unexplainedAmong = (queries: readonly Exchange[]): Exchange[] =>
      this.#unexplained.among(withoutBackground(queries, background));
    const missing = unexplainedAmong(this.#recording.writes);
    const suspects = this.#attemptsOf(unwatched).filter(([group]) =>
      group.some((request) => missing.some(({ at }) => this.#mayHaveCaused(request, at))),
    );
    if (suspects.length === 0) return;
    const lastReply = Math.max(...suspects.map(([, { replay }]) => replay.returnedAt));
    await pause(Math.max(0, bed.invariants.settle - bed.since(lastReply)), bed.signal);
    if (unexplainedAmong(bed.queriesOf(bed.instances, replayedSince)).length === 0) return;
    for (const [group, { request }] of suspects) await this.#attempt(group, request, true);
  }

  /**
   * The expectation, without the tables that an instance writes only once, as when it reserves a
   * block of ids. Two signs must show that: another recorded request of the route lacks those
   * writes too, and the other instance makes them in its own first replay.
   */
  async #withoutFirstWrites(group: Group, attempt: Attempt): Promise<Expectation> {
    const replayer = this.#replayer;
    const usual = this.#expectationOf(attempt);
    const written = replayer.writtenBy(attempt, attempt.replay);
    const missing = usual.writes.filter((name) => !written.includes(name));
    const withoutMissing = {
      ...usual,
      writes: usual.writes.filter((name) => written.includes(name)),
    };
    const wasRecordedWithoutMissing = this.#recording.requests.some(
      ({ route, status, tables }) =>
        route === group[0].route &&
        status === usual.status &&
        haveSameItems(tables, withoutMissing.writes),
    );
    if (
      missing.length === 0 ||
      withoutMissing.writes.length === 0 ||
      !wasRecordedWithoutMissing ||
      this.#whyBroken(attempt, withoutMissing)
    )
      return usual;
    // The other instance is tried with these tables left out of every restore, since both would
    // otherwise get the same block of ids. They stay `remembered` if its replay works.
    const { remembered } = replayer;
    const ofReplays = [...this.#attempts.values()].flatMap(({ replay }) => replay.tables);
    replayer.remembered = [...remembered, ...missing.filter((name) => !ofReplays.includes(name))];
    await replayer.bed.stores.restore(this.#recording.end, (name) => !remembered.includes(name));
    if (replayer.whyBroken(attempt, await replayer.replay(attempt, RIVAL), usual)) {
      replayer.remembered = remembered;
      return usual;
    }
    replayer.bed.warn(words.writesOnce(group[0].route, missing));
    return withoutMissing;
  }

  async #learn(group: Group, attempt: Attempt): Promise<Variant | RouteLeftOut> {
    const { route, hasWaited } = attempt.request;
    const hasReply = Boolean(attempt.replay.reply.looks);
    if (hasWaited && !hasReply) return { route, why: words.IS_LONG_POLL };
    const usual = await this.#withoutFirstWrites(group, attempt);
    if (usual.writes.length === 0)
      return { route, why: hasWaited ? words.IS_LONG_POLL : words.CHANGES_NOTHING };
    const result =
      this.#whyBroken(attempt, usual) ??
      (await this.#replayer.learn(attempt, attempt.replay, usual));
    return typeof result === 'string' ? { route, why: result, isBroken: true } : result;
  }

  /**
   * If the replay is broken, this tries the last request of the group. That one has the newest
   * login token, and its session has not been replaced. Even the same request may work now, if it
   * needs a file that the replays of earlier requests have written.
   */
  async #learnAny(group: Group, attempt: Attempt): Promise<Variant | RouteLeftOut> {
    const result = await this.#learn(group, attempt);
    const last = group.at(-1) as RecordedRequest;
    if (!('isBroken' in result)) return result;
    const isWatched = attempt.rhythm?.isAsync || this.#mayLeaveWork(last);
    return this.#learn(group, await this.#attempt(group, last, isWatched));
  }

  /**
   * Takes the groups that have only filled a cache out of the attempts. Call it before the second
   * instance gets other requests, which may fill the same cache.
   */
  async #leaveOutCacheFills(groups: readonly Group[]): Promise<RouteLeftOut[]> {
    const leftOut: RouteLeftOut[] = [];
    for (const [group, attempt] of this.#attemptsOf(groups)) {
      const { request, replay } = attempt;
      if (!mayHaveFilledCache(request, replay)) continue;
      const recorded = this.#replayer.bed.stores.changesBetween(request.before, request.after);
      if (!onlyAddsKeyedRows(recorded)) continue;
      const onOtherInstance = await this.#replayer.replay(attempt, RIVAL);
      this.#unexplained.addReplay(group, onOtherInstance);
      if (!fillsCacheAlike(request, recorded, onOtherInstance)) continue;
      this.#attempts.delete(group);
      leftOut.push({ route: group[0].route, why: words.fillsCache(request.tables) });
    }
    return leftOut;
  }

  #warnOfStrays(): void {
    const { bed, background } = this.#replayer;
    const { strays, requests } = this.#recording;
    const ofJobs = [...this.#attempts.values()].flatMap(({ replay }) =>
      namesOfWrites(writesOfJob(replay)),
    );
    const waiting = requests.filter(({ hasWaited }) => hasWaited);
    const writes = lastingWrites(withoutBackground(strays, background)).filter(
      (write) =>
        usesRows(write) && !waiting.some(({ from, to }) => from <= write.at && write.at <= to),
    );
    const names = namesOfWrites(writes).filter((name) => !ofJobs.includes(name));
    if (names.length > 0) bed.warn(words.strayWrites(names));
  }

  /** @throws StoreError */
  async check(
    groups: readonly Group[],
  ): Promise<{ replayed: ReplayedGroup[]; leftOut: RouteLeftOut[] }> {
    const unwatched = await this.#watchWhereNeeded(groups);
    const began = this.#replayer.bed.now;
    // In the recorded order, a job could fall into the same turn again, and pass for a part of it.
    for (const group of unwatched.toReversed()) await this.#attempt(group, group[0], false);
    const leftOut = await this.#leaveOutCacheFills(groups);
    await this.#watchBeforeMissingWrites(unwatched, began);
    const replayed: ReplayedGroup[] = [];
    for (const [group, attempt] of this.#attemptsOf(groups)) {
      const result = await this.#learnAny(group, attempt);
      if ('profile' in result) replayed.push({ requests: group, variant: result });
      else leftOut.push(result);
    }
    this.#warnOfStrays();
    return { replayed, leftOut };
  }
}
