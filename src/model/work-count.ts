/**
 * The count of a run of `recovery`: how much of the work that was confirmed to its clients is
 * stored after the failover. It has numbers and names, and none of the user's values.
 */

import { duration, list, plural } from './phrases.ts';
import type {
  AccountPart,
  CountedWork,
  Measure,
  RequestAccount,
  WorkCount,
} from './stored/work-count.ts';

type Bounds = Pick<CountedWork, 'sent' | 'confirmed'>;

/**
 * How much of a measure is missing (negative), or else repeated. A bare total may lie anywhere
 * between the confirmed work and all that was sent, since a failed request may have had its effect.
 */
export const deviationOf = ({ stored, missing, repeated, of }: Measure, all: Bounds): number => {
  if (repeated !== undefined) return missing ? -missing : repeated;
  const { sent, confirmed } = of ?? all;
  return Math.min(0, stored - confirmed) + Math.max(0, stored - sent);
};

export const measuresOff = (work: WorkCount | undefined): Measure[] =>
  work?.kind === 'counted' ? work.measures.filter((one) => deviationOf(one, work) !== 0) : [];

/** With `not-done`, the missing work may yet be done from what is stored of it. */
export type Miscount = 'lost' | 'not-done' | 'repeated' | 'sum-differs';

/** Undefined if the count is right, or if there is none. */
export const miscountOf = (work: WorkCount | undefined): Miscount | undefined => {
  if (work?.kind !== 'counted') return undefined;
  const off = measuresOff(work);
  const ofWork = off.filter(({ isOnlySum }) => !isOnlySum);
  if (ofWork.some((measure) => deviationOf(measure, work) < 0)) {
    return work.isPartlyStored ? 'not-done' : 'lost';
  }
  if (ofWork.length > 0) return 'repeated';
  return off.length > 0 ? 'sum-differs' : undefined;
};

/**
 * The name of the one measure that is off, such as `rows of attempts`, if others are right. Only the
 * user knows whether that is the work, or only a log of it.
 */
export const onlyMeasureOff = (work: WorkCount | undefined): string | undefined => {
  if (work?.kind !== 'counted') return undefined;
  const ofWork = work.measures.filter(({ isOnlySum }) => !isOnlySum);
  const [off, ...others] = ofWork.filter((measure) => deviationOf(measure, work) !== 0);
  return others.length === 0 && ofWork.length > 1 ? off?.name : undefined;
};

/** Such as `200 confirmed, 136 stored (rows of orders)`. */
export const countInWords = (work: WorkCount): string => {
  if (work.kind === 'uncounted') return `the work was not counted, since ${work.why}`;
  const [measure, ...others] = work.measures as [Measure, ...Measure[]];
  const { name, stored, of } = measure;
  const { sent, confirmed } = of ?? work;
  const deviation = deviationOf(measure, work);
  // Two measures that disagree show work that has stopped halfway.
  const unlike = others.find((one) => one.stored !== stored && one.of?.request === of?.request);
  const figures = [
    ...(Math.max(stored, unlike?.stored ?? 0) > confirmed ? [`${sent} sent`] : []),
    `${confirmed} confirmed`,
    `${stored} stored`,
  ].join(', ');
  const mayBeRace = deviation < 0 && -deviation <= (work.overlapping ?? 0);
  const doubt = mayBeRace ? ', which may be a race, since the fault made requests overlap' : '';
  const wait = deviation < 0 && work.waitedMillis ? ` after ${duration(work.waitedMillis)}` : '';
  const contrast = unlike ? `, but ${unlike.stored} (${unlike.name})` : '';
  const subject = `${name}${of ? `, for ${of.request}` : ''}`;
  // The rows of failed requests may make up the total.
  const isHidden = deviation !== 0 && stored >= confirmed && stored <= sent;
  const hidden = deviation < 0 ? `, and ${-deviation} missing` : `, ${deviation} of them repeated`;
  return `${figures}${isHidden ? hidden : ''} (${subject})${wait}${contrast}${doubt}`;
};

/** Such as `request 37 to c1 (POST /orders) was confirmed, and has 2 rows of orders instead of 1`. */
export const accountInWords = ({ request, instance, number, parts }: RequestAccount): string => {
  const subject = instance ? `request ${number} to ${instance}` : 'one request';
  const partInWords = ({ table, column, stored, usual }: AccountPart): string => {
    if (column) return `an unusual value of ${table}.${column}`;
    const rows = `${stored === 0 ? 'no row' : plural(stored, 'row')} of ${table}`;
    return stored === usual || stored === 0 ? rows : `${rows} instead of ${usual}`;
  };
  return `${subject} (${request}) was confirmed, and has ${list(parts.map(partInWords))}`;
};
