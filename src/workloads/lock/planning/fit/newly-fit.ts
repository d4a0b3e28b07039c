/**
 * Recognises runs that an earlier release skipped as unfit, although it already had their scenario.
 * A baseline that such a release wrote cannot have results for these runs, so the comparison must
 * not expect any.
 *
 * For example, `delayed-release` fits a custom lock on a single PostgreSQL only since the change
 * named `delayed-release-anywhere`.
 */

import { profileOf } from '../../../../model/lock-profile.ts';
import type { RunPlan } from '../../../../run/planning/plan-run.ts';
import { clientsOf } from '../../../../servers/kinds.ts';
import { lockOn } from '../plan-lock-run.ts';
import { extendsInFault } from './needs.ts';

/**
 * Whether the run was added by the change `measured-renewal`, since which the preflight measures
 * whether a lock renews its lease.
 */
const isAddedByMeasuredRenewal = ({ scenario, topology, workload: { lock } }: RunPlan): boolean => {
  const customLock = lock && lockOn(topology, lock).customLock;
  // Earlier releases did not run `kill-holder` for a custom lock on these servers.
  if (customLock && scenario.name === 'kill-holder') {
    return ['cluster', 'independent', 'other'].includes(topology);
  }
  const story = scenario.stories[topology];
  // The other runs that were added are those in which holders renew their lease during a fault.
  if (!customLock || !story || !extendsInFault(story)) return false;
  const { steering, renewal, hasLease, isObserved } = profileOf(customLock);
  // Earlier releases already knew of a renewal if the test itself asks for it, if the test cannot
  // read the servers and so had to time the lease, or if the lock belongs to a session.
  const wasKnown =
    renewal === 'on-demand' ||
    (renewal === 'by-itself' && (!isObserved || clientsOf(topology)?.sessions === true));
  // In earlier releases, these scenarios ran anyway, and waited for a renewal during the run.
  const wasAwaited =
    renewal === 'by-itself' &&
    topology !== 'postgresql-single' &&
    ['cut-off-holder', 'late-extend'].includes(scenario.name);
  const takesOrders = steering === 'orders';
  return takesOrders && hasLease && !wasKnown && !wasAwaited;
};

/**
 * Each change that made a scenario fit more locks, with a test for the runs that it added.
 * Baselines record these names among their scenarios.
 */
export const WIDENINGS: Readonly<Record<string, (plan: RunPlan) => boolean>> = {
  'measured-renewal': isAddedByMeasuredRenewal,
  'delayed-release-anywhere': ({ scenario, topology, workload }) =>
    workload.lock?.customLock !== undefined &&
    scenario.name === 'delayed-release' &&
    ['postgresql-single', 'other'].includes(topology),
};

/**
 * Whether the run was added by a change that the baseline does not know.
 * @param recorded the baseline's list of scenarios, which includes the `WIDENINGS` of its release
 */
export const isNewlyFit = (plan: RunPlan, recorded: readonly string[] = []): boolean =>
  Object.entries(WIDENINGS).some(([name, adds]) => !recorded.includes(name) && adds(plan));
