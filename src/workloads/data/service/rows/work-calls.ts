/**
 * Counts what the calls to the work address have done, as a payment provider would. An *effect* is a
 * call that changes something there, such as a charge, and that has no earlier call with the same
 * idempotency key.
 */

import { profilesIn } from '../../../../model/call-profile.ts';
import { firstOfEach } from '../../../../model/grouped.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { TableChanges } from '../../../../model/table-changes.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import type { WorkCall } from '../../../../testbed/work-address/call-ledger.ts';

export const effectsAmong = (calls: readonly WorkCall[]): WorkCall[] => {
  // A call without an idempotency key forms a group of its own.
  return firstOfEach(
    calls.filter(({ isEffect }) => isEffect),
    (call) => (call.idempotencyKey === undefined ? call : `${call.route} ${call.idempotencyKey}`),
  );
};

/** The effects as the new rows of a table, which the serial check compares like any other. */
export const tableOfEffects = (calls: readonly WorkCall[]): TableChanges[] => {
  const added = effectsAmong(calls).map(({ route }) => ({ route }));
  return added.length > 0 ? [{ table: WORK_NODE, key: [], added, removed: [] }] : [];
};

/**
 * Concludes from the first run's calls to the work address what the application does there. That
 * decides whether the scenarios of a lock can judge it.
 */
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
