/**
 * Lists the orders in which a job waits in its queue while another request comes. No application
 * can prevent that: an order may be cancelled after its payment was requested, and before the job
 * has charged it. The result may differ from every serial order of whole calls, and proves no bug.
 */

import type { Pair } from '../../../../model/app-request.ts';
import { profilesOfTrial } from '../../../../model/call-profile.ts';
import { firstOfEach } from '../../../../model/grouped.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { SerialOrder } from '../../service/rows/observation.ts';

/** The first query of each worker's job, after the queries that have fetched it. */
const startsOfJobs = ({ requests: places }: CallProfile): CallQuery[] => {
  const work = places.filter(({ worker, isQueue }) => worker && !isQueue);
  return firstOfEach(work, ({ worker }) => worker);
};

/**
 * Whether the first request updates a table in which the jobs of the second wait. The worker's poll
 * then reads the data itself, so a job that waits after the poll has already begun.
 */
const changesPolledRows = (
  { requests: places }: CallProfile,
  { queues = [] }: CallProfile,
): boolean =>
  places.some(
    ({ worker, shape, touches = [] }) =>
      !worker && shape.startsWith('UPDATE') && touches.some((table) => queues.includes(table)),
  );

/** Varies each order of two calls, so that the first call's job begins after the second call. */
export const ordersWithLateJob = (
  pair: Pair,
  orders: readonly SerialOrder[],
  profile: CallProfile,
): SerialOrder[] =>
  orders
    .filter(({ calls }) => calls.length === 2)
    .flatMap((order) => {
      const heldSide = order.calls[0]?.side ?? 1;
      const { held, rival } = profilesOfTrial(profile, { pair, heldSide });
      if (changesPolledRows(rival, held)) return [];
      return startsOfJobs(held).map((lateJob) => ({ ...order, lateJob }));
    });
