/**
 * Works out which field of a log has the time at which a line was written. An entry often has
 * several times: a log shipper adds the time at which it received the line, and the message may
 * mention an expiry. The shipper's time can put lines in the wrong order, so the program's own is
 * preferred.
 */
import { type Millis, nanosToMillis } from '../../model/time.ts';
import { ADDED } from '../formats/log-record.ts';
import { type LogTime, LogTimes } from '../time/log-times.ts';
import { fieldsNamed, type Sample, USUAL_SHARE } from './field-names.ts';

/** The usual names of a field with a time, the likeliest first. */
const TIME_FIELD_NAMES =
  'time timestamp ts datetime date asctime at eventtime t logged created realtimetimestamp logtime timegenerated timestamputc timeutc timemillis createdat createddate'.split(
    ' ',
  );
/**
 * A field such as `created_at` may say when a job was created. Like the time of writing, that is
 * earlier than the shipper's time, so the two could be confused.
 */
const CREATION_FIELD = /creat/i;

/** All time zones differ by a multiple of this. */
const ZONE_STEP: Millis = 15 * 60_000;

/**
 * Chooses the field from samples of the log's entries. Besides the log's own fields, `ADDED.time`
 * (the first time in the text) and `ADDED.innerTime` (the last time before the message) are
 * candidates. Undefined if the entries have no time.
 */
export const timeField = (samples: readonly Sample[]): string | undefined => {
  const countOf = (field: string): number =>
    samples.filter(({ record }) => record[field] !== undefined).length;
  // The log's own fields with a usual name. `share: 0` accepts a field that only a few entries
  // have, since lines without a time are no reason to ignore the others.
  const fields = fieldsNamed(samples, TIME_FIELD_NAMES, {
    isValid: (value) => new LogTimes().read(value) !== undefined,
    share: 0,
  });
  const inText = countOf(ADDED.time) > 0 ? [ADDED.time] : [];
  // A time at the start of most lines is preferred to any field.
  const mostLinesBeginWithTime = countOf(ADDED.leadingTime) >= USUAL_SHARE * samples.length;
  const [first, ...others] = mostLinesBeginWithTime
    ? [ADDED.time, ...fields]
    : [...fields, ...inText];
  if (first === undefined) return undefined;
  // The first candidate may be a shipper's time. If so, another one runs a little behind it.
  const timeOfWriting = [ADDED.innerTime, ...others].find(
    (field) => !CREATION_FIELD.test(field) && isTimeOfWriting(samples, field, first),
  );
  return timeOfWriting ?? first;
};

/**
 * Whether `field` has the time of writing, while `shipperField` has the time of arrival. The two
 * then advance together from line to line, and `field` is a little earlier. An expiry or the date
 * of a run does not behave so.
 */
const isTimeOfWriting = (
  samples: readonly Sample[],
  field: string,
  shipperField: string,
): boolean => {
  const writerTimes = new LogTimes();
  const shipperTimes = new LogTimes();
  const pairs = samples.flatMap(({ record }) => {
    const written = writerTimes.read(record[field] ?? '');
    const arrived = shipperTimes.read(record[shipperField] ?? '');
    return written && arrived && isAsComplete(written, arrived) ? [{ written, arrived }] : [];
  });
  if (pairs.length < USUAL_SHARE * samples.length) return false;
  // In milliseconds, such as 1000 for whole seconds.
  const resolution = Math.max(
    1,
    nanosToMillis(Math.min(...pairs.map(({ written }) => written.precision))),
  );
  const distinctTicks = (side: 'written' | 'arrived'): number =>
    new Set(pairs.map((pair) => Math.floor(pair[side].millis / resolution))).size;
  const lags = pairs
    .map(({ written, arrived }) => arrived.millis - written.millis)
    .toSorted((one, other) => one - other);
  const spread = (lags.at(-1) ?? 0) - (lags[0] ?? 0);
  const median = lags[lags.length >> 1] ?? 0;
  // The lag must be positive, apart from a difference of time zones: 1 h and 2 s counts as 2 s. An
  // inner time is known to be earlier from its place in the line, even if the shipper's clock is
  // slow.
  const isEarlier =
    field === ADDED.innerTime || median > Math.round(median / ZONE_STEP) * ZONE_STEP;
  // A few lines may arrive very late, so most lags near the median are enough. But if the times
  // name no zone, an outlier may come from another zone, and so all lags must be near it.
  const share = pairs.every(({ written }) => written.epoch === 'utc') ? USUAL_SHARE : 1;
  const isLagSteady =
    lags.filter((lag) => Math.abs(lag - median) < ZONE_STEP).length >= share * lags.length;
  // If the lag does not vary, both fields give the same order, and there is no reason to switch.
  const mayChangeOrder = spread >= resolution;
  // The date of a run stays the same for many lines, while a time of writing keeps advancing.
  return (
    isEarlier &&
    isLagSteady &&
    mayChangeOrder &&
    distinctTicks('written') >= USUAL_SHARE * distinctTicks('arrived')
  );
};

/** Whether `time` has a date, or is at least of the same kind as `other`. */
const isAsComplete = (time: LogTime, other: LogTime): boolean =>
  time.epoch === other.epoch || (time.epoch !== 'daytime' && time.epoch !== 'unknown');
