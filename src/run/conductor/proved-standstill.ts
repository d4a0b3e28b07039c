/**
 * Saves a pointless wait at the end of a run. Normally a run waits for the lock to work again. But
 * a trial (one fault at one request) after which the lock was stuck has already waited for that. If
 * the events so far (the history) prove a bug that blocks the lock, such as a key that never
 * expires, more waiting would show nothing new.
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
  // A finding `counts` unless something excuses it. Safety checks are about harm such as two
  // holders at once, and not about a blocked lock.
  const blockages = checks.flatMap(({ findings }) =>
    findings.filter(({ check, counts }) => counts && !isSafetyCheck(check)),
  );
  // A `breach` is a proved bug, and its `proof` lists the events that show it.
  return blockages.some(({ breach }) => breach?.proof.some(({ at }) => at >= since));
};
