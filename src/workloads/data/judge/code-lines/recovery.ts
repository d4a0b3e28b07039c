/**
 * Decides whether a failed query has left anything behind that could change a later trial. Few
 * applications have tested their handling of such an error.
 */

import { useOf } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { AppCall } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';

/**
 * Whether the failed query may belong to a job. A job may be retried at any later time, from a
 * timer that no restore reaches. In a web instance that runs jobs too, the reply decides: if the
 * client has got an error, the query was that of the request itself.
 */
export const mayBeRetried = (
  bed: DataBed,
  failed: Exchange,
  call: AppCall,
  profile: CallProfile,
): boolean =>
  bed.isSelfDriven ||
  bed.workers.includes(failed.by) ||
  (profile.isAsync && !profile.isAsyncInWorkers && call.returned()?.reply.outcome === 'accepted');

/** Whether these queries have left a transaction open, or the lock of a session taken. */
export const holdsAnything = (bed: DataBed, sent: readonly Exchange[]): boolean =>
  sent.some((query, index) => {
    const { transaction, takesLock } = query.traits;
    if ((transaction !== 'begin' && takesLock !== 'session') || bed.isConnectionClosed(query))
      return false;
    const endsIt = (later: Exchange): boolean =>
      takesLock === 'session'
        ? later.traits.releasesLock === true && !later.reply?.error
        : later.traits.transaction === 'rollback' || useOf(later) === 'commit';
    return !sent
      .slice(index)
      .some((later) => later.connection === query.connection && endsIt(later));
  });

/**
 * A connection that is neither closed nor used again, not even for a rollback, may be lost to its
 * pool.
 */
export const mayHaveLeaked = (bed: DataBed, failed: Exchange): boolean =>
  !bed.isConnectionClosed(failed) &&
  !bed
    .sentBy(failed.by, failed.at)
    .some(({ connection, line }) => connection === failed.connection && line > failed.line);
