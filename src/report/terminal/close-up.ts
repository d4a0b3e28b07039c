/**
 * Crops a long timeline to the part that explains an overlap. In a terminal, a short overlap in a
 * long run would otherwise vanish in one column. The close-up runs from the first holder's entry
 * until shortly after the overlap.
 */

import { millisToNanos } from '../../model/time.ts';
import type { Finding } from '../../model/verdict.ts';
import type { Timeline, TimelineLane } from '../timeline/timeline.ts';

interface DrawnSpan {
  readonly from: number;
  readonly to: number;
}

/** The margin on each side: a part of the span, and at least half a second. */
const MARGIN_SHARE = 0.15;
const MIN_MARGIN = millisToNanos(500);
/** An overlap that covers this part of the timeline is readable without a close-up. */
const READABLE_SHARE = 0.02;
/** The whole is drawn unless the close-up is at least this many times as detailed. */
const MIN_ZOOM = 2;

/**
 * Crops the timeline around the overlap that the finding describes. Returns the same timeline if a
 * close-up would show little more.
 */
export const closeUp = (timeline: Timeline, { key, contenders, from, to }: Finding): Timeline => {
  const lanes = timeline.keys.find((keyTimeline) => keyTimeline.key === key)?.lanes;
  const fullLength = timeline.to - timeline.from;
  if (
    !lanes ||
    from === undefined ||
    to === undefined ||
    to - from >= READABLE_SHARE * fullLength
  ) {
    return timeline;
  }
  const start = firstEnterTime(
    lanes.filter(({ contender }) => contenders.includes(contender)),
    from,
  );
  const margin = Math.max(MIN_MARGIN, MARGIN_SHARE * (to - start));
  const shown = {
    from: Math.max(timeline.from, start - margin),
    to: Math.min(timeline.to, to + margin),
  };
  if (shown.to <= shown.from || (shown.to - shown.from) * MIN_ZOOM > fullLength) return timeline;
  return cropTo(timeline, shown);
};

/** When the earliest of the overlapping holders entered its critical section. */
const firstEnterTime = (lanes: readonly TimelineLane[], overlapStart: number): number =>
  Math.min(
    overlapStart,
    ...lanes.flatMap(
      ({ segments }) =>
        segments.findLast(({ opens, from }) => opens && from <= overlapStart)?.from ?? [],
    ),
  );

const cropTo = (timeline: Timeline, shown: DrawnSpan): Timeline => {
  const within = <Part extends DrawnSpan>(parts: readonly Part[]): Part[] =>
    parts.filter(({ from, to }) => to >= shown.from && from <= shown.to);
  return {
    ...timeline,
    ...shown,
    keys: timeline.keys.map((key) => ({
      ...key,
      lanes: key.lanes.map((lane) => ({
        ...lane,
        segments: within(lane.segments).map((segment) => {
          // `opens` and `closes` mark a holder's entry and exit. Drop those that are cropped away.
          const { opens, closes, ...rest } = segment;
          return {
            ...rest,
            ...(opens && segment.from >= shown.from ? { opens } : {}),
            ...(closes && segment.to <= shown.to ? { closes } : {}),
          };
        }),
        pauses: within(lane.pauses),
      })),
      overlaps: within(key.overlaps),
    })),
    nemesis: within(timeline.nemesis),
  };
};
