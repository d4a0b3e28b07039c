/** Plays the client of an interrupted request, and notices if a lock that was left keeps it out. */

import { lastingWrites } from '../../../history/call-effects.ts';
import { usesRows } from '../../../history/call-queries.ts';
import type { FollowUp } from '../../../model/app-request.ts';
import { namesKey } from '../../../model/conversation.ts';
import type { CallProfile } from '../../../model/data.ts';
import type { Interruption } from '../../../model/interrupted-writes.ts';
import type { Millis } from '../../../model/time.ts';
import { RIVAL, VICTIM } from '../../../model/trial.ts';
import type { AppCall } from '../calls/calls.ts';
import type { DataBed } from '../calls/data-bed.ts';
import type { Round } from '../trials/round.ts';
import { type LeftKeys, namesLaterTime } from './left-keys.ts';

/** A request that is this much later than usual may be waiting for a lock. */
const LATE_REPLY: Millis = 1_000;
/** A request may wait for a new primary until a timeout of its own has passed. */
const REPLY_LIMIT: Millis = 12_000;
const RETRY_PAUSE: Millis = 500;
const BLOCKED_RETRY_PAUSE: Millis = 2_000;

export interface Patience {
  /** For how long a request is repeated while it fails without any effect. */
  readonly withErrors: Millis;
  /** Waits for something that may only be late. Resolves to the time that it has waited in vain. */
  readonly awaitLate: (isDone: () => Promise<boolean>) => Promise<Millis | undefined>;
}

interface ClientOptions {
  readonly bed: DataBed;
  readonly round: Round;
  readonly profile: CallProfile;
  readonly keys: LeftKeys;
  readonly patience: Patience;
}

/**
 * - `served`: the service has given its answer, or has failed after a write.
 * - `failing`: every try has failed without any effect.
 */
export type FollowUpResult = 'served' | 'failing' | Interruption;

const replyOf = (call: AppCall) => call.returned()?.reply;

export class Client {
  readonly #options: ClientOptions;

  constructor(options: ClientOptions) {
    this.#options = options;
  }

  get #latest(): AppCall {
    return this.#options.round.made.at(-1) as AppCall;
  }

  #returnsWithin(limit: Millis, call = this.#latest): Promise<boolean> {
    return this.#options.bed.news.until(() => call.returned() !== undefined, limit);
  }

  /** The lasting locks that the latest request has asked for, without getting to its work. */
  async #locksInItsWay(): Promise<string[]> {
    const call = this.#latest;
    const queries = call.queries().filter(({ by }) => by === call.instance);
    const hasWorked =
      replyOf(call)?.outcome === 'accepted' && lastingWrites(queries).some(usesRows);
    if (hasWorked) return [];
    const isAskedFor = (key: string): boolean =>
      queries.some((query) => namesKey(query, key) && query.reply && !query.reply.error);
    return (await this.#options.keys.lastingLocks()).map(({ key }) => key).filter(isAskedFor);
  }

  /** @returns false if the latest request still waits for a lasting lock */
  async awaitReply(): Promise<boolean> {
    const { profile, keys } = this.#options;
    const late = LATE_REPLY + 2 * (profile.duration ?? 0);
    if (await this.#returnsWithin(late)) return true;
    // A request that has lost the reply to its own lock may be waiting for that.
    await keys.expireLocks();
    if ((await this.#locksInItsWay()).length > 0) return this.#returnsWithin(late);
    await this.#awaitOrGiveUp(this.#latest);
    return true;
  }

  async #awaitOrGiveUp(call: AppCall): Promise<void> {
    if (await this.#returnsWithin(REPLY_LIMIT, call)) return;
    call.abandon();
    await this.#returnsWithin(REPLY_LIMIT, call);
  }

  /** Waits until all requests and their jobs are over. */
  async finish(): Promise<void> {
    const { round } = this.#options;
    for (const call of round.made) await this.#awaitOrGiveUp(call);
    await round.finish();
  }

  /** The interrupted instance may need long to recover, so the other one gets the follow-ups. */
  async #send(followUp: FollowUp): Promise<void> {
    const { round } = this.#options;
    await round.followUp(round.made[0]?.instance === RIVAL ? VICTIM : RIVAL, followUp);
    await this.awaitReply();
  }

  /**
   * Keeps asking for a lock that has no expiry, since the service may notice that and free it. If it
   * does not, the key is deleted. It is to blame only if a request then gets another answer.
   */
  async #blockAfterWaiting(followUp: FollowUp): Promise<Interruption | undefined> {
    const { bed, keys, patience } = this.#options;
    const isLetIn = async (): Promise<boolean> => {
      const isTimeToRetry = bed.since(this.#latest.returned()?.at ?? bed.now) > BLOCKED_RETRY_PAUSE;
      if (isTimeToRetry) await this.#send(followUp);
      return (await this.#locksInItsWay()).length === 0;
    };
    const waited = await patience.awaitLate(isLetIn);
    if (waited === undefined) return undefined;
    const names = await this.#locksInItsWay();
    const mayEndLater = (await keys.lastingLocks()).some(({ after }) =>
      namesLaterTime(after?.value ?? '', bed.wallClock()),
    );
    const refusal = replyOf(this.#latest)?.inShort;
    const unblockedAt = bed.now;
    await keys.remove(names);
    if (refusal !== undefined) await this.#send(followUp);
    await this.finish();
    const { outcome, inShort } = replyOf(this.#latest) ?? {};
    const hasWritten = lastingWrites(this.#latest.queries()).some(usesRows);
    const getsThrough = outcome === 'accepted' && (inShort !== refusal || hasWritten);
    return getsThrough && !mayEndLater && names.length > 0
      ? { harm: 'blocked', names, waited, unblockedAt }
      : undefined;
  }

  async followUp(followUp: FollowUp): Promise<FollowUpResult> {
    const { bed, keys, patience } = this.#options;
    let block: Interruption | undefined;
    const hasArrived = async (): Promise<boolean> => {
      await keys.expireLocks();
      await this.#send(followUp);
      if ((await this.#locksInItsWay()).length > 0) block = await this.#blockAfterWaiting(followUp);
      if (block) return true;
      await this.finish();
      const call = this.#latest;
      return replyOf(call)?.outcome !== 'unknown' || lastingWrites(call.queries()).some(usesRows);
    };
    const isServed = await bed.until(hasArrived, patience.withErrors, RETRY_PAUSE);
    return block ?? (isServed ? 'served' : 'failing');
  }
}
