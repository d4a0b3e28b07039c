/** Divides a hold into segments: with a lease, past the lease, and perhaps still inside. */
import type { Hold } from '../../history/holds.ts';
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
 * A dead holder was certainly inside until its last line, or until it was killed. From then to its
 * recorded death it is indeterminate.
 */
export const segmentsOf = (hold: Hold, end: Nanos): Segment[] => {
  const { enterAt, certainAt, grant } = hold;
  const leaseEnd = Math.max(enterAt, grant?.leaseEnd ?? Number.POSITIVE_INFINITY);
  const closes = hold.end === 'exit' ? { closes: true as const } : {};
  const opens = { opens: true as const };
  const possibleEnd = latestEnd(hold, end);
  const certain: Segment[] =
    leaseEnd >= certainAt
      ? [{ kind: 'holding', from: enterAt, to: certainAt, ...opens, ...closes }]
      : leaseEnd === enterAt
        ? [{ kind: 'past-lease', from: enterAt, to: certainAt, ...opens, ...closes }]
        : [
            { kind: 'holding', from: enterAt, to: leaseEnd, ...opens },
            { kind: 'past-lease', from: leaseEnd, to: certainAt, ...closes },
          ];
  return possibleEnd > certainAt
    ? [...certain, { kind: 'indeterminate', from: certainAt, to: possibleEnd }]
    : certain;
};

/**
 * The last moment at which the holder may have been inside. `end`: used if the history does not end
 * the hold.
 */
export const latestEnd = (hold: Hold, end: Nanos): Nanos =>
  Math.max(hold.certainAt, hold.end === 'open' ? end : hold.endAt);
