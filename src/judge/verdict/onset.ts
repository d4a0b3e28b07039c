/**
 * Says how an instance came to block its lock, or to hang. One mistake can do different harm in
 * different runs: an instance that skips its release after a loss leaves its entry behind if its
 * session survives, and only hangs if the session ends. Both runs show the same onset, by which the
 * answer joins them.
 */

import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import { isSafetyCheck } from '../../model/failures.ts';
import { processOf } from '../../model/incarnation.ts';
import type { Finding, Onset } from '../../model/verdict.ts';

const ONSETS: Readonly<Record<string, Onset>> = {
  lost: 'silent-after-loss',
  failed: 'silent-after-failed-work',
  done: 'silent-after-work',
};

/** Marks a proved bug whose instance has sent no query of the lock since its last hold ended. */
export const withOnset = (finding: Finding, { turns, traffic }: RunState): Finding => {
  const { breach, check, contenders: [accused] = [], to = NEVER } = finding;
  if (!breach || isSafetyCheck(check) || accused === undefined) return finding;
  const instance = processOf(accused);
  const hold = turns.held.findLast(
    ({ process, entered }) => process === instance && entered.at < to,
  );
  const onset = hold?.exited && ONSETS[hold.exited.how];
  if (!hold?.exited || !onset) return finding;
  // Silence shows nothing on a server whose queries the test cannot read.
  const isSilent =
    traffic.lockQueriesOf(instance, 0, hold.entered.at).length > 0 &&
    traffic.lockQueriesOf(instance, hold.exited.at, to).length === 0;
  return isSilent ? { ...finding, onset } : finding;
};
