/**
 * Tells the runs that an earlier release skipped, although it had their scenario. A baseline of
 * that release cannot cover them.
 */

import { profileOf } from '../../../../model/lock-profile.ts';
import type { RunPlan } from '../../../../run/planning/plan-run.ts';
import { clientsOf } from '../../../../servers/kinds.ts';
import { lockOn } from '../plan-lock-run.ts';
import { extendsInFault } from './needs.ts';

const needsMeasuredRenewal = ({ scenario, topology, workload: { lock } }: RunPlan): boolean => {
  const customLock = lock && lockOn(topology, lock).customLock;
  if (customLock && scenario.name === 'kill-holder') {
    return ['cluster', 'independent', 'other'].includes(topology);
  }
  const story = scenario.stories[topology];
  if (!customLock || !story || !extendsInFault(story)) return false;
  const { steering, renewal, hasLease, isObserved } = profileOf(customLock);
  const wasKnown =
    renewal === 'on-demand' ||
    (renewal === 'by-itself' && (!isObserved || clientsOf(topology)?.sessions === true));
  // These scenarios waited for a renewal in the run.
  const wasAwaited =
    renewal === 'by-itself' &&
    topology !== 'postgresql-single' &&
    ['cut-off-holder', 'late-extend'].includes(scenario.name);
  return steering === 'orders' && hasLease && !wasKnown && !wasAwaited;
};

/**
 * Each change that made a scenario fit more locks, with the runs that it added. Baselines record
 * these names among their scenarios.
 */
export const WIDENINGS: Readonly<Record<string, (plan: RunPlan) => boolean>> = {
  'measured-renewal': needsMeasuredRenewal,
  'delayed-release-anywhere': ({ scenario, topology, workload }) =>
    workload.lock?.customLock !== undefined &&
    scenario.name === 'delayed-release' &&
    ['postgresql-single', 'other'].includes(topology),
};

/** `recorded`: the names that the baseline knows. */
export const isNewlyFit = (plan: RunPlan, recorded: readonly string[] = []): boolean =>
  Object.entries(WIDENINGS).some(([name, adds]) => !recorded.includes(name) && adds(plan));
