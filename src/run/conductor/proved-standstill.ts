/**
 * Saves pointless waits at the end of a run. If the history so far proves a bug that blocks the
 * lock, such as a queue entry that a live session keeps, more waiting would show nothing new.
 */

import type { HistorySource } from '../../history/read-history.ts';
import { checkHistory } from '../../judge/check-history.ts';
import { isSafetyCheck } from '../../model/failures.ts';
import type { Nanos } from '../../model/time.ts';

/**
 * @param since the start of the step that waits in vain. A bug whose proof is older may be another
 *   one, and does not count.
 * @param hasWaitedLong the run has no overtime left. Until then, a key without an expiry may yet be
 *   taken over.
 */
export const hasProvedStandstill = async (
  history: HistorySource,
  since: Nanos,
  hasWaitedLong: boolean,
): Promise<boolean> => {
  const { checks } = await checkHistory(history);
  const blockages = checks.flatMap(({ findings }) =>
    findings.filter(({ check, counts }) => counts && !isSafetyCheck(check)),
  );
  return blockages.some(
    ({ breach }) =>
      breach?.proof.some(({ at }) => at >= since) &&
      (hasWaitedLong || breach.name !== 'residue:no-expiry'),
  );
};
