/** Reads a length of time as options take it, such as `500ms`, `1.5s` or `1m30s`. */

import { sum } from './sum.ts';
import type { Millis } from './time.ts';

const UNITS = { h: 3_600_000, m: 60_000, s: 1_000, ms: 1 } as const;

/** Each unit at most once, and the larger ones first. */
const FORM = new RegExp(
  `^${Object.keys(UNITS)
    .map((unit) => `(?:(\\d{1,6}(?:\\.\\d+)?) ?${unit} ?)?`)
    .join('')}$`,
  'i',
);

/** Undefined if the text is no length of time. The result is rounded to whole milliseconds. */
export const millisIn = (text: string): Millis | undefined => {
  const [whole, ...counts] = FORM.exec(text.trim()) ?? [];
  if (!whole) return undefined;
  return Math.round(
    sum(Object.values(UNITS).map((unit, index) => Number(counts[index] ?? 0) * unit)),
  );
};
