/**
 * Counts what the calls to the work address have done, as a payment provider would. An *effect* is a
 * call that changes something there, such as a charge, and that has no earlier call with the same
 * idempotency key.
 */

import { firstOfEach } from '../../../../model/grouped.ts';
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
