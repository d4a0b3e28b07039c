/**
 * Finds a time in the near future in what a setup has stored, such as that of a scheduled job. The
 * job would be due earlier in each later run, so a dump with such a time cannot stand for the setup.
 */

import type { Millis } from '../model/time.ts';

/** A time within this span may fall due during the test. No test lasts longer. */
const SOON: Millis = 3_600_000;
const TIMESTAMP = /\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d/g;
const LONG_NUMBER = /\d{10,}/g;
/** Queues count in seconds or milliseconds. Bull and BullMQ append 12 bits to the milliseconds. */
const MILLIS_PER_UNIT = [1_000, 1, 2 ** -12];

interface StoredTexts {
  /** Those of an SQL dump, whose timestamps are in UTC. */
  readonly statements: readonly string[];
  /** Those of the keys in Redis, which has no type for a time. */
  readonly values: readonly string[];
}

const matchesIn = (texts: readonly string[], pattern: RegExp): string[] =>
  texts.flatMap((text) => text.match(pattern) ?? []);

export const fallsDueSoon = ({ statements, values }: StoredTexts, now: Millis): boolean =>
  [
    ...matchesIn([...statements, ...values], TIMESTAMP).map((text) => Date.parse(`${text}Z`)),
    ...matchesIn(values, LONG_NUMBER).flatMap((text) =>
      MILLIS_PER_UNIT.map((unit) => Number(text) * unit),
    ),
  ].some((time) => time > now && time < now + SOON);
