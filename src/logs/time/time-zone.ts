/**
 * Time zone arithmetic for the times in logs. A zone is a name such as `Europe/Berlin`, or an
 * offset such as `+01:00`.
 *
 * A `wall` time is what a clock in the zone shows, encoded as milliseconds since 1970 as if it were
 * UTC.
 */
import { UsageError } from '../../model/errors.ts';

const OFFSET = /^(?:UTC|GMT)?([+-])(\d\d?):?(\d\d)?$/i;

/** `Temporal` takes an offset only with two digits for the hours, and without `UTC` before it. */
const inZone = (zone: string, millis: number): Temporal.ZonedDateTime => {
  const [, sign, hours = '', minutes = '00'] = OFFSET.exec(zone) ?? [];
  const id = sign ? `${sign}${hours.padStart(2, '0')}:${minutes}` : zone;
  return Temporal.Instant.fromEpochMilliseconds(Math.floor(millis)).toZonedDateTimeISO(id);
};

/**
 * Checks the value of `--zone`, and returns its canonical name.
 * @throws UsageError if there is no such zone
 */
export const timeZone = (name: string): string => {
  try {
    if (OFFSET.test(name)) return inZone(name, 0).timeZoneId;
    // Unlike `Temporal`, `Intl` also knows names such as PST.
    return new Intl.DateTimeFormat('en', { timeZone: name }).resolvedOptions().timeZone;
  } catch {
    throw new UsageError(`--zone ${name}: there is no such time zone`, {
      hint: 'Such as Europe/Berlin, UTC or +01:00.',
    });
  }
};

const MINUTE_IN_NANOS = 60e9;
const HOUR = 3_600_000;
const DAY = 86_400_000;
/** A cache by zone and quarter of an hour, since asking `Temporal` takes longer than reading a line. */
const offsets = new Map<string, number>();
const MOST_CACHED_OFFSETS = 10_000;

/** The zone's offset in minutes east of Greenwich, at a moment given in milliseconds since 1970. */
const offsetAtMoment = (zone: string, millis: number): number => {
  const name = `${zone} ${Math.floor((4 * millis) / HOUR)}`;
  if (offsets.size >= MOST_CACHED_OFFSETS) offsets.clear();
  return offsets.getOrInsertComputed(
    name,
    () => inZone(zone, millis).offsetNanoseconds / MINUTE_IN_NANOS,
  );
};

/** The zone's offset in minutes east of Greenwich when its clocks show this wall time. */
export const offsetAtWallTime = (zone: string, wall: number): number => {
  // The offset depends on the moment, and the moment on the offset. So the wall time is first taken
  // for UTC, which gives an offset that is good enough to find the moment.
  const guess = offsetAtMoment(zone, wall);
  return offsetAtMoment(zone, wall - guess * 60_000);
};

/** The wall time in this zone at a moment given in milliseconds since 1970. */
export const wallClockIn = (zone: string, millis: number): number =>
  millis + offsetAtMoment(zone, millis) * 60_000;

/**
 * Whether this wall time may fall in the hour that is repeated when summer time ends. Without a
 * zone, the rules of Europe (the last Sunday of October) and North America (the first Sunday of
 * November) are both assumed.
 */
export const mayComeTwice = (wall: number, zone: string | undefined): boolean => {
  if (zone !== undefined) {
    // Read the wall time with yesterday's offset. It comes twice if the clocks go back within the
    // hour after that moment.
    const firstMoment = wall - offsetAtMoment(zone, wall - DAY) * 60_000;
    return offsetAtMoment(zone, firstMoment) > offsetAtMoment(zone, firstMoment + HOUR);
  }
  // This runs for every line, so the cheap test comes first.
  const hours = (wall % DAY) / HOUR;
  if (hours < 1 || hours >= 3) return false;
  const date = new Date(wall);
  const month = date.getUTCMonth() + 1;
  const day = date.getUTCDate();
  const isSunday = date.getUTCDay() === 0;
  return isSunday && ((month === 10 && day > 24) || (month === 11 && day < 8));
};
