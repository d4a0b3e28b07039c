/** Plays the client of a request that meets a failover. It waits for its reply, and follows it up. */

import { lastingWrites, targetOf } from '../../../../history/call-effects.ts';
import { usesRows } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import type { FollowUp } from '../../../../model/app-request.ts';
import { namesKey } from '../../../../model/conversation.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { Interruption } from '../../../../model/stored/interrupted-writes.ts';
import type { Millis } from '../../../../model/time.ts';
import { RIVAL, VICTIM } from '../../../../model/trial.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import type { AppCall } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import type { CallReply } from '../../service/clients/reply.ts';
import type { Round } from '../rounds/round.ts';
import { type Forgotten, familiesSpentBy } from './forgotten.ts';
import { familyOfKey, isOnAny } from './forgotten-keys.ts';
import { LeftKeys, namesLaterTime } from './left-keys.ts';

/** A request that is this much later than usual may be waiting for a lock. */
const LATE_REPLY: Millis = 1_000;
/** A request may wait for a replica, or for a new primary, until a timeout of its own has passed. */
export const REPLY_LIMIT: Millis = 12_000;
const RETRY_PAUSE: Millis = 500;
const BLOCKED_RETRY_PAUSE: Millis = 2_000;

/** One sending of the request or of its follow-up. */
export interface Try {
  /** Undefined if the client has given up. */
  readonly reply: Pick<CallReply, 'outcome' | 'inShort'> | undefined;
  readonly queries: readonly Exchange[];
}

export interface FollowUps {
  /** The last try. */
  readonly judged: Try;
  /** False if no try could be judged in time. */
  readonly hasEnded: boolean;
  /** The queries of the earlier tries whose keys the test has put back. */
  readonly undone: readonly Exchange[];
}

interface FollowUpOptions {
  /** For how long the client tries again. */
  readonly limit: Millis;
  readonly forgotten: Forgotten | undefined;
  readonly isToBeJudged: (attempt: Try) => Promise<boolean>;
  /** Waits for something that may only be late. Resolves to the time that it has waited in vain. */
  readonly awaitLate: (isDone: () => Promise<boolean>) => Promise<Millis | undefined>;
}

const replyOf = (call: AppCall) => call.returned()?.reply;

/** What the call has sent so far. A later call to the same instance does not add to it. */
export const tryOf = (call: AppCall): Try => ({
  reply: replyOf(call),
  queries: call.possibleQueries(),
});

/** @param logs the tables that only record attempts */
export const hasChangedData = (queries: readonly Exchange[], logs: readonly string[] = []) =>
  lastingWrites(queries).some(
    (write) =>
      (usesRows(write) || write.node === WORK_NODE) && !logs.includes(targetOf(write) ?? ''),
  );

/** Whether the service has given its answer to this try, or has failed after a write. */
export const hasArrived = ({ reply, queries }: Try, logs?: readonly string[]): boolean =>
  reply?.outcome !== 'unknown' || hasChangedData(queries, logs);

export class Client {
  readonly keys: LeftKeys;
  /** Set if a lock that was left behind has kept a follow-up out. */
  block: Interruption | undefined;
  readonly #bed: DataBed;
  readonly #round: Round;
  readonly #lateReply: Millis;

  constructor(bed: DataBed, round: Round, profile: CallProfile) {
    this.#bed = bed;
    this.#round = round;
    this.#lateReply = LATE_REPLY + 2 * (profile.duration ?? 0);
    this.keys = new LeftKeys(bed, profile);
  }

