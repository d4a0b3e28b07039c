/** Formats durations, counts and lists for messages and reports. */

import { type Millis, type Nanos, nanosToMillis } from './time.ts';

/** `340 ms`, `1.6 s`, `12 s`. */
export const duration = (length: Millis): string => {
  if (length < 1) return '<1 ms';
  if (length < 995) return `${Math.round(length)} ms`;
  return `${(length / 1_000).toFixed(length < 9_950 ? 1 : 0)} s`;
};

/** `90 s`, `58 min`. */
export const longDuration = (length: Millis): string =>
  length < 120_000 ? duration(length) : `${Math.round(length / 60_000)} min`;

/** The time from `from` to `to`, as `duration` formats it. */
export const span = (from: Nanos, to: Nanos): string =>
  duration(nanosToMillis(Math.max(0, to - from)));

/** `1 grant`, `2 grants`. */
export const plural = (count: number, singular: string, pluralForm = `${singular}s`): string =>
  `${count} ${count === 1 ? singular : pluralForm}`;

/** `a`, `a and b`, `a, b and c`. */
export const list = (words: readonly string[]): string =>
  words.length < 2
    ? (words[0] ?? '')
    : `${words.slice(0, -1).join(', ')} and ${words[words.length - 1]}`;

/**
 * A key's name for a sentence. A name that begins with a digit would read as a count, so it gets
 * "the key" in front.
 */
export const keyInProse = (key: string): string => (/^\d/.test(key) ? `the key ${key}` : key);

/** Gives a clause the capital letter of a sentence. The name of an instance keeps its own. */
export const asSentence = (clause: string): string =>
  clause.replace(/^(?!c\d+\b)./, (letter) => letter.toUpperCase());

/** Such as `a, b or c`. */
export const anyOf = (clauses: readonly string[]): string =>
  [clauses.slice(0, -1).join(', '), clauses.at(-1)].filter(Boolean).join(' or ');

/** Begins with a small letter, unless the first word is a name such as `POST`. */
export const asClause = (sentence: string): string =>
  sentence.replace(/^[A-Z](?=[a-z ])/, (letter) => letter.toLowerCase());

export const megabytes = (bytes: number): string => `${Math.round(bytes / 1e6)} MB`;
