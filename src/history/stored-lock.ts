/**
 * Guesses from the data that a lock has stored who holds it, and until when. Some locks keep their
 * record when they are free, or write the end of their lease into the value. For example,
 * `{"owner":"c1","expiresAt":1767225603000}` is held until that time, and `{"owner":""}` is free.
 *
 * A record is a set of named fields: a row, a hash, a Kubernetes Lease, or a JSON object in a
 * string. Any other value is treated as one field without a name. Fields are recognised by their
 * names, and times by their form.
 */

import { type Millis, nanosToMillis } from '../model/time.ts';
import { RECORDING_LAG } from '../model/tolerances.ts';
import { parseObject } from './parse-object.ts';

export type StoredFields = Readonly<Record<string, unknown>>;

export interface StoredTime {
  /** How far the time lies in the future. Negative for a time in the past. */
  readonly ahead: Millis;
  /** The time was stored without a fraction of a second. */
  readonly isWholeSeconds: boolean;
}

export interface StoredLock {
  /**
   * A text that identifies the holder, and stays the same when the lock is renewed. It has all
   * field names and values, except for times and counters.
   */
  readonly owner: string;
  /**
   * The field that names the holder is empty. A record without such a field is free if the end of
   * its lease is empty or 0.
   */
  readonly isFree: boolean;
  /** The end of its lease, if it states one. */
  readonly end: StoredTime | undefined;
  /**
   * The record contains some time. That may be the last renewal, from which a lease of unknown
   * length counts.
   */
  readonly isDated: boolean;
}

/** Field names are compared in lower case, and without separators. */
const OWNER =
  /^(?:lock|lease|current)?(?:owner|holder|leader|token|lockedby|heldby|claimedby)(?:id|identity|name|token)?$/;
const END =
  /^(?:lock(?:ed)?|leased?|valid|held)?(?:until|ends?|expires?|expiry|expiration|deadline)(?:at|time)?(?:ms)?$/;
/** A Kubernetes Lease states its last renewal and its duration, in place of an end. */
const RENEWED = /^(?:renewtime|renewedat)$/;
const DURATION = /^leasedurationseconds$/;

/**
 * A Unix time in seconds, milliseconds, microseconds or nanoseconds. Its first ten digits are the
 * seconds.
 */
const UNIX_TIME = /(?<![\dA-Za-z.])(\d{10})(?:\.(\d+)|((?:\d{3}){1,3}))?(?![\dA-Za-z])/g;
const ISO_TIME = /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?(?:Z|[+-]\d\d:\d\d)/g;

/** A number that is further than this from the present is not taken for a time. */
const MAX_TIME_DISTANCE: Millis = 3_600_000;
/**
 * If a key's time to live is at least this many times the lease in its value, it only serves to
 * clean up.
 */
const CLEAN_UP_FACTOR = 1.5;

const normalizeName = (name: string): string => name.toLowerCase().replaceAll(/[ _-]/g, '');

export const namesOwner = (field: string): boolean => OWNER.test(normalizeName(field));

const textOf = (value: unknown): string =>
  typeof value === 'object' && value !== null ? JSON.stringify(value) : String(value ?? '');

const timesIn = (text: string, now: number): StoredTime[] =>
  [
    ...[...text.matchAll(UNIX_TIME)].map(([, seconds, fraction, digits]) => ({
      ahead: 1_000 * Number(`${seconds}.${fraction ?? digits ?? 0}`) - now,
      isWholeSeconds: (fraction ?? digits) === undefined,
    })),
    ...[...text.matchAll(ISO_TIME)].map(([time, fraction]) => ({
      ahead: Date.parse(time) - now,
      isWholeSeconds: fraction === undefined,
    })),
  ].filter(({ ahead }) => Math.abs(ahead) <= MAX_TIME_DISTANCE);

/** The parts of a field that `decodeLock` reads as times. */
export const timeTextsIn = (field: unknown, now: number): string[] =>
  [UNIX_TIME, ISO_TIME]
    .flatMap((pattern) => textOf(field).match(pattern) ?? [])
    .filter((text) => timesIn(text, now).length > 0);

/** How far ahead the time lies at least, since whole seconds may have been rounded up. */
export const certainlyAhead = ({ ahead, isWholeSeconds }: StoredTime): Millis =>
  ahead - (isWholeSeconds ? 1_000 : 0);

export const fieldsOf = (value: string): StoredFields =>
  (value.startsWith('{') && (parseObject(value) as StoredFields | undefined)) || { '': value };

/** `now` is the time of the write, in Unix milliseconds. */
export const decodeLock = (fields: StoredFields, now: number): StoredLock => {
  const namedTexts = Object.entries(fields).map(([name, value]) => ({
    name,
    normalName: normalizeName(name),
    text: textOf(value),
  }));
  const textsOf = (pattern: RegExp): string[] =>
    namedTexts.filter(({ normalName }) => pattern.test(normalName)).map(({ text }) => text);
  const timesOf = (texts: readonly string[]): StoredTime[] =>
    texts.flatMap((text) => timesIn(text, now)).toSorted((a, b) => a.ahead - b.ahead);
  const owners = textsOf(OWNER);
  const ends = textsOf(END);
  const times = timesOf(namedTexts.map(({ text }) => text));
  const [renewed] = timesOf(textsOf(RENEWED));
  const duration: Millis = 1_000 * Number(textsOf(DURATION)[0]);
  const statedEnds =
    renewed && duration > 0 ? [{ ...renewed, ahead: renewed.ahead + duration }] : timesOf(ends);
  const textsClearedByRelease =
    owners.length > 0 ? owners : ends.map((end) => (end === '0' ? '' : end));
  // Times and counters change with each renewal. But without a field for the holder, a number may
  // be all that identifies it.
  const changesWithRenewal = ({ normalName, text }: (typeof namedTexts)[number]): boolean =>
    !OWNER.test(normalName) &&
    (timesIn(text, now).length > 0 || (owners.length > 0 && Number.isFinite(Number(text))));
  return {
    owner: namedTexts
      .flatMap((field) => (changesWithRenewal(field) ? [field.name] : [field.name, field.text]))
      .join(' '),
    isFree: textsClearedByRelease.length > 0 && textsClearedByRelease.every((text) => text === ''),
    // A field that is named like an end comes first. A time in any other field may be the time of
    // the grant, so it counts only if it is further ahead than the error of our own timing
    // (`RECORDING_LAG`).
    end:
      statedEnds.find(({ ahead }) => ahead > 0) ??
      times.find((time) => certainlyAhead(time) > nanosToMillis(RECORDING_LAG)),
    isDated: times.length > 0,
  };
};

/**
 * Whether the end in the record is the lock's real lease. It is if the key lives much longer, as
 * with an end in 3 s and a time to live of 60 s. If both are 3 s, the record only repeats the time
 * to live, and a renewal may extend the key without updating the record.
 */
export const isLease = (
  { ahead }: StoredTime,
  timeToLive: Millis = Number.POSITIVE_INFINITY,
): boolean => timeToLive >= CLEAN_UP_FACTOR * ahead;
