/**
 * Saves a pointless wait at the end of a run. Normally a run waits for the lock to work again. But
 * a trial that got stuck has already waited for it. If the history so far proves a bug that blocks
 * the lock, such as a key that never expires, more waiting would show nothing new.
 */

import type { HistorySource } from '../../history/read-history.ts';
import { checkHistory } from '../../judge/check-history.ts';
import { isSafetyCheck } from '../../model/failures.ts';
import type { Nanos } from '../../model/time.ts';

/**
 * @param since the start of the trial that got stuck. A violation whose proof is older may be
 *   another bug, and does not count.
 */
export const hasProvedStandstill = async (
  history: HistorySource,
  since: Nanos,
): Promise<boolean> => {
  const { checks } = await checkHistory(history);
  const findings = checks.flatMap(({ findings }) =>
    findings.filter(({ check, counts }) => counts && !isSafetyCheck(check)),
  );
  return findings.some(({ breach }) => breach?.proof.some(({ at }) => at >= since));
};
