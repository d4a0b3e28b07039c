/**
 * Converts a trial of the data to a `Picture`. Each instance gets a lane for its requests, one for
 * its queries, and one for its lock if it took any. The deciding write has a lane of its own.
 */

import { span } from '../../model/phrases.ts';
import type { Proof } from '../../model/stored/breach.ts';
import type { Nanos } from '../../model/time.ts';
import type { FindingTimeline, TrialTimeline } from '../timeline/finding-timeline.ts';
import { faultLanes, pictureTimeFrom } from './picture.ts';
import type { Bar, BarKind, Picture, PictureLane } from './picture-data.ts';
import { DECIDING_LABELS } from './sequence-diagram.ts';

export const trialPictureOf = (
  { from, to, instances, faults, delayed }: TrialTimeline,
  { zero, holds }: FindingTimeline,
  proof: Proof['proof'],
): Picture => {
  const pictureTime = pictureTimeFrom(zero);
  const bar = (kind: BarKind, start: Nanos, end: Nanos, label: string): Bar => [
    kind,
    pictureTime(start),
    pictureTime(end),
    label,
  ];
  const lane = (name: string, bars: readonly Bar[]): PictureLane[] =>
    bars.length === 0 ? [] : [{ name, key: '', bars }];
  const lockBars = (instance: string): Bar[] =>
    holds
      .filter(({ holder }) => holder === instance)
      .flatMap(({ key = 'the lock', workedUntil, ...hold }) => [
        bar('holding', hold.from, hold.to, `holds ${key} for ${span(hold.from, hold.to)}`),
        ...(workedUntil === undefined
          ? []
          : [
              bar(
                'past-lease',
                hold.to,
                workedUntil,
                hold.end === 'unknown' ? 'goes on' : 'goes on without the lock',
              ),
            ]),
      ]);
  const lanesOfInstances = instances.flatMap(({ name, requests, queries }) => [
    ...lane(
      name,
      requests.map((request) => bar('request', request.from, request.to, request.text)),
    ),
    ...lane(`${name} lock`, lockBars(name)),
    ...lane(
      `${name} queries`,
      queries.map((query) =>
        bar(query.line === delayed?.line ? 'delayed' : 'query', query.from, query.to, query.text),
      ),
    ),
  ]);
  const writes = proof
    .filter(({ decides }) => decides === 'write')
    .map(({ at, actor }) => bar('deciding', at, at, `${actor}: ${DECIDING_LABELS.write}`));
  return {
    shows: 'requests',
    from: pictureTime(from),
    to: pictureTime(to),
    lanes: [
      ...faultLanes(faults, pictureTime, pictureTime(to) - pictureTime(from)),
      ...lanesOfInstances,
      ...lane('the bug', writes),
    ],
    overlaps: [],
    waits: [],
  };
};
