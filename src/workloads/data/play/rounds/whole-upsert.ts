/** Tells the user about a race within one query that the test could not make. */

import type { TrappedQuery } from '../../../../model/trap.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';

/**
 * Two upserts of a document can both insert it. The test makes that happen by holding back the
 * commit of one, which takes a transaction.
 * @param query the query whose commit the test has tried to hold back
 */
export const warnOfWholeUpsert = async (bed: DataBed, query: TrappedQuery): Promise<void> => {
  if (query.hasRun) return;
  await bed.testbed.proxy.catchUp();
  const { isOnDocuments, updatesOnConflict, target } =
    bed.run.traffic.exchange(query.id)?.traits ?? {};
  if (!isOnDocuments || !updatesOnConflict) return;
  bed.warn(
    `Two upserts into ${target} can both insert their document, unless a unique index covers their filter. The test could not try that, since it needs a replica set.`,
  );
};
