/** The times that follow from `--recover-within`, on which the roll call and the judge agree. */

import { grouped } from '../../model/grouped.ts';
import { type Millis, millisToNanos, type Nanos, nanosToMillis } from '../../model/time.ts';
import { LATELY, STEADY_WORK } from '../../model/tolerances.ts';
import type { RunSettings } from '../run-description.ts';
import type { FailoverRecord } from './failover-record.ts';
import { HOLD, sightingsOf } from './routine.ts';

/** How recent a symptom must be to count as ongoing. It is a third of the wait. */
export const latelyIn = ({ recoverWithin }: RunSettings): Nanos =>
  recoverWithin === undefined
    ? LATELY
    : Math.min(LATELY, Math.max(STEADY_WORK, millisToNanos(recoverWithin) / 3));

/**
 * The longest time for which a sign of the instance's work stayed away before the fault. A worker
 * that gets a job every five seconds may show its recovery only that much later.
 */
export const usualPauseOf = (name: string, record: FailoverRecord): Nanos => {
  const { begin, traffic, loads, from, to } = record.calm;
  const isOwn = ({ instance, at }: { instance: string; at: Nanos }): boolean =>
    instance === name && from <= at && at <= to;
  const seen = [
    ...loads.filter(isOwn).map(({ request, at }) => ({ sign: request, at })),
    ...record.holds.filter(isOwn).map(({ at }) => ({ sign: HOLD, at })),
    ...sightingsOf(traffic.sentBy(name, from, to), begin),
  ];
  const bySign = grouped(seen, ({ sign }) => sign);
  const pauses = [...(record.comebacks.get(name)?.routine.signs ?? [])].flatMap((sign) => {
    const times = bySign.get(sign)?.map(({ at }) => at);
    return times ? [...times, to].map((at, index) => at - (times[index - 1] ?? from)) : [];
  });
  return pauses.length > 0 ? Math.max(...pauses) : to - from;
};

/**
 * How long to wait after the failover, so that an instance that just meets the limit can show
 * steady work. Undefined without a limit.
 */
export const waitUnderLimit = (record: FailoverRecord): Millis | undefined => {
  const { recoverWithin } = record.begin;
  if (recoverWithin === undefined) return undefined;
  const pause = Math.max(...[...record.comebacks.keys()].map((name) => usualPauseOf(name, record)));
  return recoverWithin + nanosToMillis(STEADY_WORK + 2 * pause);
};
