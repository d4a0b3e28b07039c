/** Plans the trials that hold the rival back too, at the places of rival-places.ts. */

import type { TrialOutcome } from '../../judge/trials/trial-outcome.ts';
import { type DataCase, slugOf, varied } from './plan-data.ts';

/** The trials that a passed trial has shown to be needed. Each is the same, but holds both calls. */
export const rivalHoldsAfter = (
  passed: DataCase,
  outcome: TrialOutcome | undefined,
): DataCase[] => {
  const { rivalPlaces = [] } = outcome?.result === 'holds' ? outcome : {};
  return rivalPlaces.map((rivalAt, index) => ({
    ...varied(passed, { rivalAt }),
    name: `${passed.name}-and-other-at-${slugOf(rivalAt)}${index > 0 ? `-${index + 1}` : ''}`,
  }));
};
