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
import { BUSY_DELAY } from '../../model/tolerances.ts';
import type { Finding, Onset } from '../../model/verdict.ts';

const ONSETS: Readonly<Record<string, Onset>> = {
  lost: 'silent-after-loss',
  failed: 'silent-after-failed-work',
  done: 'silent-after-work',
};

const onsetOf = (instance: string, run: RunState): Onset | undefined => {
  const { turns, traffic, faults, entries } = run;
  const hold = turns.held.findLast(({ process }) => process === instance);
  if (!hold?.exited || hold.died) return undefined;
  // Silence shows nothing while a fault may swallow the queries, or if the test cannot read them.
  const hadItsChance =
    hold.exited.at < entries.end - BUSY_DELAY &&
    faults.disturbing(instance, 'servers', entries.end - BUSY_DELAY).length === 0 &&
    traffic.lockQueriesOf(instance, 0, hold.entered.at).length > 0;
  const isSilent = traffic.lockQueriesOf(instance, hold.exited.at, NEVER).length === 0;
  return hadItsChance && isSilent ? ONSETS[hold.exited.how] : undefined;
};

/**
 * Marks a blocked lock or a hang, if the accused instance has sent no query of the lock since its
 * last hold ended. A standstill without a proof accuses nobody, so any instance can show its onset.
 */
export const withOnset = (finding: Finding, run: RunState): Finding => {
  const { breach, check, counts, contenders } = finding;
  if (!counts || (breach ? isSafetyCheck(check) : check !== 'liveness')) return finding;
  const suspects = breach ? contenders.slice(0, 1) : run.begin.contenders;
  const onset = suspects.map((name) => onsetOf(processOf(name), run)).find(Boolean);
  return onset ? { ...finding, onset } : finding;
};
