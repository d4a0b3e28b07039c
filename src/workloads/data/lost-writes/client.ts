/** Plays the client of the trial `lost-write`, which waits for its reply and then follows it up. */

import { lastingWrites, targetOf } from '../../../history/call-effects.ts';
import type { Exchange } from '../../../history/traffic.ts';
import type { CallProfile, CallQuery } from '../../../model/data.ts';
import type { Millis } from '../../../model/time.ts';
import { type AppCall, quietTimeOf } from '../calls/calls.ts';
import type { DataBed } from '../calls/data-bed.ts';
import type { CallReply } from '../clients/reply.ts';
import type { PlannedCall } from '../serial/observation.ts';
import type { Round } from '../trials/round.ts';
import { type IsReplicated, replicatedIn } from './forgotten.ts';

/** A request may wait for a replica, or for a new primary, until a timeout of its own has passed. */
const REPLY_LIMIT: Millis = 12_000;
/** Sentinel needs about ten seconds to make a restarted primary a replica. */
const RETRY_LIMIT: Millis = 40_000;
const RETRY_PAUSE: Millis = 500;

const hasReturned = (call: AppCall): boolean => call.returned() !== undefined;

/**
 * Whether the call has written anything that a failover cannot forget.
 * @param except tables that do not count
 */
export const hasChangedData = (
  call: AppCall,
  isReplicated: IsReplicated,
  except: readonly string[] = [],
): boolean =>
  lastingWrites(call.queries()).some(
    (write) => !isReplicated(write) && !except.includes(targetOf(write) ?? ''),
  );

/**
 * Whether the call has stopped short of its usual writes, although it has sent no `WAIT`, and none
 * of its queries to the lagging server has failed. A rate limit or an expired login does that, and
 * then there was nothing to forget.
 */
export const hasStoppedForOtherReason = (
  queries: readonly Exchange[],
  { requests: places }: CallProfile,
  isReplicated: IsReplicated,
): boolean => {
  const hasMetLag = queries
    .filter(isReplicated)
    .some(({ shape, reply }) => shape.startsWith('WAIT') || !reply || reply.error !== undefined);
  const isMissing = (place: CallQuery): boolean =>
    !place.worker && place.writes === true && !queries.some(({ shape }) => shape === place.shape);
  return !hasMetLag && places.some(isMissing);
};

/**
 * Whether a `WAIT` for one replica got none. If only one of two replicas is cut off, the other should
 * have confirmed the write. It was too slow, as on a busy machine, so the refusal proves nothing.
 */
export const hasMissedOtherReplica = (queries: readonly Exchange[]): boolean =>
  queries.some(({ replicas, reply }) => replicas === 1 && reply?.replicas === 0);

/**
 * Whether one of these writes has lost its reply, and was sent again on another connection. Sentinel
 * causes that when it closes the connections to its new primary. The first copy may have used up the
 * forgotten number, which the client then never gets.
 */
export const hasResentWrite = (queries: readonly Exchange[], shapes: readonly string[]): boolean =>
  queries.some(
    ({ shape, reply, connection, at }) =>
      shapes.includes(shape) &&
      !reply &&
      queries.some(
        (copy) => copy.shape === shape && copy.at > at && copy.connection !== connection,
      ),
  );

interface Try {
  readonly outcome: CallReply['outcome'] | undefined;
  readonly queries: readonly Exchange[];
}

/**
 * Whether this try has made one of these writes, and has then failed, as at a `WAIT` that got no
 * replica or lost its connection. It may have used up the forgotten number too.
 */
export const hasFailedAfterWrite = (
  { outcome, queries }: Try,
  shapes: readonly string[],
): boolean => {
  const hasFailed = outcome === 'refused' ? hasMissedOtherReplica(queries) : outcome !== 'accepted';
  return hasFailed && queries.some(({ shape, reply }) => shapes.includes(shape) && !reply?.error);
};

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
  readonly call: PlannedCall;
  /** A try that has failed after writing only to these tables is repeated. */
  readonly tablesOfAttempts: readonly string[];
  readonly beforeEachTry: () => Promise<void>;
}

/**
 * Sends the follow-up until it no longer fails, or until a failed try has changed the data.
 * @returns false if every try has failed without any effect
 */
export const sendFollowUp = (
  bed: DataBed,
  round: Round,
  options: FollowUpOptions,
): Promise<boolean> => {
  const hasArrived = async (): Promise<boolean> => {
    await options.beforeEachTry();
    await round.start(options.call);
    const call = round.made.at(-1) as AppCall;
    await awaitOrGiveUp(bed, call);
    await round.finish();
    return (
      call.returned()?.reply.outcome !== 'unknown' ||
      hasChangedData(call, replicatedIn(bed), options.tablesOfAttempts)
    );
  };
  return bed.until(hasArrived, RETRY_LIMIT, RETRY_PAUSE);
};
