/** The times that follow from `--recover-within`, on which the roll call and the judge agree. */

import { grouped } from '../../model/grouped.ts';
import { type Millis, type Nanos, nanosToMillis } from '../../model/time.ts';
import { STEADY_WORK } from '../../model/tolerances.ts';
import type { FailoverRecord } from './failover-record.ts';
import { isSlow, type Part } from './routine.ts';

/**
 * The longest time for which a frequent part of the instance's work stayed away before the fault. A
 * worker that gets a job every two seconds may show its recovery only that much later. A rare part
 * has its pause taken off already.
 */
export const usualPauseOf = (name: string, record: FailoverRecord): Nanos => {
  const { loads, from, to } = record.calm;
  const isOwn = ({ instance, at }: { instance: string; at: Nanos }): boolean =>
    instance === name && from <= at && at <= to;
  const timesOfMainParts = [
    ...grouped(loads.filter(isOwn), ({ request }) => request).values(),
    record.holds.filter(isOwn),
  ].map((moments) => moments.map(({ at }) => at));
  const pauses = [
    ...timesOfMainParts.flatMap((times) =>
      times.length > 0 ? [...times, to].map((at, index) => at - (times[index - 1] ?? from)) : [],
    ),
    ...partsOf(name, record).flatMap((part) => (part.pause > 0 && !isSlow(part) ? part.pause : [])),
  ];
  return pauses.length > 0 ? Math.max(...pauses) : to - from;
};

/** How long the stream needed before the fault to send each request to each instance once. */
export const usualRoundOf = ({ calm: { loads, from, to } }: FailoverRecord): Nanos => {
  const turns = new Set(loads.map(({ instance, request }) => `${instance} ${request}`));
  return loads.length === 0 ? 0 : ((to - from) * turns.size) / loads.length;
};

const partsOf = (name: string, { comebacks }: FailoverRecord): Part[] =>
  comebacks.get(name)?.parts ?? [];

/** How long a healthy instance may take to show the rarest part of its work. */
export const rarestPauseIn = (record: FailoverRecord): Nanos =>
  Math.max(
    0,
    ...[...record.comebacks.keys()]
      .flatMap((name) => partsOf(name, record))
      .map(({ pause }) => pause),
  );

/**
 * How long after the failover an instance that just meets the limit has shown steady work.
 * Undefined without a limit.
 */
export const waitUnderLimit = (record: FailoverRecord): Millis | undefined => {
  const { recoverWithin } = record.begin;
  if (recoverWithin === undefined) return undefined;
  const pause = Math.max(...[...record.comebacks.keys()].map((name) => usualPauseOf(name, record)));
  return recoverWithin + nanosToMillis(STEADY_WORK + 2 * Math.max(pause, rarestPauseIn(record)));
};

/** A limit may lengthen the wait, but never shortens it, since a slow instance would look stuck. */
export const waitUntilStuck = (record: FailoverRecord, stuckAfter: Millis): Millis =>
  Math.max(stuckAfter, waitUnderLimit(record) ?? 0);
