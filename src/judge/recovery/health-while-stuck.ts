/** Judges whether the user's health check notices that an instance is stuck. */

import type { FailoverRecord } from '../../history/failover/failover-record.ts';
import type { RollCallRecord } from '../../history/roll-call.ts';
import { NEVER } from '../../history/time-span.ts';
import type { HealthWhileStuck } from '../../model/stored/recovery-result.ts';
import { nanosToMillis } from '../../model/time.ts';

/** Undefined if the test knows no health check of this instance. */
export const healthWhileStuck = (
  name: string,
  record: FailoverRecord,
  rollCall: RollCallRecord,
): HealthWhileStuck | undefined => {
  const lines = record.healthChecks.filter(({ instance }) => instance === name);
  const askedAt = rollCall.step('health')?.at ?? NEVER;
  const before = lines.findLast(({ at }) => at < record.faultAt);
  const during = lines.find(({ at }) => at > askedAt);
  if (lines.length === 0) return undefined;
  const path = lines[0]?.path;
  const check = path === undefined ? {} : { path };
  if (!during) return { ...check, result: 'unknown' };
  const seen = { ...check, afterMillis: Math.round(nanosToMillis(askedAt - record.readyAt)) };
  if (during.failure === undefined)
    return { ...seen, result: during.isRetry ? 'passes-retry' : 'passes' };
  if (!before) return { ...check, result: 'unknown' };
  return before.failure === undefined
    ? { ...seen, result: 'fails', failure: during.failure }
    : { ...seen, result: 'fails-anyway', failure: before.failure };
};
