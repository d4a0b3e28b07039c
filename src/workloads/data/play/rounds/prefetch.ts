/**
 * Notices that a race of two jobs has not happened. While one job is held back, its worker may
 * fetch the second job too, and keep it in memory until the first is done. The other worker would
 * have run it at once, so the round is played again.
 */

import { isPollWithWork } from '../../../../history/background.ts';
import { hasSucceeded } from '../../../../history/call-queries.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { AppCall } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';

/** Whether the instance `held` has fetched the job of this call, and no worker has begun it. */
export const hasPrefetched = (
  bed: DataBed,
  held: string,
  call: AppCall,
  profile: CallProfile,
): boolean => {
  const work = profile.requests.filter(({ worker, isQueue }) => worker && !isQueue);
  const hasBegun = call
    .queries()
    .some(({ by, shape }) => bed.workerOf(by) && work.some((place) => place.shape === shape));
  const hasFetched = bed
    .sentBy(held, 0)
    .filter((query) => hasSucceeded(query) && Number(query.reply?.at) > call.from)
    .some((query) => query.listens || isPollWithWork(query, profile));
  return work.length > 0 && hasFetched && !hasBegun;
};
