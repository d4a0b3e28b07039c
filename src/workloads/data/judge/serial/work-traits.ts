/**
 * Concludes from the first run's calls to the work address what the application does there. That
 * decides whether the scenarios of a lock can judge it.
 */

import { profilesIn } from '../../../../model/call-profile.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import type { WorkCall } from '../../../../testbed/work-address/call-ledger.ts';
import { effectsAmong } from '../../service/rows/work-calls.ts';

export const workTraitsOf = (
  calls: readonly WorkCall[],
  profile: CallProfile,
): Pick<CallProfile, 'callsWork' | 'repeatsWork'> => {
  const subjects = effectsAmong(calls).map(({ subject }) => subject);
  // The same subject, such as an order, also recurs after each restore of the data. So the work
  // counts as repeated only if a second request, without a restore, calls the work address too.
  const callsAgain = profilesIn(profile).some(({ second }) =>
    second.some((signature) => signature.startsWith(`write ${WORK_NODE} `)),
  );
  return {
    ...(calls.length > 0 && { callsWork: true }),
    ...(callsAgain && new Set(subjects).size < subjects.length && { repeatsWork: true }),
  };
};
