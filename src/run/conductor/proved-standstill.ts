/**
 * Saves pointless waits at the end of a run. If the history so far proves a bug that blocks the
 * lock, such as a queue entry that a live session keeps, more waiting would show nothing new.
 */

import type { HistorySource } from '../../history/read-history.ts';
import { checkHistory } from '../../judge/check-history.ts';
import { isSafetyCheck } from '../../model/failures.ts';
import type { Nanos } from '../../model/time.ts';

/**
 * @param since the start of the step that waits in vain. A bug whose whole proof is older need not
 * be the cause of this wait, and does not count.
 * @param hasWaitedLong whether the run has used up its overtime
 */
export const hasProvedStandstill = async (
  history: HistorySource,
  since: Nanos,
  hasWaitedLong: boolean,
): Promise<boolean> => {
  const { checks } = await checkHistory(history);
  // The findings that count against the lock, and are about progress instead of safety.
  const blockages = checks.flatMap(({ findings }) =>
    findings.filter(({ check, counts }) => counts && !isSafetyCheck(check)),
  );
  return blockages.some(({ breach }) => {
    if (!breach) return false;
    // Until the overtime is over, another contender may yet take over a key without an expiry.
    const mayYetClear = breach.name === 'residue:no-expiry' && !hasWaitedLong;
    return !mayYetClear && breach.proof.some(({ at }) => at >= since);
  });
};
