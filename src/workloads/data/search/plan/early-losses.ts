/**
 * Finds where a call can lose its lock before it has touched its data. The rival is then held back
 * before its own write, so that both calls work at once. A trial that holds the first call at a
 * write misses these two bugs:
 *
 * - The call reads its fencing token after the grant, and so gets that of the next holder.
 * - Its advisory lock ends with a restart or a failover, and it works on other connections. A later
 *   hold would catch it on a connection that dies too.
 */

import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { DataTrial } from '../../../../model/stored/data-trial.ts';

type EarlyLoss = Pick<DataTrial, 'beforeReply'> & Required<Pick<DataTrial, 'at' | 'rivalAt'>>;

/**
 * A pause before the first of several reads stands for the later ones, unless that read is a check
 * at which the call gives up, such as the listing of a queue. So the last is tried too.
 * @param rivalAt the guarded write at which a second holder does most harm
 */
export const lossesBeforeToken = (
  { requests: places }: CallProfile,
  rivalAt: CallQuery,
): EarlyLoss[] => {
  const reads = places.slice(0, places.indexOf(rivalAt)).filter((at) => at.mayReadToken);
  return [...new Set([...reads.slice(-1), ...reads.slice(0, 1)])].map((at) => ({ at, rivalAt }));
};

/**
 * The server dies while the reply that grants an advisory lock is on its way, as a list of one. A
 * lock that ends with its transaction needs no such trial, since that transaction dies with it.
 */
export const lossAtGrant = ({ requests: places }: CallProfile, rivalAt: CallQuery): EarlyLoss[] =>
  places
    .slice(0, places.indexOf(rivalAt))
    .filter(({ takesLock }) => takesLock === 'session' && rivalAt.isLocked)
    .slice(-1)
    .map((at) => ({ at, beforeReply: true, rivalAt }));
