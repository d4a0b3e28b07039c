/** The data of a timeline on the page, in a short form: histories are long. */
import type { Nanos } from '../../model/time.ts';
import type { NemesisMark } from '../timeline/nemesis-marks.ts';
import type { ContenderPause } from '../timeline/pauses.ts';
import type { SegmentKind } from '../timeline/segments.ts';
import type { KeyTimeline, Timeline } from '../timeline/timeline.ts';

/** Milliseconds since the workload began. */
type PictureTime = number;

/** `key`: the time for which a node had the lock's key. */
export type BarKind = SegmentKind | ContenderPause | NemesisMark['kind'] | 'key';
export type Bar = readonly [kind: BarKind, from: PictureTime, to: PictureTime, label?: string];

export interface PictureLane {
  readonly name: string;
  /** The lock's key. Absent for lanes of faults. */
  readonly key?: string;
  /** In order of time. */
  readonly bars: readonly Bar[];
}

export interface Picture {
  readonly from: PictureTime;
  readonly to: PictureTime;
  readonly lanes: readonly PictureLane[];
  /** `certain`: false if one of the two may already have been dead. */
  readonly overlaps: readonly {
    readonly key: string;
    readonly from: PictureTime;
    readonly to: PictureTime;
    readonly certain: boolean;
  }[];
  /** Each grant, with the wait before it. */
  readonly waits: readonly (readonly [at: PictureTime, waited: PictureTime])[];
}

const byTime = (bars: readonly Bar[]): Bar[] => bars.toSorted(([, one], [, other]) => one - other);

/** The label of a moment takes this part of the picture's width. */
const WORDS = 0.16;

/** Puts faults into as few lanes as possible without collisions. */
const nemesisLanes = (
  marks: readonly NemesisMark[],
  at: (moment: Nanos) => PictureTime,
  words: PictureTime,
): PictureLane[] => {
  const lanes: Bar[][] = [];
  const ends = (bar: Bar | undefined): PictureTime =>
    bar ? Math.max(bar[2], bar[1] + words) : Number.NEGATIVE_INFINITY;
  for (const { kind, from, to, label } of marks) {
    const free = lanes.find((bars) => ends(bars.at(-1)) < at(from)) ?? [];
    if (free.length === 0) lanes.push(free);
    free.push([kind, at(from), at(to), label]);
  }
  return lanes.map((bars, index) => ({ name: index === 0 ? 'faults' : '', bars }));
};

const lanesOf = (
  { key, lanes, nodes }: KeyTimeline,
  at: (moment: Nanos) => PictureTime,
): PictureLane[] => {
  const contenders = lanes.map(({ contender, segments, pauses }) => ({
    name: contender,
    key,
    bars: byTime(
      [...segments, ...pauses].map(({ kind, from, to }) => [kind, at(from), at(to)] as const),
    ),
  }));
  const names = [...new Set(nodes.map(({ node }) => node))].sort((one, other) =>
    one.localeCompare(other, 'en', { numeric: true }),
  );
  const keys = names.map((name) => ({
    name,
    key,
    bars: byTime(
      nodes.flatMap(({ node, contender = '', from, to }) =>
        node === name ? [['key', at(from), at(to), contender] as const] : [],
      ),
    ),
  }));
  return [...contenders, ...keys];
};

export const pictureOf = ({ zero, from, to, keys, nemesis }: Timeline): Picture => {
  const at = (moment: Nanos): PictureTime => Math.round((moment - zero) / 1e4) / 100;
  const waits = keys.flatMap(({ lanes }) =>
    lanes.flatMap(({ segments }) =>
      segments.flatMap((one) =>
        one.granted ? [[at(one.to), at(one.to) - at(one.from)] as const] : [],
      ),
    ),
  );
  return {
    from: at(from),
    to: at(to),
    lanes: [
      ...nemesisLanes(nemesis, at, WORDS * (at(to) - at(from))),
      ...keys.flatMap((key) => lanesOf(key, at)),
    ],
    overlaps: keys.flatMap(({ key, overlaps }) =>
      overlaps.map((span) => ({
        key,
        from: at(span.from),
        to: at(span.to),
        certain: span.certain,
      })),
    ),
    waits: waits.toSorted(([one], [other]) => one - other),
  };
};
