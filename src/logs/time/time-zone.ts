/**
 * Time zone arithmetic for the times in logs. A zone is a name such as `Europe/Berlin`, or an
 * offset such as `+01:00`.
 *
 * A `wall` time is what a clock in the zone shows, encoded as milliseconds since 1970 as if it were
 * UTC.
 */
import { UsageError } from '../../model/errors.ts';
import { isoDate } from '../../model/time.ts';

const OFFSET = /^(?:UTC|GMT)?([+-])(\d\d?):?(\d\d)?$/i;
const formats = new Map<string, Intl.DateTimeFormat>();

const formatIn = (zone: string): Intl.DateTimeFormat => {
  const known = formats.get(zone);
  if (known) return known;
  const format = new Intl.DateTimeFormat('en', { timeZone: zone, timeZoneName: 'longOffset' });
  formats.set(zone, format);
  return format;
};

/**
 * Checks the value of `--zone`, and returns its canonical name.
 * @throws UsageError if there is no such zone
 */
export const timeZone = (name: string): string => {
  if (OFFSET.test(name)) return name;
  try {
    return formatIn(name).resolvedOptions().timeZone;
  } catch {
    throw new UsageError(`--zone ${name}: there is no such time zone`, {
      hint: 'Such as Europe/Berlin, UTC or +01:00.',
    });
  }
};

const HOUR = 3_600_000;
const DAY = 86_400_000;
/** A cache by zone and quarter of an hour, since asking `Intl` takes longer than reading a line. */
const offsets = new Map<string, number>();
const MOST_CACHED_OFFSETS = 10_000;

/** The zone's offset in minutes east of Greenwich, at a moment given in milliseconds since 1970. */
const offsetAtMoment = (zone: string, millis: number): number => {
  const name = `${zone} ${Math.floor((4 * millis) / HOUR)}`;
  const known = offsets.get(name);
  if (known !== undefined) return known;
  if (offsets.size >= MOST_CACHED_OFFSETS) offsets.clear();
  const offset = readOffset(zone, millis);
  offsets.set(name, offset);
  return offset;
};

const readOffset = (zone: string, millis: number): number => {
  const text = OFFSET.test(zone)
    ? zone
    : (formatIn(zone)
        .formatToParts(millis)
        .find(({ type }) => type === 'timeZoneName')?.value ?? '');
  const [, sign, hours = '0', minutes = '0'] = OFFSET.exec(text) ?? [];
  return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes));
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
  const month = isoDate(wall).slice(5, 7);
  const dayOfMonth = Number(isoDate(wall).slice(8, 10));
  const hours = (wall % DAY) / HOUR;
  return (
    isSunday(wall) &&
    hours >= 1 &&
    hours < 3 &&
    ((month === '10' && dayOfMonth > 24) || (month === '11' && dayOfMonth < 8))
  );
};

/** 1970 began on a Thursday. */
const isSunday = (wall: number): boolean => (Math.floor(wall / DAY) + 4) % 7 === 0;
