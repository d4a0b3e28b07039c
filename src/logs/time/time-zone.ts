/** Time zones by name or offset. */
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

/** @throws UsageError if there is no such zone */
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
/** By zone and quarter of an hour, since to ask takes longer than to read a line. */
const offsets = new Map<string, number>();
const MOST_OFFSETS = 10_000;

/** Minutes east of Greenwich at a moment, in milliseconds since 1970. */
const offsetAt = (zone: string, millis: number): number => {
  const name = `${zone} ${Math.floor((4 * millis) / HOUR)}`;
  const known = offsets.get(name);
  if (known !== undefined) return known;
  if (offsets.size >= MOST_OFFSETS) offsets.clear();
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

/**
 * Minutes east of Greenwich when clocks in this zone show the given time, which is written as if it
 * were UTC.
 */
export const offsetIn = (zone: string, wall: number): number => {
  const guess = offsetAt(zone, wall);
  return offsetAt(zone, wall - guess * 60_000);
};

/** What clocks in this zone show at a moment, written as if it were UTC. */
export const wallClockIn = (zone: string, millis: number): number =>
  millis + offsetAt(zone, millis) * 60_000;

/**
 * Whether clocks that show this time, written as if it were UTC, may show it again an hour later.
 * Without a zone, it may be one of Europe or America.
 */
export const mayComeTwice = (wall: number, zone: string | undefined): boolean => {
  if (zone !== undefined) {
    const summer = wall - offsetAt(zone, wall - DAY) * 60_000;
    return offsetAt(zone, summer) > offsetAt(zone, summer + HOUR);
  }
  const month = isoDate(wall).slice(5, 7);
  const date = Number(isoDate(wall).slice(8, 10));
  const hours = (wall % DAY) / HOUR;
  return (
    isSunday(wall) &&
    hours >= 1 &&
    hours < 3 &&
    ((month === '10' && date > 24) || (month === '11' && date < 8))
  );
};

/** 1970 began on a Thursday. */
const isSunday = (wall: number): boolean => (Math.floor(wall / DAY) + 4) % 7 === 0;
