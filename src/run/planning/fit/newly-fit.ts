/** Tells the runs that earlier releases skipped, mostly because they did not measure whether a lock renews. An older baseline cannot cover them. */

import { profileOf } from '../../../model/lock-profile.ts';
import { clientsOf } from '../../../servers/kinds.ts';
import type { RunPlan } from '../plan-run.ts';
import { extendsInFault } from './needs.ts';

export const isNewlyFit = ({ scenario, topology, lock: { customLock } }: RunPlan): boolean => {
  if (customLock && scenario.name === 'kill-holder') return ['cluster', 'independent', 'other'].includes(topology);
  if (customLock && scenario.name === 'delayed-release') return ['postgresql-single', 'other'].includes(topology);
  const story = scenario.stories[topology];
  if (!customLock || !story || !extendsInFault(story)) return false;
  const { steering, renewal, hasLease, isObserved } = profileOf(customLock);
  const wasKnown = renewal === 'on-demand' || (renewal === 'by-itself' && (!isObserved || clientsOf(topology)?.sessions === true));
  // These scenarios waited for a renewal in the run.
  const wasAwaited =
    renewal === 'by-itself' && topology !== 'postgresql-single' && ['cut-off-holder', 'late-extend'].includes(scenario.name);
  return steering === 'orders' && hasLease && !wasKnown && !wasAwaited;
};
