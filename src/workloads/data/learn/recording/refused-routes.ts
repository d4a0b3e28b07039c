/**
 * Gives a second chance to the routes whose requests have all changed nothing. A client may pay for
 * an order, and then check that it cannot be cancelled. On the data from before the payment, that
 * same cancellation works, and can be raced.
 */

import { lastingWrites } from '../../../../history/call-effects.ts';
import { firstOfEach } from '../../../../model/grouped.ts';
import { isSafeMethod } from '../../service/clients/raw-request.ts';
import { obstaclesOf } from './candidate-pairs.ts';
import { distinctShapesOf, type RecordedRequest } from './recording.ts';
import type { ReplayedGroup, Replayer, RequestOnData, Variant } from './replayer.ts';
import { RouteNamer } from './routes.ts';
import { essentialAmong } from './written-names.ts';

const variantOn = async (
  sending: RequestOnData,
  replayer: Replayer,
): Promise<Variant | undefined> => {
  const { reply, queries } = await replayer.replay(sending);
  const writesOfRefusal = distinctShapesOf(lastingWrites(sending.request.sent));
  const hasNewWrite = lastingWrites(queries).some(({ shape }) => !writesOfRefusal.includes(shape));
  if (!reply.looks || reply.outcome !== 'accepted' || !hasNewWrite) return undefined;
  const { status, location } = reply.looks;
  const { replay, rhythm } = await replayer.watch(sending);
  const writes = essentialAmong(replayer.writtenBy(sending, replay));
  if (writes.length === 0) return undefined;
  const usual = { status, redirect: location && new RouteNamer().patternOf(location), writes };
  const variant = await replayer.learn({ ...sending, rhythm }, replay, usual);
  return typeof variant === 'string' ? undefined : variant;
};

/**
 * @param withoutWrites the requests of the routes that have changed nothing
 * @throws StoreError
 */
export const tryOnEarlierData = async (
  withoutWrites: readonly RecordedRequest[],
  replayed: readonly ReplayedGroup[],
  replayer: Replayer,
): Promise<ReplayedGroup[]> => {
  const found: ReplayedGroup[] = [];
  for (const request of firstOfEach(withoutWrites, ({ route, status }) => `${route} ${status}`)) {
    if (isSafeMethod(request.message.head.method) || request.hasWaited) continue;
    for (const obstacle of obstaclesOf(request, replayed)) {
      const variant = await variantOn(
        { request, state: { moment: 'before', request: obstacle } },
        replayer,
      );
      if (!variant) continue;
      found.push({ requests: [request], variant });
      break;
    }
  }
  return found;
};
