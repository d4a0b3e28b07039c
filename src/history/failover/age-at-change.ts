/**
 * A web service may change by itself as it ages: its warm-up ends, or the test's requests use up a
 * rate limit in its memory. A restart "cures" that too. So a fresh instance proves something only
 * if it still works at a greater age than the one at which the old instance changed.
 */

import type { Nanos } from '../../model/time.ts';
import type { FailoverRecord } from './failover-record.ts';
import { latelyIn } from './lately.ts';

/** The age of the instance when it began to behave as it still did at `overdueAt`. */
export const ageAtChangeOf = (name: string, record: FailoverRecord, overdueAt: Nanos): Nanos => {
  const { faultAt, traffic, comebacks, failedLoads, refusals } = record;
  const [firstCommand] = traffic.sentBy(name, 0, faultAt);
  // A refusal that is right has changed the instance too, and a restart may put it off.
  const failures = [...failedLoads, ...refusals.excused]
    .filter(({ instance, at }) => instance === name && at <= overdueAt)
    .sort((one, other) => one.at - other.at);
  const firstOfLastKind = failures.find(({ reply }) => reply === failures.at(-1)?.reply);
  const comeback = comebacks.get(name);
  const endsOfParts = (comeback?.parts ?? [])
    .map(({ id }) => comeback?.lastSeenAt(id, overdueAt) ?? 0)
    .filter((at) => at < overdueAt - latelyIn(record, overdueAt));
  // Parts are followed only from the roll call on, so one may also have ended during the failover.
  const hasReconnected = comeback?.reconnectedAt !== undefined;
  const earliest = hasReconnected
    ? (record.servers.promotions.at(-1)?.at ?? record.readyAt)
    : faultAt;
  return Math.max(earliest, firstOfLastKind?.from ?? 0, ...endsOfParts) - (firstCommand?.at ?? 0);
};
