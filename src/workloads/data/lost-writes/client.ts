/** Plays the client of the trial `lost-write`, which waits for its reply and then follows it up. */

import type { Exchange } from '../../../history/traffic.ts';
import type { CallProfile } from '../../../model/data.ts';
import type { Millis } from '../../../model/time.ts';
import { type AppCall, quietTimeOf } from '../calls/calls.ts';
import type { DataBed } from '../calls/data-bed.ts';
import type { Round } from '../trials/round.ts';
import { REQUEST_AND_FOLLOW_UP } from '../trials/script.ts';
import { type Forgotten, familiesSpentBy } from './forgotten.ts';
import { familyOfKey, isOnAny } from './forgotten-keys.ts';
import type { Try } from './witness.ts';

/** A request may wait for a replica, or for a new primary, until a timeout of its own has passed. */
const REPLY_LIMIT: Millis = 12_000;
/** Sentinel needs about ten seconds to make a restarted primary a replica. */
const RETRY_LIMIT: Millis = 40_000;
const RETRY_PAUSE: Millis = 500;

const hasReturned = (call: AppCall): boolean => call.returned() !== undefined;

/** What the call has sent so far. A later call to the same instance does not add to it. */
export const tryOf = (call: AppCall): Try => ({
  reply: call.returned()?.reply,
  queries: call.possibleQueries(),
});

export const awaitOrGiveUp = async (bed: DataBed, call: AppCall): Promise<void> => {
  if (await bed.until(() => hasReturned(call), REPLY_LIMIT)) return;
  call.abandon();
  await bed.until(() => hasReturned(call), REPLY_LIMIT);
};

/**
 * Waits for the reply, and for what follows it as long as no job is needed for that.
 * @param hasEnqueued is waited for too, since the relay of an outbox enqueues after the reply
 */
export const awaitConfirmation = async (
  bed: DataBed,
  call: AppCall,
  profile: CallProfile,
  hasEnqueued: () => boolean,
): Promise<void> => {
  const isInTime = await bed.until(
    () => hasReturned(call),
    REPLY_LIMIT + 2 * (profile.duration ?? 0),
  );
  if (!isInTime || !profile.isAsync) return;
  const isAccepted = call.returned()?.reply.outcome === 'accepted';
  const isQuiet = (): boolean =>
    bed.since(call.queries().at(-1)?.at ?? 0) > quietTimeOf({ gap: 0 });
  await bed.until(
    () => (!isAccepted || hasEnqueued()) && isQuiet(),
    bed.invariants.settle + quietTimeOf(profile),
  );
};

interface FollowUpOptions {
  readonly forgotten: Pick<Forgotten, 'writes' | 'blamed'>;
  readonly beforeEachTry: () => Promise<void>;
  readonly isToBeJudged: (attempt: Try) => Promise<boolean>;
}

export interface FollowUps {
  /** The last try. */
  readonly judged: Try;
  /** The queries of the earlier ones whose keys the test has put back. */
  readonly undone: readonly Exchange[];
}

/**
 * Sends the follow-up until a try can be judged, or the time is up. An instance often fails once or
 * twice after a failover, and such a try may have claimed the forgotten key or drawn the forgotten
 * number. That would hide the loss from the next try, so the test puts those keys back.
 */
export const sendFollowUp = async (
  bed: DataBed,
  round: Round,
  { forgotten, beforeEachTry, isToBeJudged }: FollowUpOptions,
): Promise<FollowUps> => {
  const undone: Exchange[] = [];
  for (const began = bed.now; ; await round.wait(RETRY_PAUSE)) {
    const saved = forgotten.blamed.length > 0 ? await bed.stores.saveKeys() : undefined;
    await beforeEachTry();
    await round.start(REQUEST_AND_FOLLOW_UP[1]);
    const call = round.made.at(-1) as AppCall;
    await awaitOrGiveUp(bed, call);
    await round.finish();
    await bed.testbed.proxy.catchUp();
    const judged = tryOf(call);
    if ((await isToBeJudged(judged)) || bed.since(began) > RETRY_LIMIT) return { judged, undone };

    const spent = familiesSpentBy(
      judged.queries,
      bed.queriesOf(bed.instances, call.from),
      forgotten,
    );
    undone.push(...judged.queries.filter((query) => isOnAny(query, spent)));
    if (saved && spent.length > 0) {
      await bed.stores.restoreKeys(saved, (key) => spent.includes(familyOfKey(key)));
    }
  }
};
