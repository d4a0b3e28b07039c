/**
 * Decodes what a lock stores: whose it is, and until when. So a record may stay when it is free,
 * and may carry its lease in its value. A record is a set of named fields: a row, a hash, a
 * Kubernetes Lease, or a JSON object in a string. Any other value is one field without a name.
 */
import { type Millis, millis } from '../model/time.ts';
import { RECORDING_LAG } from '../model/tolerances.ts';
import { parseObject } from './parse-object.ts';

export type StoredFields = Readonly<Record<string, unknown>>;

export interface StoredTime {
  /** Negative for a time in the past. */
  readonly ahead: Millis;
  readonly isWholeSeconds: boolean;
}

export interface StoredLock {
  /**
   * Tells its holder from others, and stays the same when it is renewed: all names and values,
   * without times and counters.
   */
  readonly owner: string;
  /** Its holder or its end was cleared. */
  readonly isFree: boolean;
  /** The end of its lease, if it states one. */
  readonly end: StoredTime | undefined;
  /**
   * It has some time in it. That may be the last renewal, from which a lease of unknown length
   * counts.
   */
  readonly isDated: boolean;
}

/** Field names are compared in lower case, and without separators. */
const OWNER =
  /^(?:lock|lease|current)?(?:owner|holder|leader|token|lockedby|heldby|claimedby)(?:id|identity|name|token)?$/;
const END =
  /^(?:lock(?:ed)?|leased?|valid|held)?(?:until|ends?|expires?|expiry|expiration|deadline)(?:at|time)?(?:ms)?$/;
const RENEWED = /^(?:renewtime|renewedat)$/;
const DURATION = /^leasedurationseconds$/;

/**
 * A Unix time in seconds, milliseconds, microseconds or nanoseconds. Its first ten digits are the
 * seconds.
 */
const UNIX_TIME = /(?<![\dA-Za-z.])(\d{10})(?:\.(\d+)|((?:\d{3}){1,3}))?(?![\dA-Za-z])/g;
const ISO_TIME = /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?(?:Z|[+-]\d\d:\d\d)/g;

/** A number that is further from the present is no time of a lock. */
const FURTHEST: Millis = 3_600_000;
/** A time to live only cleans up if it is so many times as long as the lease in the value. */
const CLEAN_UP = 1.5;

const wordOf = (name: string): string => name.toLowerCase().replaceAll(/[ _-]/g, '');

export const namesOwner = (field: string): boolean => OWNER.test(wordOf(field));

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
  ].filter(({ ahead }) => Math.abs(ahead) <= FURTHEST);

/** The parts of a field that `decodeLock` reads as times. */
export const timeTextsIn = (field: unknown, now: number): string[] =>
  [UNIX_TIME, ISO_TIME]
    .flatMap((pattern) => textOf(field).match(pattern) ?? [])
    .filter((text) => timesIn(text, now).length > 0);

/** Whole seconds may have been rounded up. */
export const certainlyAhead = ({ ahead, isWholeSeconds }: StoredTime): Millis =>
  ahead - (isWholeSeconds ? 1_000 : 0);

export const fieldsOf = (value: string): StoredFields =>
  (value.startsWith('{') && (parseObject(value) as StoredFields | undefined)) || { '': value };

/** `now`: in Unix milliseconds. */
export const decodeLock = (fields: StoredFields, now: number): StoredLock => {
  const named = Object.entries(fields).map(([name, value]) => ({
    name,
    word: wordOf(name),
    text: textOf(value),
  }));
  const textsOf = (pattern: RegExp): string[] =>
    named.filter(({ word }) => pattern.test(word)).map(({ text }) => text);
  const timesOf = (texts: readonly string[]): StoredTime[] =>
    texts.flatMap((text) => timesIn(text, now)).toSorted((one, other) => one.ahead - other.ahead);
  const owners = textsOf(OWNER);
  const ends = textsOf(END);
  const times = timesOf(named.map(({ text }) => text));
  const [renewed] = timesOf(textsOf(RENEWED));
  const duration: Millis = 1_000 * Number(textsOf(DURATION)[0]);
  const stated =
    renewed && duration > 0 ? [{ ...renewed, ahead: renewed.ahead + duration }] : timesOf(ends);
  const marks = owners.length > 0 ? owners : ends.map((end) => (end === '0' ? '' : end));
  // Without a field for the holder, a number may be all that names it.
  const isChanging = ({ word, text }: (typeof named)[number]): boolean =>
    !OWNER.test(word) &&
    (timesIn(text, now).length > 0 || (owners.length > 0 && Number.isFinite(Number(text))));
  return {
    owner: named
      .flatMap((field) => (isChanging(field) ? [field.name] : [field.name, field.text]))
      .join(' '),
    isFree: marks.length > 0 && marks.every((text) => text === ''),
    // Unless its name says so, a time is no end if it may be that of the grant.
    end:
      stated.find(({ ahead }) => ahead > 0) ??
      times.find((time) => certainlyAhead(time) > millis(RECORDING_LAG)),
    isDated: times.length > 0,
  };
};

/**
 * Whether the stored end is the lock's lease. Otherwise it only repeats the time to live, which
 * renewals may move without it.
 */
export const isLease = (
  { ahead }: StoredTime,
  timeToLive: Millis = Number.POSITIVE_INFINITY,
): boolean => timeToLive >= CLEAN_UP * ahead;
