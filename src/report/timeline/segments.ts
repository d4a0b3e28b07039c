/**
 * Divides a hold into the segments that a timeline draws differently: `holding` while its lease is
 * valid, `past-lease` after the lease has expired, and `indeterminate` while we cannot know whether
 * the holder was still alive.
 */
import type { Hold } from '../../history/hold.ts';
import type { Nanos } from '../../model/time.ts';

export type SegmentKind = 'waiting' | 'holding' | 'past-lease' | 'indeterminate';

export interface Segment {
  readonly kind: SegmentKind;
  readonly from: Nanos;
  readonly to: Nanos;
  /** The segment begins with the hold's `enter`. */
  readonly opens?: true;
  /** The segment ends with the hold's `exit`. A dead holder has none. */
  readonly closes?: true;
  /** For a wait: it ended with a grant. */
  readonly granted?: true;
}

/**
 * The segments of the time in which the holder was certainly inside, split where its lease ends.
 */
const certainSegmentsOf = (hold: Hold): Segment[] => {
  const { enterAt, certainAt, grant } = hold;
  const leaseEnd = Math.max(enterAt, grant?.leaseEnd ?? Number.POSITIVE_INFINITY);
  const closes = hold.end === 'exit' ? { closes: true as const } : {};
  const whole = { from: enterAt, to: certainAt, opens: true as const, ...closes };
  if (leaseEnd >= certainAt) return [{ kind: 'holding', ...whole }];
  if (leaseEnd === enterAt) return [{ kind: 'past-lease', ...whole }];
  return [
    { kind: 'holding', from: enterAt, to: leaseEnd, opens: true },
    { kind: 'past-lease', from: leaseEnd, to: certainAt, ...closes },
  ];
};

/**
 * A holder that died was certainly inside until its last event, or until it was killed
 * (`certainAt`). From then until its recorded death, it is indeterminate.
 */
export const segmentsOf = (hold: Hold, end: Nanos): Segment[] => {
  const { certainAt } = hold;
  const certain = certainSegmentsOf(hold);
  const possibleEnd = latestEnd(hold, end);
  return possibleEnd > certainAt
    ? [...certain, { kind: 'indeterminate', from: certainAt, to: possibleEnd }]
    : certain;
};

/**
 * The last moment at which the holder may have been inside. If the hold never ends in the history,
 * that is `end`.
 */
export const latestEnd = (hold: Hold, end: Nanos): Nanos =>
  Math.max(hold.certainAt, hold.end === 'open' ? end : hold.endAt);
