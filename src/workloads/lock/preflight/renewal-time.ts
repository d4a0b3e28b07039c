/** Measures when a holder renews its lease, so that an outage can be aimed at that moment. */

import type { LockTraits } from '../../../model/custom-lock.ts';
import type { HistoryEvent } from '../../../model/event.ts';
import { nanosToMillis } from '../../../model/time.ts';

/** An outage that lasts for more of the lease would leave no time for a promotion. */
const LATEST_SHARE = 0.8;

/** Empty if the recorded changes do not show two writes of this holder with an expiry. */
export const renewalTimeIn = (
  events: readonly HistoryEvent[],
  holder: string,
  key: string,
): Pick<LockTraits, 'renewsAfter'> => {
  const writes = events.flatMap((event) =>
    event.type === 'change' && event.by === holder && event.key === key && event.ttl ? event : [],
  );
  const renewal = writes.at(-1);
  // One query may change the key several times, as with HSET and then PEXPIRE.
  const before = writes.findLast(
    ({ node, request }) => node === renewal?.node && request !== renewal?.request,
  );
  if (renewal?.what !== 'renewed' || !before?.ttl) return {};
  return {
    renewsAfter: Math.min(LATEST_SHARE, nanosToMillis(renewal.at - before.at) / before.ttl),
  };
};
