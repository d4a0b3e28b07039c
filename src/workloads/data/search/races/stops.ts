/** Lists the places of a call that its walks go along. */

import { effectsIn, isSameTrap } from '../../../../model/call-profile.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import { ofRole } from '../plan/plan-data.ts';

/** The places of web, or of this worker, at which a trap can hold a usual call. */
export const placesToWalk = (
  profile: CallProfile,
  worker: string | undefined,
  isSelf: boolean,
): CallQuery[] => {
  // A queue handles all jobs alike, so its own races show in the first job of a single request.
  const isRedundantQueueQuery = ({ isQueue, count }: CallQuery) =>
    isQueue && (!isSelf || count > 1);
  const places = ofRole(profile, worker).requests.filter(
    (place) =>
      !place.isFirstOnly && !isRedundantQueueQuery(place) && !place.shape.endsWith('UNSUBSCRIBE'),
  );
  // Each worker counts its own queries, so two jobs of a call may have the same place.
  return places.filter(
    (place) => !worker || place === places.find((other) => isSameTrap(place, other)),
  );
};

/**
 * The effects of web that may start the call's job, which then races with the rest of the call.
 * Those are the effects that write to a known queue, or all effects if none does.
 */
export const jobStartsIn = (profile: CallProfile): CallQuery[] => {
  const { requests: places, isAsync, queues = [] } = ofRole(profile, undefined);
  if (!isAsync) return [];
  const effects = effectsIn(places);
  const enqueues = effects.filter((effect) => {
    const earlier = places
      .slice(0, places.indexOf(effect))
      .filter(({ node }) => node === effect.node);
    const transaction = earlier.slice(
      earlier.findLastIndex((place) => effects.includes(place)) + 1,
    );
    return [...transaction, effect].some(
      ({ writes, touches = [] }) => writes && touches.some((name) => queues.includes(name)),
    );
  });
  return enqueues.length > 0 ? enqueues : effects;
};
