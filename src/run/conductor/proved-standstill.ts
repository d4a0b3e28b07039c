/**
 * A trial that gets stuck has already waited for the lock. If a broken duty explains that, the run
 * need not wait for a recovery too.
 */
import type { HistorySource } from '../../history/read-history.ts';
import { checkHistory } from '../../judge/check-history.ts';
import { isSafetyCheck } from '../../model/failures.ts';
import type { Nanos } from '../../model/time.ts';

/** `since`: the start of that trial. An earlier breach may be another bug. */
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