  #returnsWithin(limit: Millis, call = this.#round.latest): Promise<boolean> {
    return this.#bed.news.until(() => call.returned() !== undefined, limit);
  }

  /** The lasting locks that the latest request has asked for, without getting to its work. */
  async #locksInItsWay(): Promise<string[]> {
    const call = this.#round.latest;
    const queries = call.queries().filter(({ by }) => by === call.instance);
    if (replyOf(call)?.outcome === 'accepted' && hasChangedData(queries)) return [];
    const isAskedFor = (key: string): boolean =>
      queries.some((query) => namesKey(query, key) && query.reply && !query.reply.error);
    return (await this.keys.lastingLocks()).map(({ key }) => key).filter(isAskedFor);
  }

  /** @returns false if the latest request still waits for a lasting lock */
  async awaitReply(): Promise<boolean> {
    if (await this.#returnsWithin(this.#lateReply)) return true;
    // A request that has lost the reply to its own lock may be waiting for that.
    await this.keys.expireLocks();
    if ((await this.#locksInItsWay()).length > 0) return this.#returnsWithin(this.#lateReply);
    await this.#awaitOrGiveUp(this.#round.latest);
    return true;
  }

  async #awaitOrGiveUp(call: AppCall): Promise<void> {
    if (await this.#returnsWithin(REPLY_LIMIT, call)) return;
    call.abandon();
    await this.#returnsWithin(REPLY_LIMIT, call);
  }

  /** Waits until all requests and their jobs are over. */
  async finish(): Promise<void> {
    for (const call of this.#round.made) await this.#awaitOrGiveUp(call);
    await this.#round.finish();
    await this.#bed.testbed.proxy.catchUp();
  }

  /** The first instance may need long to recover, so the other one gets the follow-ups. */
  async #send(followUp: FollowUp): Promise<void> {
    await this.#round.followUp(this.#round.made[0]?.instance === RIVAL ? VICTIM : RIVAL, followUp);
    await this.awaitReply();
  }

  /**
   * Keeps asking for a lock that has no expiry, since the service may notice that and free it. If it
   * does not, the key is deleted. It is to blame only if a request then gets another answer.
   */
  async #blockAfterWaiting(followUp: FollowUp, { awaitLate }: FollowUpOptions) {
    const bed = this.#bed;
    const round = this.#round;
    const isLetIn = async (): Promise<boolean> => {
      const isTimeToRetry = bed.since(round.latest.returned()?.at ?? bed.now) > BLOCKED_RETRY_PAUSE;
      if (isTimeToRetry) await this.#send(followUp);
      return (await this.#locksInItsWay()).length === 0;
    };
    const waited = await awaitLate(isLetIn);
    if (waited === undefined) return undefined;
    const names = await this.#locksInItsWay();
    const mayEndLater = (await this.keys.lastingLocks()).some(({ after }) =>
      namesLaterTime(after?.value ?? '', bed.wallClock()),
    );
    const refusal = replyOf(round.latest)?.inShort;
    const unblockedAt = bed.now;
    await this.keys.remove(names);
    if (refusal !== undefined) await this.#send(followUp);
    await this.finish();
    const { outcome, inShort } = replyOf(round.latest) ?? {};
    const hasWritten = hasChangedData(round.latest.queries());
    const getsThrough = outcome === 'accepted' && (inShort !== refusal || hasWritten);
    return getsThrough && !mayEndLater && names.length > 0
      ? ({ harm: 'blocked', names, waited, unblockedAt } as const)
      : undefined;
  }

  /**
   * Sends the follow-up until a try can be judged, or the time is up. An instance often fails once or
   * twice after a failover, and such a try may have claimed a forgotten key or drawn a forgotten
   * number. That would hide the loss from the next try, so the test puts those keys back.
   */
  async followUp(followUp: FollowUp, options: FollowUpOptions): Promise<FollowUps> {
    const { limit, forgotten, isToBeJudged } = options;
    const bed = this.#bed;
    const undone: Exchange[] = [];
    for (const began = bed.now; ; await this.#round.wait(RETRY_PAUSE)) {
      const saved = forgotten?.blamed.length ? await bed.stores.saveKeys() : undefined;
      await this.keys.expireLocks();
      await this.#send(followUp);
      const isKeptOut = (await this.#locksInItsWay()).length > 0;
      if (isKeptOut) this.block = await this.#blockAfterWaiting(followUp, options);
      if (!this.block) await this.finish();
      const judged = tryOf(this.#round.latest);
      const hasEnded = this.block !== undefined || (await isToBeJudged(judged));
      if (hasEnded || bed.since(began) > limit) return { judged, hasEnded, undone };
      if (!forgotten || !saved) continue;

      const meanwhile = bed.queriesOf(bed.instances, this.#round.latest.from);
      const spent = familiesSpentBy(judged.queries, meanwhile, forgotten);
      undone.push(...judged.queries.filter((query) => isOnAny(query, spent)));
      await bed.stores.restoreKeys(saved, (key) => spent.includes(familyOfKey(key)));
    }
  }
}
