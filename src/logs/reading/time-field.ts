/**
 * Finds out which field has the time at which a line was written. A log shipper adds the time at
 * which it received the line.
 */
import { type Millis, millis } from '../../model/time.ts';
import { ADDED } from '../formats/log-record.ts';
import { type LogTime, LogTimes } from '../time/log-times.ts';
import { named, type Sample, USUAL } from './roles.ts';

const TIMES =
  'time timestamp ts datetime date asctime at eventtime t logged created realtimetimestamp logtime timegenerated timestamputc timeutc timemillis createdat createddate'.split(
    ' ',
  );
/** It may be the time at which a job was created, which also comes before the line's time. */
const OF_CREATION = /creat/i;

/** All time zones differ by a multiple of this. */
const ZONE_STEP: Millis = 15 * 60_000;

export const timeField = (samples: readonly Sample[]): string | undefined => {
  const countOf = (field: string): number =>
    samples.filter(({ record }) => record[field] !== undefined).length;
  // Some lines without a time are no reason to ignore the others.
  const fields = named(samples, TIMES, {
    isValid: (value) => new LogTimes().read(value) !== undefined,
    share: 0,
  });
  const inText = countOf(ADDED.time) > 0 ? [ADDED.time] : [];
  const [first, ...others] =
    countOf(ADDED.leadingTime) >= USUAL * samples.length
      ? [ADDED.time, ...fields]
      : [...fields, ...inText];
  if (first === undefined) return undefined;
  return (
    [ADDED.innerTime, ...others].find(
      (field) => !OF_CREATION.test(field) && isTimeOfWriting(samples, field, first),
    ) ?? first
  );
};

/**
 * Whether `field` advances with `received` from line to line, and is earlier. An expiry or the date
 * of a run does not.
 */
const isTimeOfWriting = (samples: readonly Sample[], field: string, received: string): boolean => {
  const own = new LogTimes();
  const shipper = new LogTimes();
  const pairs = samples.flatMap(({ record }): (readonly [LogTime, LogTime])[] => {
    const written = own.read(record[field] ?? '');
    const arrived = shipper.read(record[received] ?? '');
    return written && arrived && isAsComplete(written, arrived) ? [[written, arrived]] : [];
  });
  if (pairs.length < USUAL * samples.length) return false;
  const step = Math.max(1, millis(Math.min(...pairs.map(([written]) => written.precision))));
  const ticks = (side: 0 | 1): number =>
    new Set(pairs.map((pair) => Math.floor(pair[side].millis / step))).size;
  const lags = pairs
    .map(([written, arrived]) => arrived.millis - written.millis)
    .toSorted((one, other) => one - other);
  const spread = (lags.at(-1) ?? 0) - (lags[0] ?? 0);
  const median = lags[lags.length >> 1] ?? 0;
  // The place of an inner time shows that it came first, even if the shipper's clock is slow.
  const isEarlier =
    field === ADDED.innerTime || median > Math.round(median / ZONE_STEP) * ZONE_STEP;
  // A few lines may arrive very late. Where times name no zone, such a lag may be that of another
  // zone.
  const share = pairs.every(([written]) => written.epoch === 'utc') ? USUAL : 1;
  const isNear =
    lags.filter((lag) => Math.abs(lag - median) < ZONE_STEP).length >= share * lags.length;
  // A steady lag changes no order.
  return isEarlier && isNear && spread >= step && ticks(0) >= USUAL * ticks(1);
};

const isAsComplete = (time: LogTime, other: LogTime): boolean =>
  time.epoch === other.epoch || (time.epoch !== 'daytime' && time.epoch !== 'unknown');
