/**
 * Decides whether a run has really tested a lock whose every attempt is recorded. It demands:
 * - The lock was granted, and others tried to acquire it during a hold.
 * - Each required fault hit a lock that was in use, while another contender could have got in.
 * - No holder lost its lock and worked on, with only luck preventing an overlap.
 */

import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import { plural } from '../../../model/phrases.ts';
import type { CheckResult } from '../../../model/verdict.ts';
import { attemptsIn } from './challenges.ts';
import { contendedReadsIn, unusedContractIn, wasContended } from './contention.ts';
import {
  type CoverageRule,
  type FaultCoverage,
  faultCoverageOf,
  hasCheckFailed,
  requiredFaultsOf,
} from './coverage-rule.ts';
import { faultOnLock, hasLeftInTime, refusedStepsIn } from './fault-on-lock.ts';
import { spoiledRenewalsIn } from './spoiled-renewals.ts';
import { unmetLossesOfGrants } from './unmet-losses.ts';

const isOptimistic = ({ begin }: RunState): boolean => begin.stores === 'compare';

const countsOf = (run: RunState) => {
  const { all, acquires, unanswered } = run.grants;
  const attempts = [...acquires, ...unanswered.map((invoked) => ({ invoked, line: NEVER }))].filter(
    ({ invoked }) => invoked?.event.f === 'acquire',
  );
  // The test cuts a blocking acquire into attempts of its own, although the lock was asked once.
  const countedWaiters = new Set<string>();
  const contended = attempts.filter((attempt) => {
    const { invoked, line } = attempt;
    if (!invoked) return false;
    const { writer } = invoked.event;
    const wasCounted = countedWaiters.delete(writer);
    const counts = !wasCounted && wasContended(invoked, line, run);
    const goesOn = 'outcome' in attempt && 'waits' in attempt.outcome;
    if (goesOn && (wasCounted || counts)) countedWaiters.add(writer);
    return counts;
  });
  return {
    grants: all.length,
    attempts: attempts.length,
    contended: contended.length + (isOptimistic(run) ? contendedReadsIn(run).length : 0),
  };
};

type Counts = ReturnType<typeof countsOf>;

const whyUncontended = ({ grants, attempts, contended }: Counts, run: RunState): string[] => {
  const { all } = run.holds;
  // Without recorded attempts, a key that two contenders held is the only sign of contention.
  if (attempts === 0 && all.length > 0) {
    return all.some(({ contender, next }) => next && next.contender !== contender)
      ? []
      : ['No two instances ever had the same lock, so nothing was tested. Let them use one key.'];
  }
  if (grants === 0) {
    return [
      "Nobody was ever granted the lock, so nothing was tested. Run the scenario `baseline`, and read `logs` in the run's folder.",
    ];
  }
  if (contended > 0 || requiredFaultsOf(run).some((fault) => hasLeftInTime(fault, run))) return [];
  const reason = isOptimistic(run)
    ? 'No two ever changed the same'
    : 'Nobody ever wanted the lock while another was inside';
  return [
    `${reason}, so nothing was tested. Try more --contenders, or a longer \`hold\` in a scenario file.`,
  ];
};

const measuredOf = (
  { required, met }: FaultCoverage,
  { grants, attempts, contended }: Counts,
  run: RunState,
): CheckResult['measured'] => {
  if (required > 0) {
    const wasRefused = met === 0 && refusedStepsIn(run).length > 0;
    return {
      what: 'faults while the lock was in use',
      value: wasRefused ? 'none: it was refused' : `${met} of ${required}`,
    };
  }
  if (attempts === 0) return { what: 'attempts', value: 'not recorded' };
  const what = isOptimistic(run)
    ? 'attempts on what another was changing'
    : 'attempts while another was inside';
  return { what, value: `${contended} for ${plural(grants, 'grant')}` };
};

export const lockCoverage: CoverageRule = (run, before) => {
  const attempts = attemptsIn(run);
  const faults = faultCoverageOf(run, 'a live lock', (fault) =>
    faultOnLock(fault, attempts, run, before),
  );
  const counts = countsOf(run);
  const losses = unmetLossesOfGrants(run, before);
  // A lock that lets nobody in cannot get through its scenario, which is then no gap.
  const isAvailable = !hasCheckFailed(before, 'liveness');
  return {
    faults,
    measured: measuredOf(faults, counts, run),
    // A holder that was stopped early has spent no time without its lock.
    values: { ...counts, lostUnmet: losses.filter(({ from, to }) => from !== to).length },
    gaps: [
      ...losses,
      ...spoiledRenewalsIn(run),
      ...(isAvailable ? unusedContractIn(run) : []),
      // Holders that have overlapped were rivals, even if all of them asked before any was inside.
      ...(hasCheckFailed(before, 'mutual-exclusion') ? [] : whyUncontended(counts, run)),
      ...faults.gaps,
      ...(isAvailable ? faults.neverInjected : []),
    ],
  };
};
