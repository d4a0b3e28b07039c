/**
 * Converts a run's timeline to a picture. Bars are tuples with rounded times, because a run can
 * have very many.
 */
import { STORE } from '../../history/entries.ts';
import { grouped } from '../../model/grouped.ts';
import type { Nanos } from '../../model/time.ts';
import type { NemesisMark } from '../timeline/nemesis-marks.ts';
import type { NodeKey } from '../timeline/node-keys.ts';
import type { KeyTimeline, Timeline } from '../timeline/timeline.ts';
import type { Bar, Picture, PictureLane, PictureTime } from './picture-data.ts';

/** From nanoseconds to milliseconds since `zero`, with two decimals. */
export const pictureTimeFrom =
  (zero: Nanos) =>
  (moment: Nanos): PictureTime =>
    Math.round((moment - zero) / 1e4) / 100;

const byTime = (bars: readonly Bar[]): Bar[] =>
  bars.toSorted(([, first], [, second]) => first - second);

/** The share of the picture's width that is reserved for the label of a fault. */
const LABEL_SHARE = 0.16;

/**
 * Puts faults into as few lanes as possible without collisions. A short bar still occupies its lane
 * for the stretch of the time axis that its label covers.
 */
export const faultLanes = (
  marks: readonly NemesisMark[],
  pictureTime: (moment: Nanos) => PictureTime,
  axisLength: PictureTime,
): PictureLane[] => {
  const lanes: Bar[][] = [];
  const occupiedUntil = (bar: Bar | undefined): PictureTime => {
    if (!bar) return Number.NEGATIVE_INFINITY;
    const [, start, end] = bar;
    return Math.max(end, start + LABEL_SHARE * axisLength);
  };
  for (const { kind, from, to, label } of marks) {
    const freeLane = lanes.find((bars) => occupiedUntil(bars.at(-1)) < pictureTime(from)) ?? [];
    const isNewLane = freeLane.length === 0;
    if (isNewLane) lanes.push(freeLane);
    freeLane.push([kind, pictureTime(from), pictureTime(to), label]);
  }
  return lanes.map((bars, index) => ({ name: index === 0 ? 'faults' : '', bars }));
};

const BAR_OF_SOURCE = { changes: 'key', readings: 'seen-key' } as const;

/**
 * The lanes for one lock key. Each process gets one with its waits, holds and pauses. Each server
 * gets a lane that shows whose key it stored at each time.
 */
const lanesOf = (
  { key, lanes }: KeyTimeline,
  nodeKeys: readonly NodeKey[],
  pictureTime: (moment: Nanos) => PictureTime,
  hasSeveralKeys: boolean,
): PictureLane[] => {
  const lane = (party: string, bars: readonly Bar[]): PictureLane => ({
    // The key comes first, because the page cuts off the beginning of a long name.
    name: hasSeveralKeys ? `${key}: ${party}` : party,
    key,
    bars: byTime(bars),
  });
  const contenders = lanes.map(({ contender, segments, pauses }) =>
    lane(
      contender,
      [...segments, ...pauses].map(({ kind, from, to }) => [
        kind,
        pictureTime(from),
        pictureTime(to),
      ]),
    ),
  );
  const servers = [...grouped(nodeKeys, ({ node }) => node)]
    .toSorted(([first], [second]) => first.localeCompare(second, 'en', { numeric: true }))
    .map(([node, stored]) =>
      lane(
        node === STORE ? 'the cluster' : node,
        stored.map(({ source, from, to, contender = '' }) => [
          BAR_OF_SOURCE[source],
          pictureTime(from),
          pictureTime(to),
          contender,
        ]),
      ),
    );
  return [...contenders, ...servers];
};

export const pictureOf = (
  { zero, from, to, keys, nemesis: faults }: Timeline,
  nodeKeysOf: (key: string) => readonly NodeKey[],
  shows: Picture['shows'],
): Picture => {
  const pictureTime = pictureTimeFrom(zero);
  const shownKeysOf = (key: string): NodeKey[] =>
    nodeKeysOf(key).filter((stored) => stored.to >= from && stored.from <= to);
  // Only a segment of waiting that ended in a grant has `granted`.
  const waits = keys.flatMap(({ lanes }) =>
    lanes.flatMap(({ segments }) =>
      segments.flatMap((wait) =>
        wait.granted
          ? [[pictureTime(wait.to), pictureTime(wait.to) - pictureTime(wait.from)] as const]
          : [],
      ),
    ),
  );
  return {
    shows,
    from: pictureTime(from),
    to: pictureTime(to),
    lanes: [
      ...faultLanes(faults, pictureTime, pictureTime(to) - pictureTime(from)),
      ...keys.flatMap((one) => lanesOf(one, shownKeysOf(one.key), pictureTime, keys.length > 1)),
    ],
    overlaps: keys.flatMap(({ key, overlaps }) =>
      overlaps.map((span) => ({
        key,
        from: pictureTime(span.from),
        to: pictureTime(span.to),
        certain: span.certain,
      })),
    ),
    waits: waits.toSorted(([first], [second]) => first - second),
  };
};
